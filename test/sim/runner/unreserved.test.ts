import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { HOME, promoteByTwo } from '../../../sandbox/rehearsal/actions.ts';
import { homeReturns } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { playScenario } from '../runs.ts';
import { setStage } from '../world.ts';

const unreserved = (config: Config): Config => ({
  ...config,
  deployment: { ...config.deployment, reserveConcurrency: false },
});
const REGION = 'us-west-2';

/** Counts the writes of leases, and lists each call that a function makes without holding its own. */
function followLeases(world: World) {
  const holders = new Map<string, string | undefined>();
  const seen = { taken: 0, overlaps: [] as string[] };
  world.onEffect.push(({ action, input, caller: { name } }) => {
    if (!/^muster-(watch|reconciler|notify)$/.test(name)) return;
    if (action !== 'PutItem' || input['TableName'] !== 'muster-leases') {
      if (holders.get(name) === undefined) seen.overlaps.push(`${name} calls ${action} without its lease`);
      return;
    }
    const { holder, until_ms } = input['Item'] as { holder: { S: string }; until_ms: { N: string } };
    const isRelease = until_ms.N === '0';
    if (!isRelease && holders.get(name) !== undefined) seen.overlaps.push(`two of ${name} hold its lease`);
    holders.set(name, isRelease ? undefined : holder.S);
    seen.taken += 1;
  });
  return seen;
}

test('without reserved concurrency, leases keep duplicate scheduled invocations from overlapping', async () => {
  let leases: ReturnType<typeof followLeases> | undefined;
  const { result, world } = await playScenario(
    {
      name: 'unreserved',
      says: '',
      application: 'shop',
      config: unreserved,
      isWatched: true,
      disaster: (world) => world.lose(HOME),
      people: async (world, script) => {
        leases = followLeases(world);
        for (let minute = 0; minute < 12; minute += 1) {
          world.clock.after(minute * 60_000, () => {
            for (const name of ['reconciler', 'reconciler', 'watch', 'watch']) {
              world.lambda.invokeAsync(REGION, `muster-${name}`, {});
            }
          });
        }
        await script.pause(240, 250);
        await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
        await homeReturns(world, HOME);
      },
    },
    '1',
  );
  expect([result.outcome, result.ledger.verified]).toEqual(['succeeded', true]);
  expect(leases?.overlaps).toEqual([]);
  expect(leases?.taken).toBeGreaterThan(100);
  const waited = world.calls.filter(({ input, outcome }) => input['TableName'] === 'muster-leases' && outcome !== 'ok');
  expect([...new Set(waited.map(({ caller }) => caller.name))].sort()).toEqual(
    expect.arrayContaining(['muster-reconciler', 'muster-watch']),
  );
});

test('a crashed reconciler’s lease expires, so that a later run can proceed', async () => {
  const { world, pass } = await setStage('1', unreserved);
  const reads = () =>
    world.calls.filter(({ caller, action }) => caller.name === 'muster-reconciler' && action !== 'PutItem').length;
  world.lambda.killNext(REGION, 'muster-reconciler', { afterCalls: 1 });
  await pass(70);
  const before = reads();
  await pass(180);
  expect(reads()).toBeGreaterThan(before);
});
