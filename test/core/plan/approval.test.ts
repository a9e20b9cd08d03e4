import { describe, expect, test } from 'vitest';
import type { ClusterObserved } from '../../../core/aws/topology.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import { findApprovalInvalidation, getTypedConfirmation } from '../../../core/plan/approval.ts';
import type { Plan, PlanFacts } from '../../../core/plan/plan.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  type buildTopology,
  getShop,
  listMembers,
  observedDatabase,
  STANDBY_CLUSTER,
  timeAt,
} from '../fixture.ts';
import { textContaining } from '../text-containing.ts';

const instances = (...statuses: string[]) =>
  statuses.map((status, index) => ({ id: `shop-usw2-${index + 1}`, status }));
const cluster = (change: Partial<ClusterObserved>) =>
  known({
    arn: STANDBY_CLUSTER,
    status: 'available',
    engineVersion: '16.4',
    instances: instances('available'),
    memberOf: 'shop',
    ...change,
  });
const homeAlone = listMembers('home').slice(0, 1);
const seeing = (change: Parameters<typeof observedDatabase>[0]) => ({ database: known(observedDatabase(change)) });
describe('the approval', () => {
  const { plan, facts } = buildPlanAndFacts('lost');
  const voided = (
    seen: ReturnType<typeof buildTopology>['database'],
    { of = plan, from = facts, home = 'silent' }: { of?: Plan; from?: PlanFacts; home?: 'silent' | 'answered' } = {},
  ) => findApprovalInvalidation(of, from, { database: seen, at: timeAt(30), homeResponse: home });
  const now = (change: Parameters<typeof observedDatabase>[0] = {}) => known(observedDatabase(change));
  test('an approval stays valid while nothing has changed', () => {
    expect(voided(now())).toBeUndefined();
    expect(voided(undefined)).toBeUndefined();
  });
  test('an approval stays valid when a measurement is missing', () => {
    expect(voided(unknown('silent'))).toBeUndefined();
    expect(voided(now({ lag: unknown('silent') }))).toBeUndefined();
  });
  test('an approval becomes invalid when the writer changes', () => {
    expect(voided(now({ members: listMembers('standby') }))).toMatch(/shop-usw2/);
  });
  test('an approval becomes invalid when the target leaves the global cluster or starts to resynchronise', () => {
    const left = now({ members: homeAlone, standbyCluster: cluster({ memberOf: 'other' }) });
    expect(voided(left)).toBeDefined();
    const behind = listMembers('home').map((one) =>
      one.isWriter ? one : { ...one, synchronization: 'pending-resync' },
    );
    expect(voided(now({ members: behind }), { of: buildPlanAndFacts('healthy').plan })).toBeDefined();
  });
  test('an approval that assumed an already moved writer becomes invalid when the writer is back home', () => {
    const there = buildPlanAndFacts('lost', { topology: seeing({ members: listMembers('standby') }) }).plan;
    expect(voided(now({ members: listMembers('standby') }), { of: there })).toBeUndefined();
    expect(voided(now(), { of: there })).toMatch(/shop-use1/);
    const underWay = buildPlanAndFacts('lost', { topology: seeing({ status: 'failing-over' }) }).plan;
    expect(voided(now({ status: 'failing-over' }), { of: underWay })).toBeUndefined();
    expect(voided(now({ members: listMembers('standby') }), { of: underWay })).toBeUndefined();
    expect(voided(now(), { of: underWay })).toBeDefined();
  });
  test('an approval becomes invalid when the target cluster changes', () => {
    const other = now({ standbyCluster: cluster({ arn: `${STANDBY_CLUSTER}-2` }) });
    expect(voided(other)).toBeDefined();
  });
  test('an approval becomes invalid once the possible loss exceeds the accepted loss', () => {
    const lagging = (lag_ms: number) => now({ lag: known({ lag_ms, age_s: 0 }) });
    const answers = { home: 'answered' } as const;
    // The first look proves that all was copied until 10.2 s before the draft, so that 40.2 s may be lost now.
    expect(voided(lagging(95_000), answers)).toBeUndefined();
    const healthy = buildPlanAndFacts('healthy');
    const old = buildPlanAndFacts('lost', { topology: seeing({ lag: known({ lag_ms: 0, age_s: 40 }) }) });
    expect(voided(lagging(60_000), { of: old.plan, from: old.facts, home: 'answered' })).toBeUndefined();
    expect(voided(lagging(60_500), { of: old.plan, from: old.facts, home: 'answered' })).toEqual(
      textContaining('61 s', '60 s'),
    );
    const blind = now({ lag: unknown('silent') });
    expect(voided(blind, { of: old.plan, from: old.facts, home: 'answered' })).toEqual(textContaining('70 s'));
    expect(voided(blind, { of: old.plan, from: old.facts, home: 'silent' })).toBeUndefined();
    // Nor does it shrink because the database cannot be seen at all.
    const unseen = unknown('silent');
    expect(voided(unseen, { of: old.plan, from: old.facts, home: 'answered' })).toEqual(textContaining('70 s'));
    expect(voided(unseen, { of: old.plan, from: old.facts, home: 'silent' })).toBeUndefined();
    expect(voided(unseen, { of: healthy.plan, from: healthy.facts, ...answers })).toBeUndefined();
    expect(voided(lagging(61_000), { of: healthy.plan, from: healthy.facts, ...answers })).toBeUndefined();
  });
  test('an approval of an unknown loss stays valid at any lag', () => {
    const blind = buildPlanAndFacts('lost', { topology: seeing({ lag: unknown('silent') }) });
    const late = now({ lag: known({ lag_ms: 9e9, age_s: 0 }) });
    expect(voided(late, { of: blind.plan, from: blind.facts, home: 'answered' })).toBeUndefined();
  });
});

test('the plan notes that the strategy `record` depends on us-east-1', () => {
  const app = getShop(
    buildTestConfig((raw) => {
      const { flag, healthCheckId, interval_s, threshold, ...rest } = raw.applications.shop['traffic'] as Record<
        string,
        unknown
      >;
      raw.applications.shop['traffic'] = { ...rest, strategy: 'record' };
    }),
  );
  expect(buildPlanAndFacts('lost', { app }).facts.notices.join()).toMatch(/us-east-1/);
});

test.each([
  ['shop-old', 'shop'],
  ['shop', 'us-west-2'],
])('approvers who keep shop and give up %s must type %s', (givenUp, expectedText) => {
  const { plan } = buildPlanAndFacts('lost');
  const chosen = {
    ...plan,
    database: { ...plan.database, method: 'adopt', choice: { kept: 'shop', givenUp } },
  } as Plan;
  expect(getTypedConfirmation(chosen)).toMatchObject({ expectedText });
});

test.each([
  ['cluster', 'cluster', 'us-east-1', 'us-west-2'],
  ['instance', 'db', 'us-west-2', 'us-east-1'],
])('the typed field of a deletion names the region of the %s', (noun, arnType, to, from) => {
  const { plan } = buildPlanAndFacts('healthy');
  const targetArn = `arn:aws:rds:${to}:111122223333:${arnType}:shop-db`;
  const confirm = (rebuild: object) =>
    getTypedConfirmation({ ...plan, from, to, database: { ...plan.database, targetArn, rebuild } } as Plan);

  expect(confirm({ deletion: {} })).toEqual({
    field: 'cluster',
    label: `the name of the ${noun} that is deleted in ${to}`,
    expectedText: 'shop-db',
  });
  expect(confirm({})).toBeUndefined();
});
