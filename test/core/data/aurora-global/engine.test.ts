import { expect, test } from 'vitest';
import { known, unknown } from '../../../../core/base/observed.ts';
import type { AuroraConfig } from '../../../../core/data/aurora-global/config.ts';
import { createAuroraRules } from '../../../../core/data/aurora-global/rules.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { planPromote } from '../../../../core/plan/assessment/assess-plan.ts';
import { computeCurrentLossBound_s, estimateForcedLoss_s } from '../../../../core/plan/loss.ts';
import { getProvenReplicatedUntil } from '../../../../core/steps/promote-database/loss-at-call.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTopology,
  getShop,
  listMembers,
  observedDatabase,
  STANDBY_CLUSTER,
  timeAt,
} from '../../fixture.ts';

const [PLANNED_AT, CALLED_AT] = ['2026-11-20T03:00:00.000Z', '2026-11-20T03:05:00.000Z'];

const seeing = (change: Parameters<typeof observedDatabase>[0]) => ({ database: known(observedDatabase(change)) });
const STANDBY = {
  arn: STANDBY_CLUSTER,
  status: 'available',
  engineVersion: '5.0.1',
  instances: [{ id: 'one', status: 'available' }],
};

test.each(['planPromote', 'planFailback', 'planRebuild'] as const)('%s refuses an engine without a row', (planner) => {
  const facts = { database: known({ standbyCluster: known({ engine: 'neptune' }) }) };
  const plan = createAuroraRules(getShop().database as AuroraConfig, getShop())[planner] as (facts: object) => unknown;
  expect(JSON.stringify(plan(facts))).toMatch(/"ok":false.*runs neptune.*database: none/);
});

test('zeros prove no progress while a home that is alive goes on writing', () => {
  const cutOff = (zeroFor_s: number) => known({ lag_ms: 1000, age_s: 60, newest_ms: 0, zeroFor_s });
  const atPlan = { verdict: 'impaired', lag: cutOff(600), observedAt: PLANNED_AT } as const;

  expect(estimateForcedLoss_s('impaired', atPlan.lag, PLANNED_AT)).toEqual(known(721));
  expect(computeCurrentLossBound_s(atPlan, { at: CALLED_AT, lag: cutOff(900), home: 'answered' })).toEqual(known(961));
});

test('a lag that may outlive its source does not prove that a detach was recent', () => {
  const plan = (outliving: object) => {
    const lag = known({ lag_ms: 800, age_s: 60, ...outliving });
    const detached = seeing({ members: listMembers('home').slice(0, 1), standbyCluster: known(STANDBY), lag });
    return planPromote('shop', getShop(), buildTopology('impaired', detached));
  };
  expect(plan({}).ok).toBe(true);
  expect(plan({ newest_ms: 800, zeroFor_s: 0 })).toMatchObject({ failure: { code: 'standby-not-a-member' } });
});

test.each([
  ['has no data point', { lag: unknown('no data point') }, true],
  ['cannot be read for a moment', { lag: unknown('no answer', 'silent') }, false],
  ['is known', {}, false],
])('a switchover whose lag %s says whether the failback will wait', (_, change, isSaid) => {
  const { facts } = buildPlanAndFacts('healthy', { topology: seeing(change) });
  expect(facts.notices.join().includes('A failback waits')).toBe(isSaid);
});

test.each([
  ['docdb', 'detach'],
  ['aurora-postgresql', 'failover'],
])('with %s, versions that differ in their last digit lead to a %s', (engine, method) => {
  const topology = seeing({
    homeVersion: known('5.0.0'),
    standbyCluster: known({ ...STANDBY, engine, memberOf: 'shop' }),
  });
  expect(buildPlanAndFacts('lost', { topology }).plan.database.method).toBe(method);
});

test.each([
  ['an undocumented lag only until the fence', { newest_ms: 280_000, zeroFor_s: 0 }, 1000 - 60 - 280],
  ['Aurora’s lag until its data point', {}, 2000 - 60 - 280],
])('a late call trusts %s', (_, undocumented, until_s) => {
  const base = approvedOperation();
  const operation = {
    ...base,
    facts: { ...base.facts, verdict: 'impaired' },
    home: { ...base.home, fenceStates: [{ at: timeAt(1000), fence: 'fenced', detail: '' }] },
  } as Operation;
  const lag = known({ lag_ms: 280_000, age_s: 60, ...undocumented });
  expect(getProvenReplicatedUntil(operation, lag, timeAt(2000))).toEqual(known(timeAt(until_s)));
});
