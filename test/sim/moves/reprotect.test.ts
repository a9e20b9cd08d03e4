import { expect, test } from 'vitest';
import { loadConfigOrExample } from '../../../cli/artifacts.ts';
import { HOME, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import type { RehearsalResult } from '../../../sandbox/rehearsal/result.ts';
import { listScenariosByKind } from '../../../sandbox/rehearsal/scenarios/by-kind.ts';
import { playScenario } from '../runs.ts';

async function play(kind: string, name: string): Promise<RehearsalResult> {
  const scenarios = listScenariosByKind(await loadConfigOrExample(), ['shop']);
  const scenario = scenarios.find((one) => one.kind === kind && one.name === name);
  if (scenario === undefined) throw new Error(`there is no scenario ${kind} ${name}`);
  return (await playScenario(scenario, '1')).result;
}

const getPlaces = ({ outcome, world }: RehearsalResult) => ({
  outcome,
  writer: world.writerRegion,
  follower: world.followerRegion,
  users: world.userRegions.join(),
});
const listRebuildCalls = ({ calls }: RehearsalResult, region: string): readonly string[] =>
  calls.filter((call) => call.region === region && /^(Create|Delete)DB/.test(call.action)).map(({ action }) => action);
const readChannel = ({ channel }: RehearsalResult): string => channel.map(({ text }) => text).join('\n');

test.each([
  ['after-failback', HOME, STANDBY],
  ['stay-away', STANDBY, HOME],
])('a reprotect rebuilds the replica without moving users or losing rows: %s', async (name, writer, follower) => {
  const result = await play('reprotect', name);
  expect(getPlaces(result)).toEqual({ outcome: 'succeeded', writer, follower, users: writer });
  expect(listRebuildCalls(result, follower)).toEqual([
    'CreateDBSnapshot',
    'DeleteDBInstance',
    'CreateDBInstanceReadReplica',
  ]);
  const began_s = result.steps[0]?.startedAt_s ?? 0;
  expect(Object.values(result.led).flatMap((changes) => changes.filter(({ at_s }) => at_s >= began_s))).toEqual([]);
  expect(result.home?.rows).toMatchObject({ lost: 0, missingOfSurvivor: 0 });
  const web = result.world.services.find(({ region, service }) => region === follower && service === 'web');
  expect(web?.running).toBe(follower === STANDBY ? 1 : 0);
  expect(readChannel(result)).toContain(`shop is protected again: ${follower} follows ${writer}`);
});

test('a reprotect after a detach makes home’s Aurora cluster a secondary again', async () => {
  const result = await play('reprotect', 'after-detach');
  expect(getPlaces(result)).toEqual({ outcome: 'succeeded', writer: STANDBY, follower: HOME, users: STANDBY });
  const beats = result.calls.filter(({ action, region }) => action === 'PutMetricData' && region === HOME);
  // The heartbeat goes on while home is lost, and nothing waits for it.
  expect(new Set(beats.map(({ bestEffort, outcome }) => `${bestEffort} ${outcome === 'ok'}`))).toEqual(
    new Set(['true true', 'true false']),
  );
});

test.each([
  ['deletion-declined', 'declined'],
  ['writer-lost', 'aborted'],
])('a reprotect that ends early does not delete the stale standby: %s', async (name, outcome) => {
  const result = await play('reprotect', name);
  expect(getPlaces(result)).toMatchObject({ outcome, follower: null });
  expect(listRebuildCalls(result, STANDBY)).toEqual(['CreateDBSnapshot']);
  expect(readChannel(result)).toContain('/dr reprotect');
  expect(readChannel(result)).not.toContain('delete-db-instance');
});

test('a reprotect is refused if the standby is already replicating', async () => {
  expect(await play('reprotect', 'nothing-to-do')).toMatchObject({
    outcome: 'refused',
    refusal: expect.stringContaining('follows the writer already'),
  });
});

test.each(['during-reprotect', 'out-again'])(
  'a promote can move to the standby that a reprotect rebuilt: %s',
  async (name) => {
    const result = await play('promote', name);
    expect(getPlaces(result)).toMatchObject({ outcome: 'succeeded', writer: STANDBY, users: STANDBY });
    expect(readChannel(result).includes('The reprotect was ended for')).toBe(name === 'during-reprotect');
  },
);
