import { describe, expect, test, vi } from 'vitest';
import { known, unknown } from '../../../../core/base/observed.ts';
import type { FenceObservation } from '../../../../core/events/fence.ts';
import { decideStopWrites, stopWrites } from '../../../../lambdas/steps/stop-writes/step.ts';
import { WORKERS } from '../../../../sandbox/rehearsal/scenarios/workers.ts';
import { capacityAct } from '../../../core/acts.ts';
import { at, table } from '../../../core/data/tables.ts';
import { buildPlanAndFacts, eventAt, getShop, HOME, observedService, STANDBY, timeAt } from '../../../core/fixture.ts';
import { fakeAws, listCallNames } from '../../aws.ts';
import { buildStepContext, listDecidedActs, silent, stepActing, stepDone, throttled } from '../fixture.ts';

const carts = { kind: 'dynamodb-table', name: 'carts', writes: 'one-region' } as const;
const withTable = { ...getShop(), data: [carts] };
const bare = { ...withTable, database: { kind: 'none' } as const };
type Events = Parameters<typeof buildStepContext>[2] & object;

const looking = (seconds: number, events: Events['events'] = [], app: ReturnType<typeof getShop> = bare) =>
  buildStepContext('stop-writes', seconds, { from: buildPlanAndFacts('healthy', { app }), app, events });
const left = (running: number, desired = running): FenceObservation => ({
  listeners: [],
  workers: [],
  services: ['web', 'orders'].map((name) => ({
    ok: true,
    value: observedService({ name, region: HOME, min: desired === 0 ? 0 : 1, desired, running }),
  })),
});
const SERVES = left(6);
const STILL = left(0);
const tables = [known(table())];
const stopped = stepActing('stop-writes', capacityAct('ecs web', HOME, [0, 0, 2]), 110);
const stillSince = (seconds: number) =>
  eventAt(
    {
      type: 'step-noted',
      by: 'step:stop-writes',
      data: { step: 'stop-writes', note: { kind: 'writes-stopped', since: timeAt(seconds) } },
    },
    seconds,
  );

test('only a planned move lists its single-writer tables in the plan', () => {
  expect(buildPlanAndFacts('healthy', { app: bare }).plan.oneRegion).toEqual(['carts']);
  expect(buildPlanAndFacts('healthy', { app: bare }).facts.warnings?.join()).toContain('carts');
  expect(buildPlanAndFacts('lost', { app: bare }).plan).not.toHaveProperty('oneRegion');
  expect(buildPlanAndFacts('healthy').plan).not.toHaveProperty('oneRegion');
});

test('a team that has left out the check `fence` is told to stop the writers of a single-writer table itself', () => {
  const readiness = { leaveOut: [{ check: 'fence' as const, why: 'we stop it by hand' }] };
  const { plan, facts } = buildPlanAndFacts('healthy', { app: { ...bare, services: [], workers: [], readiness } });
  expect(plan).not.toHaveProperty('oneRegion');
  expect(facts.warnings).toEqual([expect.stringContaining('carts')]);
});

describe('stopping the old region', () => {
  test('scales all services in the old region to zero', () => {
    expect(listDecidedActs(decideStopWrites({ oldRegionFence: SERVES, tables }, looking(101)))).toEqual([
      capacityAct('ecs web', HOME, [0, 0, 2]),
      capacityAct('ecs orders', HOME, [0, 0, 2]),
    ]);
  });
  test('keeps the old region running until the database writer has moved', () => {
    expect(decideStopWrites({ oldRegionFence: SERVES, tables }, looking(101, [], withTable))).toMatchObject({
      do: 'wait',
      waitsForStep: true,
    });
    const moved = looking(101, [stepDone('promote-database', 99)], withTable);
    expect(decideStopWrites({ oldRegionFence: SERVES, tables }, moved).do).toBe('change');
  });
  test('disables the old region’s crons and consumers', () => {
    const [worker] = WORKERS;
    if (worker === undefined) throw new Error('there is no worker');
    const result = { ok: true, value: { state: 'enabled', awsState: 'ENABLED' } } as const;
    const context = looking(101, [], { ...bare, workers: [worker] });
    expect(
      listDecidedActs(
        decideStopWrites({ oldRegionFence: { ...STILL, workers: [{ worker, result }] }, tables }, context),
      ),
    ).toMatchObject([{ kind: 'disable-worker', region: HOME }]);
  });
  test('keeps the old region running while any table cannot be read', () => {
    expect(
      decideStopWrites({ oldRegionFence: SERVES, tables: [...tables, unknown('no answer')] }, looking(101)).do,
    ).toBe('wait');
  });
  test('stops the old region again when its tasks restart', () => {
    expect(
      decideStopWrites({ oldRegionFence: SERVES, tables: [unknown('no answer')] }, looking(130, [stopped])).do,
    ).toBe('change');
  });
  test('stop-writes depends on the old region only after the writer has moved', () => {
    const needs = (events: Events['events']) => stopWrites.needsOldRegion?.(looking(101, events, withTable).operation);
    expect([needs([]), needs([stepDone('promote-database', 99)])]).toEqual([false, true]);
  });
  test('stop-writes does not apply to a forced move', () => {
    const { plan } = buildPlanAndFacts('healthy', { app: bare });
    const applies = (forced: boolean) => stopWrites.definition.describe({ ...plan, forced }, bare).applies;
    expect([applies(false), applies(true)]).toEqual([true, false]);
  });
  test('waits 15 minutes for a lagging table and then pauses', () => {
    const behind = [known(table({ metrics: known({ latency: [at(60_000)], writes: [] }) }))];
    expect(decideStopWrites({ oldRegionFence: SERVES, tables: behind }, looking(200))).toMatchObject({ do: 'wait' });
    const started = eventAt({ type: 'step-started', by: 'x', data: { step: 'stop-writes', region: HOME } }, 100);
    expect(decideStopWrites({ oldRegionFence: SERVES, tables: behind }, looking(1_001, [started]))).toMatchObject({
      do: 'pause',
    });
  });
});

