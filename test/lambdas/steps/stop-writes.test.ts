import { describe, expect, test, vi } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import type { FenceObservation } from '../../../core/engine/fence/observation.ts';
import { decideStopWrites, stopWrites } from '../../../lambdas/steps/stop-writes/step.ts';
import { WORKERS } from '../../../sandbox/rehearsal/scenarios/workers.ts';
import { setCapacity } from '../../core/acts.ts';
import { at, table } from '../../core/data/tables.ts';
import { HOME, later, planned, STANDBY, service, shop, timed } from '../../core/fixture.ts';
import { fakeAws, namesOf } from '../aws.ts';
import { acted, actsIn, contextOf, ended, silent, throttled } from './fixture.ts';

const carts = { kind: 'dynamodb-table', name: 'carts', writes: 'one-region' } as const;
const withTable = { ...shop(), data: [carts] };
const bare = { ...withTable, database: { kind: 'none' } as const };
type Events = Parameters<typeof contextOf>[2] & object;

const looking = (seconds: number, events: Events['events'] = [], app: ReturnType<typeof shop> = bare) =>
  contextOf('stop-writes', seconds, { from: planned('healthy', { app }), app, events });
const left = (running: number, desired = running): FenceObservation => ({
  listeners: [],
  workers: [],
  services: ['web', 'orders'].map((name) => ({
    ok: true,
    value: service({ name, region: HOME, min: desired === 0 ? 0 : 1, desired, running }),
  })),
});
const SERVES = left(6);
const STILL = left(0);
const tables = [known(table())];
const stopped = acted('stop-writes', setCapacity('ecs web', HOME, [0, 0, 2]), 110);
const stillSince = (seconds: number) =>
  timed(
    {
      type: 'step-noted',
      by: 'step:stop-writes',
      data: { step: 'stop-writes', note: { kind: 'writes-stopped', since: later(seconds) } },
    },
    seconds,
  );

test('a planned move names its one-region table, and a forced move does not wait for home', () => {
  expect(planned('healthy', { app: bare }).plan.oneRegion).toEqual(['carts']);
  expect(planned('healthy', { app: bare }).facts.warnings?.join()).toContain('carts');
  expect(planned('lost', { app: bare }).plan).not.toHaveProperty('oneRegion');
  expect(planned('healthy').plan).not.toHaveProperty('oneRegion');
});

test('a plan only warns of a one-region table if muster.yaml names no service or worker to stop', () => {
  const { plan, facts } = planned('healthy', { app: { ...bare, services: [], workers: [] } });
  expect(plan).not.toHaveProperty('oneRegion');
  expect(facts.warnings).toEqual([expect.stringContaining('carts')]);
});

describe('the region that is left', () => {
  test('stops with all its services', () => {
    expect(actsIn(decideStopWrites({ oldRegionFence: SERVES, tables }, looking(101)))).toEqual([
      setCapacity('ecs web', HOME, [0, 0, 2]),
      setCapacity('ecs orders', HOME, [0, 0, 2]),
    ]);
  });
  test('serves users until the writer has moved', () => {
    expect(decideStopWrites({ oldRegionFence: SERVES, tables }, looking(101, [], withTable))).toMatchObject({
      do: 'wait',
      waitsForStep: true,
    });
    const moved = looking(101, [ended('promote-database', 99)], withTable);
    expect(decideStopWrites({ oldRegionFence: SERVES, tables }, moved).do).toBe('change');
  });
  test('stops its crons and consumers, too', () => {
    const [worker] = WORKERS;
    if (worker === undefined) throw new Error('there is no worker');
    const result = { ok: true, value: { state: 'enabled', awsState: 'ENABLED' } } as const;
    const context = looking(101, [], { ...bare, workers: [worker] });
    expect(
      actsIn(decideStopWrites({ oldRegionFence: { ...STILL, workers: [{ worker, result }] }, tables }, context)),
    ).toMatchObject([{ kind: 'disable-worker', region: HOME }]);
  });
  test('serves users while any table cannot be read', () => {
    expect(
      decideStopWrites({ oldRegionFence: SERVES, tables: [...tables, unknown('no answer')] }, looking(101)).do,
    ).toBe('wait');
  });
  test('is stopped again if something starts there, whatever the tables say by then', () => {
    expect(
      decideStopWrites({ oldRegionFence: SERVES, tables: [unknown('no answer')] }, looking(130, [stopped])).do,
    ).toBe('change');
  });
  test('is needed by this step only once the writer has moved', () => {
    const needs = (events: Events['events']) => stopWrites.needsOldRegion?.(looking(101, events, withTable).operation);
    expect([needs([]), needs([ended('promote-database', 99)])]).toEqual([false, true]);
  });
  test('is not waited for once the move is forced', () => {
    const { plan } = planned('healthy', { app: bare });
    const applies = (forced: boolean) => stopWrites.definition.describe({ ...plan, forced }, bare).applies;
    expect([applies(false), applies(true)]).toEqual([true, false]);
  });
  test('serves users while a table is behind; after a quarter of an hour people are asked', () => {
    const behind = [known(table({ metrics: known({ latency: [at(60_000)], writes: [] }) }))];
    expect(decideStopWrites({ oldRegionFence: SERVES, tables: behind }, looking(200))).toMatchObject({ do: 'wait' });
    const started = timed({ type: 'step-started', by: 'x', data: { step: 'stop-writes', region: HOME } }, 100);
    expect(decideStopWrites({ oldRegionFence: SERVES, tables: behind }, looking(1_001, [started]))).toMatchObject({
      do: 'pause',
    });
  });
});

