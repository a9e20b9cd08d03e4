import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { known } from '../../../core/base/observed.ts';
import { ok } from '../../../core/base/result.ts';
import type { Topology } from '../../../core/plan/placement/topology.ts';
import type { Plan, PlanFacts } from '../../../core/plan/plan.ts';
import { withRequestRefusals } from '../../../core/plan/request-refusals.ts';
import { buildPlanAndFacts, buildTopology, getShop, HOME, STANDBY, START_TIME } from '../fixture.ts';

interface Change {
  readonly plan?: Partial<Plan>;
  readonly facts?: Partial<PlanFacts>;
  readonly app?: Partial<ApplicationConfig>;
  readonly topology?: Partial<Topology>;
}

const FAILBACK = { kind: 'failback', from: STANDBY, to: HOME } as const;
const LIVE = { drill: { isLive: true } } as const;

function findRefusal(earlier: Topology['earlier'], change: Change): string | undefined {
  const { plan, facts } = buildPlanAndFacts('healthy');
  const result = withRequestRefusals(
    ok({ plan: { ...plan, ...change.plan }, facts: { ...facts, ...change.facts } }),
    { ...getShop(), ...change.app },
    { ...buildTopology('healthy'), earlier, ...change.topology },
  );
  return result.ok ? undefined : result.failure.code;
}

const WRITES_FAIL: Partial<PlanFacts> = {
  users: { at: START_TIME, canWrite: 'all', regions: [HOME], routedTo: [HOME], writer: HOME, writeWarning: 'HTTP 500' },
};
const failing = { ...known({ result: 'failing', detail: 'HTTP 503' } as const), at: START_TIME };
const FAILING_STANDBY: Partial<Topology> = {
  traffic: known({ answer: 'standby', addresses: ['192.0.2.2'] }),
  frontDoors: { users: failing, standby: { frontDoor: failing } },
};

test.each<[string, boolean, Change]>([
  ['a planned promote', true, {}],
  ['a live drill', true, { plan: LIVE }],
  ['a failback', true, { plan: FAILBACK }],
  ['a forced promote', false, { plan: { forced: true } }],
  ['a planned promote from an impaired home', false, { facts: { verdict: 'impaired' } }],
  ['a planned promote during an alert', false, { facts: { alert: { since: START_TIME, isPartial: false } } }],
  ['a planned promote while test writes fail', false, { facts: WRITES_FAIL }],
  ['a failback while users are down', false, { plan: FAILBACK, topology: FAILING_STANDBY }],
  ['the rest of a failback', false, { plan: FAILBACK, topology: { isFailbackUnfinished: true } }],
  ['a drill that moves nothing', false, { plan: { kind: 'drill', from: STANDBY } }],
  ['the plan of a move by hand', false, { app: { mode: 'observe' } }],
])('a consumer that may repeat its work refuses %s: %s', (_, isRefused, change) => {
  expect(findRefusal({ replayWarning: 'mailer repeats' }, change)).toBe(isRefused ? 'stream-repeats' : undefined);
  const unsafeMove = { what: 'jobs wait', fix: 'empty the queue' };
  expect(findRefusal({ unsafeMove }, change)).toBe(isRefused ? 'unsafe-move' : undefined);
  expect(findRefusal({}, change)).toBeUndefined();
});

test.each<[string, boolean, Change]>([
  ['a live drill', true, { plan: LIVE }],
  ['a live drill’s way home', false, { plan: { ...LIVE, ...FAILBACK } }],
  ['a planned promote', false, {}],
  ['a failback', false, { plan: FAILBACK }],
])('an unlisted queue refuses %s: %s', (_, isRefused, change) => {
  expect(findRefusal({ unlistedQueues: ['jobs'] }, change)).toBe(isRefused ? 'unlisted-queues' : undefined);
});

const CARTS = { kind: 'dynamodb-table', name: 'carts' } as const;

test.each<[string, boolean, Change]>([
  ['a planned promote', true, {}],
  ['a failback', true, { plan: FAILBACK }],
  ['a forced promote', false, { plan: { forced: true } }],
  ['a planned promote from an impaired home', false, { facts: { verdict: 'impaired' } }],
  ['a planned promote while test writes fail', false, { facts: WRITES_FAIL }],
  ['a failback while users are down', false, { plan: FAILBACK, topology: FAILING_STANDBY }],
  ['a move with `any-region`', false, { app: { data: [{ ...CARTS, writes: 'any-region' }] } }],
  [
    'a move that people stop by hand',
    false,
    { app: { readiness: { leaveOut: [{ check: 'fence', why: 'by hand' }] } } },
  ],
  ['a move with services', false, { app: { services: getShop().services } }],
])('a file with a table and nothing to stop refuses %s: %s', (_, isRefused, change) => {
  const app = { services: [], data: [CARTS], ...change.app };
  expect(findRefusal({}, { ...change, app })).toBe(isRefused ? 'nothing-to-stop' : undefined);
});
