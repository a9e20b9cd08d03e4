import { describe, expect, test } from 'vitest';
import { BO, HOME, promoteByTwo, runningOperation, watchFor } from '../../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { pageWhileMoving, wayHome } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { ROUTING_RUNS } from '../expected-runs.ts';
import { countCalls, playListedScenario, playRows, playScenario, type Run } from '../runs.ts';

/** No resolver answers with home again once it has answered with the standby. */
const staysAway = ({ result, app }: Run): void => {
  for (const answers of Object.values(result.led)) expect(answers.at(-1)?.region).toBe(app.standby);
  const returns = Object.values(result.led).flatMap((answers) =>
    answers.filter(({ region }, index) => region === app.home && index > 0),
  );
  expect(returns).toEqual([]);
};
const inOneBatch = (run: Run): void => {
  expect(countCalls(run, 'ChangeResourceRecordSets', 'ok')).toBe(1);
  staysAway(run);
};

/** What a run must show beyond its row. */
const MORE: Readonly<Record<string, (run: Run) => void>> = {
  'weighted-home-lost': inOneBatch,
  'latency-home-lost': inOneBatch,
  'cname-home-lost': inOneBatch,
  'static-page-home-lost': inOneBatch,
  'weighted-page-home-lost': inOneBatch,
  'arc-conflict': (run) => {
    expect(countCalls(run, 'UpdateRoutingControlStates', 'ConflictException')).toBeGreaterThan(1);
    expect(countCalls(run, 'UpdateRoutingControlStates', 'ok')).toBe(1);
  },
  'pair-planned': inOneBatch,
  'pair-home-lost': (run) => {
    const { steps, notes, facts } = run.world.operation(run.result.operation ?? '') ?? {};
    expect(steps?.get('switch-traffic')?.data).toMatchObject({ recordsLeft: true });
    expect(notes?.map(({ note }) => note.kind)).toContain('records-moved');
    expect(facts?.warnings?.join()).toMatch(/only a health check moves them .* others reach us-west-2 already/);
    for (const answers of Object.values(run.result.led)) expect(answers.at(-1)?.region).toBe('us-west-2');
  },
  'weighted-no-check': inOneBatch,
  'api-gateway-home-lost': staysAway,
  'pair-with-flag': staysAway,
  'page-while-moving': (run) => {
    staysAway(run);
    const { page, steps, rto_s } = run.result;
    const promoted_s = steps.find(({ id }) => id === 'promote-database')?.endedAt_s ?? 0;
    expect(page?.from_s).toBeLessThan(promoted_s);
    expect((rto_s ?? 999) - promoted_s).toBeLessThanOrEqual(25);
  },
};

describe('existing Route 53 record sets', () => {
  playRows(ROUTING_RUNS, MORE);
  test('aborting a promote routes users from the maintenance page back to home', async () => {
    const people: Scenario['people'] = async (world, script) => {
      await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
      const steps = () => runningOperation(world)?.steps;
      await watchFor(world, 'users to be led', () => (steps()?.get('early-traffic')?.acts.length ?? 0) > 0);
      await script.pause(120, 150);
      world.wake(HOME);
      const { id } = runningOperation(world) ?? { id: 'none' };
      // Between two tries of the failover, an abort counts.
      while (world.operation(id)?.abort === undefined) {
        await world.client.command(BO, world.config.slack.channel, `/dr abort ${id}`);
        await world.clock.sleep(7_300);
      }
      await watchFor(world, 'the end', () => runningOperation(world) === undefined);
      await script.pause(300, 310);
    };
    const disaster = (world: World): void => {
      world.lose(HOME);
      // Aurora takes no failover, so nothing stands in the way of an abort.
      world.services.rds.faults.turnOn('failover-refused', { code: 'InvalidGlobalClusterStateFault' });
    };
    const { result, app } = await playScenario({ ...pageWhileMoving, name: 'page-aborted', disaster, people }, '1');
    expect([result.outcome, result.world.trafficRegion, result.world.writerRegion]).toEqual([
      'aborted',
      app.home,
      app.home,
    ]);
    expect(result.page).not.toBeNull();
  });
  test('latency records route users to both regions again after a failback', async () => {
    const { result } = await playScenario(wayHome('latency-way-home', 'latency', ''), '1');
    expect(result.outcome).toBe('succeeded');
    expect(result.records.after).toEqual(result.records.before);
    expect(Object.values(result.led).map((answers) => answers.at(-1)?.region)).toEqual(['us-east-1', 'us-west-2']);
  });
  test('a failback restores the PRIMARY record’s health check when SECONDARY is a static page', async () => {
    const { result, app } = await playScenario(wayHome('static-page-way-home', 'failover-page', ''), '1');
    expect([result.outcome, result.world.trafficRegion]).toEqual(['succeeded', app.home]);
    expect(result.records.after).toEqual(result.records.before);
  });
  test.each(['pair-way-home', 'weighted-way-home'])(
    '%s: the failback restores the original record sets',
    async (name) => {
      const { result, app } = await playListedScenario(name);
      expect([result.outcome, result.world.trafficRegion]).toEqual(['succeeded', app.home]);
      expect(result.records.after).toEqual(result.records.before);
    },
  );
});