describe('users move', () => {
  test('not while a task runs', () => {
    expect(decideStopWrites({ oldRegionFence: left(2, 0), tables }, looking(130, [stopped]))).toMatchObject({
      do: 'wait',
    });
  });
  test('not while the region does not answer, although nothing ran there before', () => {
    const unseen = { ...STILL, services: STILL.services.map(() => ({ ok: false, failure: silent }) as const) };
    expect(decideStopWrites({ oldRegionFence: unseen, tables }, looking(400, [stopped, stillSince(140)])).do).toBe(
      'wait',
    );
  });
  test('not in the check that first finds the region stopped', () => {
    expect(decideStopWrites({ oldRegionFence: STILL, tables }, looking(400, [stopped])).do).toBe('wait');
  });
  test('not at once after something ran again', () => {
    const data = { step: 'stop-writes', note: { kind: 'writes-again' } } as const;
    const again = timed({ type: 'step-noted', by: 'step:stop-writes', data }, 150);
    expect(
      decideStopWrites({ oldRegionFence: STILL, tables }, looking(400, [stopped, stillSince(140), again])).do,
    ).toBe('wait');
  });
  test.each([
    ['the slowest table', known(table({ metrics: known({ latency: [at(900), at(20_000, 300)], writes: [] }) })), 200],
    ['a table that cannot be read', unknown('no answer'), 300],
  ])('when the last writes to %s are copied', (_, slow, copied_s) => {
    const decide = (still_s: number) =>
      decideStopWrites(
        { oldRegionFence: STILL, tables: [...tables, slow] },
        looking(140 + still_s, [stopped, stillSince(140)]),
      );
    expect([decide(copied_s - 1).do, decide(copied_s).do]).toEqual(['wait', 'done']);
  });
  test.each([
    ['not before the last writes are copied', 9, 'wait'],
    ['when ten times the latency is over', 10, 'done'],
  ])('%s', (_, still_s, expected) => {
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
])('a region that %s does not count as stopped, so the wait for the copy starts again', (_, failure) => {
  const unread = { ...STILL, services: STILL.services.map(() => ({ ok: false, failure }) as const) };
  const record = (events: Events['events']) =>
    stopWrites.listEventsToRecord?.({ oldRegionFence: unread, tables }, looking(150, events) as never);
  expect(record([stopped])).toEqual([]);
  expect(record([stopped, stillSince(140)])).toMatchObject([{ data: { note: { kind: 'writes-again' } } }]);
});

test('stop-writes observes and stops all services and workers of the old region, and no listener', async () => {
  const calls = fakeAws();
  const app = { ...bare, workers: WORKERS.slice(0, 1), fence: { listeners: ['arn:listener'] } };
  const context = { ...looking(101, [], app), configuredApp: app };
  const seen = await stopWrites.observe(context as never);
  expect(
    [seen.oldRegionFence.listeners, seen.oldRegionFence.services, seen.oldRegionFence.workers, seen.tables].map(
      (all) => all.length,
    ),
  ).toEqual([0, 2, 1, 1]);
  expect(namesOf(calls)).toEqual(
    expect.arrayContaining([`${HOME} DescribeServices`, `${HOME} DescribeRule`, `${STANDBY} DescribeTable`]),
  );
  vi.restoreAllMocks();
});

test('an API that fails stalls the step with its reason, unlike tasks that drain and calls that are throttled', () => {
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
