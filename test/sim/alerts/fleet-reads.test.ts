import { beforeAll, expect, test } from 'vitest';
import { buildFleet, useReadReplica } from '../../../bench/fleet.ts';
import { runFleet } from '../../../bench/fleet-run.ts';
import { groupBy } from '../../../core/base/group-by.ts';

const COUNT = 12;
let run: Awaited<ReturnType<typeof runFleet>>;
beforeAll(async () => {
  run = await runFleet(buildFleet(COUNT, { changeApplication: useReadReplica }), 1);
}, 300_000);

const listCalls = (name: string, action: string) =>
  run.world.calls.filter((call) => call.caller.name === `muster-${name}` && call.action === action);

test('monitoring detects the outage of every application in a fleet', () => {
  expect(run.outagesFound).toBe(COUNT);
});

test('monitoring describes a replica individually only when it checks its replication', () => {
  const byName = listCalls('watch', 'DescribeDBInstances').filter(({ input }) => input['Filters'] === undefined);
  expect(byName).toHaveLength(listCalls('watch', 'GetMetricData').length);
});

test('monitoring checks the replication of at most five applications per minute', () => {
  const byMinute = groupBy(listCalls('watch', 'GetMetricData'), ({ at_ms }) => String(Math.floor(at_ms / 60_000)));
  expect(Math.max(...[...byMinute.values()].map(({ length }) => length))).toBe(5);
});

test('the archive function exports every runbook within 15 s while home is lost', () => {
  const puts = listCalls('archive', 'PutObject').filter(
    ({ input, outcome }) => outcome === 'ok' && String(input['Key']).startsWith('billing-'),
  );
  expect(new Set(puts.map(({ input }) => String(input['Key']).split('/')[0])).size).toBe(COUNT);
  expect(run.homeLost.find(({ name }) => name === 'archive')?.longest_s).toBeLessThan(15);
});
