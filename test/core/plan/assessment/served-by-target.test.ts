import { expect, test } from 'vitest';
import { mayShareUsers, type RecordSetSummary } from '../../../../core/aws/record-sets.ts';
import { known } from '../../../../core/base/observed.ts';
import { proposeMethod } from '../../../../core/plan/assessment/proposal.ts';
import { findServedByTarget } from '../../../../core/plan/assessment/served-by-target.ts';
import { hasResolverNearHome } from '../../../../core/plan/placement/both-regions.ts';
import type { Placement } from '../../../../core/plan/placement/placement.ts';
import { recordTraffic } from '../../../../sandbox/rehearsal/scenarios/routing.ts';
import { buildPlanAndFacts, buildTopology, getShop } from '../../fixture.ts';
import { buildCountedPlacement, HOME, type PlacementScene, STANDBY } from '../../placements.ts';

const app = getShop();
const writeWith = (isAccepted: boolean) => ({ write: known({ isAccepted, detail: '' }) });
const moved = (scene: PlacementScene = {}, homeCount = 0, standbyCount = 10): Placement =>
  buildCountedPlacement(homeCount, standbyCount, {
    home: 'api-silent',
    dns: [STANDBY],
    takesRemoteWrites: true,
    ...scene,
  });
const writing = { ...moved(), ...writeWith(true) };
const buildSets = (home: Partial<RecordSetSummary>, routing = 'weight 50'): RecordSetSummary[] => {
  const set = { name: app.traffic.record, type: 'A', routing: 'weight 50' };
  return [
    { ...set, target: app.traffic.home.target, ...home },
    { ...set, target: app.traffic.standby.target, routing },
  ] as RecordSetSummary[];
};
const checkedSets = buildSets({ healthCheckId: 'home' });

test.each<[string, boolean | undefined, Placement, RecordSetSummary[]?]>([
  ['a write is accepted', true, writing],
  ['RDS shows the writer', true, moved({ home: 'ok' })],
  ['neither tells', false, moved()],
  ['a write fails', undefined, { ...moved(), ...writeWith(false) }],
  ['the standby reaches no writer', undefined, moved({ takesRemoteWrites: false })],
  ['the writer has moved', undefined, moved({ writer: STANDBY })],
  ['the standby fails in part', undefined, moved({}, 0, 6)],
  ['a resolver leads home', undefined, moved({ dns: [HOME, STANDBY] })],
  ['home’s shared set has a health check', true, writing, checkedSets],
  ['it has none', undefined, writing, buildSets({})],
  ['it is the default location', undefined, writing, buildSets({ healthCheckId: 'home', area: [] })],
  ['no larger location is around it', undefined, writing, buildSets({ healthCheckId: 'home', area: ['EU'] })],
  ['home passes some checks', undefined, moved({}, 3), checkedSets],
  ['the standby is pinned out', undefined, { ...writing, isStandbyOut: true }, checkedSets],
])(
  'decides whether the standby certainly serves users already when %s: %s',
  (_, isCertain, placement, sets = undefined) => {
    expect(findServedByTarget(app, buildPlanAndFacts('lost').plan, placement, sets && known(sets))?.isCertain).toBe(
      isCertain,
    );
  },
);

test('does not object to a lossless move when the standby already serves users', () => {
  expect(findServedByTarget(app, buildPlanAndFacts('healthy').plan, writing, undefined)).toBeUndefined();
});

test('a record set with weight 0 receives no traffic', () => {
  expect(['weight 0', 'weight 1'].map((routing) => mayShareUsers(app.traffic, buildSets({}, routing)))).toEqual([
    false,
    true,
  ]);
});

test.each([
  [true, 'stay'],
  [false, 'failover'],
])(
  'when RDS is unreachable, the application is healthy and the test write’s success is %s, proposes `%s`',
  (isAccepted, proposal) => {
    const parts = { frontDoor: 'healthy', database: 'unknown', controlPlane: 'lost', capacity: 'unknown' } as const;
    expect(proposeMethod({ verdict: 'impaired', parts }, 'copies', writeWith(isAccepted).write)).toBe(proposal);
  },
);

test.each<['latency' | 'weighted', Partial<Placement>, boolean, boolean]>([
  ['latency', {}, false, true],
  ['weighted', {}, false, false],
  ['latency', { resolvedTo: [STANDBY] }, false, false],
  ['latency', { isStandbyOut: true }, false, false],
  ['latency', {}, true, false],
])(
  'decides whether a DNS resolver is near home (%s records, %o, previously out of rotation: %s): %s',
  (routing, seen, wasTakenOut, speaks) => {
    const earlier = { placements: [{ ...moved(), resolvedTo: [HOME, STANDBY], ...seen }] };
    const observed = buildTopology('lost', { earlier, rotationHistory: { wasTakenOut, hasRaisedCounts: false } });
    expect(hasResolverNearHome({ ...app, traffic: { ...recordTraffic(app.traffic), routing } }, observed)).toBe(speaks);
  },
);