describe('completion of stop-writes', () => {
  test('stop-writes waits while a task still runs in the old region', () => {
    expect(decideStopWrites({ oldRegionFence: left(2, 0), tables }, looking(130, [stopped]))).toMatchObject({
      do: 'wait',
    });
  });
  test('stop-writes waits when a previously stopped region no longer answers', () => {
    const unseen = { ...STILL, services: STILL.services.map(() => ({ ok: false, failure: silent }) as const) };
    expect(decideStopWrites({ oldRegionFence: unseen, tables }, looking(400, [stopped, stillSince(140)])).do).toBe(
      'wait',
    );
  });
  test('stop-writes does not finish on the first check that finds the region stopped', () => {
    expect(decideStopWrites({ oldRegionFence: STILL, tables }, looking(400, [stopped])).do).toBe('wait');
  });
  test('stop-writes restarts its wait after a task ran again', () => {
    const data = { step: 'stop-writes', note: { kind: 'writes-again' } } as const;
    const again = eventAt({ type: 'step-noted', by: 'step:stop-writes', data }, 150);
    expect(
      decideStopWrites({ oldRegionFence: STILL, tables }, looking(400, [stopped, stillSince(140), again])).do,
    ).toBe('wait');
  });
  test.each([
    ['the slowest table', known(table({ metrics: known({ latency: [at(900), at(20_000, 300)], writes: [] }) })), 210],
    ['a table that cannot be read', unknown('no answer'), 310],
  ])('stop-writes allows time for the last writes to %s to replicate', (_, slow, copied_s) => {
    const decide = (still_s: number) =>
      decideStopWrites(
        { oldRegionFence: STILL, tables: [...tables, slow] },
        looking(140 + still_s, [stopped, stillSince(140)]),
      );
    expect([decide(copied_s - 1).do, decide(copied_s).do]).toEqual(['wait', 'done']);
  });
  test.each([
    ['waits until the last writes have had time to replicate', 19, 'wait'],
    ['finishes after 10 s for the last requests, and ten times the replication latency', 20, 'done'],
  ])('stop-writes %s', (_, still_s, expected) => {
    const context = looking(140 + still_s, [stopped, stillSince(140)]);
    expect(decideStopWrites({ oldRegionFence: STILL, tables }, context).do).toBe(expected);
  });
});

test('the ledger records when the region stopped, and when something runs there again', () => {
  const notes = (seen: FenceObservation, events: Events['events'] = []) =>
    stopWrites
      .listEventsToRecord?.({ oldRegionFence: seen, tables }, looking(150, events) as never)
      .map(({ data }) => (data as { note: { kind: string } }).note.kind);
  expect(notes(SERVES)).toEqual([]);
  expect(notes(STILL)).toEqual(['writes-stopped']);
  expect(notes(STILL, [stillSince(140)])).toEqual([]);
  expect(notes(left(1, 0), [stillSince(140)])).toEqual(['writes-again']);
});

test.each([
  ['does not answer', silent],
  ['answers with an error', throttled],
])('the replication wait restarts when the old region %s', (_, failure) => {
  const unread = { ...STILL, services: STILL.services.map(() => ({ ok: false, failure }) as const) };
  const record = (events: Events['events']) =>
    stopWrites.listEventsToRecord?.({ oldRegionFence: unread, tables }, looking(150, events) as never);
  expect(record([stopped])).toEqual([]);
  expect(record([stopped, stillSince(140)])).toMatchObject([{ data: { note: { kind: 'writes-again' } } }]);
});

test('stop-writes reads the old region’s services and workers but not its listeners', async () => {
  const calls = fakeAws();
  const app = { ...bare, workers: WORKERS.slice(0, 1), fence: { listeners: ['arn:listener'] } };
  const context = { ...looking(101, [], app), configuredApp: app };
  const seen = await stopWrites.observe(context as never);
  expect(
    [seen.oldRegionFence.listeners, seen.oldRegionFence.services, seen.oldRegionFence.workers, seen.tables].map(
      (all) => all.length,
    ),
  ).toEqual([0, 2, 1, 1]);
  expect(listCallNames(calls)).toEqual(
    expect.arrayContaining([`${HOME} DescribeServices`, `${HOME} DescribeRule`, `${STANDBY} DescribeTable`]),
  );
  vi.restoreAllMocks();
});

test('stop-writes counts as stalled when an AWS API does not answer', () => {
  const decide = (oldRegionFence: FenceObservation) =>
    decideStopWrites({ oldRegionFence, tables }, looking(130, [stopped]));
  const failingWith = (failure: typeof silent): FenceObservation => ({
    ...STILL,
    services: STILL.services.map(() => ({ ok: false, failure })),
  });
  expect(decide(failingWith(silent))).toMatchObject({ isStalled: true, why: expect.stringContaining('(no answer)') });
  expect(decide(SERVES)).toMatchObject({ do: 'change', canStall: true });
  expect(decide(left(2, 0))).not.toHaveProperty('isStalled');
  expect(decide(failingWith(throttled))).not.toHaveProperty('isStalled');
});
