import { describe, expect, test } from 'vitest';
import { known } from '../../../../core/base/observed.ts';
import { ok } from '../../../../core/base/result.ts';
import type { MethodChoice } from '../../../../core/data/database-plan.ts';
import { planPromote } from '../../../../core/plan/assessment/assess-plan.ts';
import { explainRenewal, planRenewal, type RenewedRequest } from '../../../../core/plan/assessment/renewal.ts';
import type { HomePartVerdicts } from '../../../../core/plan/placement/home.ts';
import type { Topology } from '../../../../core/plan/placement/topology.ts';
import type { PlanWithFacts } from '../../../../core/plan/plan.ts';
import {
  buildPlanAndFacts,
  buildTopology,
  getShop,
  HOME,
  listMembers,
  observedDatabase,
  START_TIME,
} from '../../fixture.ts';
import { homeOf } from '../../homes.ts';

/** Users get errors, and only some of home's APIs answer. RDS happens to be one of them. */
const LUCKY_READ = { frontDoor: 'impaired', controlPlane: 'impaired' } as const;
const FORCED = buildPlanAndFacts('impaired');

function renew(
  previous: PlanWithFacts,
  parts: Partial<HomePartVerdicts>,
  change: Partial<RenewedRequest> & { readonly topology?: Partial<Topology> } = {},
): PlanWithFacts {
  const topology = buildTopology('healthy', {
    home: homeOf(parts, START_TIME),
    isReplanning: true,
    ...change.topology,
  });
  const request = { plan: previous.plan, choice: 'proposed', rounds: [previous], isFenced: false, ...change } as const;
  const result = planRenewal(request, (choice: MethodChoice) => planPromote('shop', getShop(), topology, choice));
  return result.ok ? result.value : expect.unreachable(result.failure.sentence);
}

const getMethod = ({ plan }: PlanWithFacts) => plan.database.method;

describe('a forced move', () => {
  test('stays forced after one lucky read of home’s APIs', () => {
    expect(getMethod(renew(buildPlanAndFacts('healthy'), LUCKY_READ))).toBe('switchover');

    const renewed = renew(FORCED, LUCKY_READ);
    expect(renewed.plan).toMatchObject({ forced: true, database: { method: 'failover' } });
    expect(renewed.facts.why).toContain('the move stays forced');
  });

  test.each(['failover', 'detach'] as const)('keeps the %s that a person chose through later rounds', (choice) => {
    const second = renew(buildPlanAndFacts('healthy', { choice }), {}, { choice });
    expect([second, renew(second, {})].map(getMethod)).toEqual([choice, choice]);
  });

  test('stays forced if users are served, but a planned move needs an API that fails', () => {
    const [planned, forced] = [renew(FORCED, { controlPlane: 'impaired' }), renew(FORCED, LUCKY_READ)];
    const objections = [{ code: 'needs-failing-api', says: 'The move needs RDS' }] as const;
    const assessment = { ...(planned.facts.assessment ?? expect.unreachable()), objections };
    const blocked = { ...planned, facts: { ...planned.facts, assessment } };

    const request = { plan: FORCED.plan, choice: 'proposed', rounds: [FORCED], isFenced: false } as const;
    const results = [planned, blocked].map((proposed) =>
      planRenewal(request, (choice) => ok(choice === 'proposed' ? proposed : forced)),
    );
    expect(results).toMatchObject([{ value: { plan: planned.plan } }, { value: { plan: forced.plan } }]);
  });

  test.each([
    ['is healthy', {}],
    ['serves users, and only APIs fail that a switchover does not need', { controlPlane: 'impaired' }],
  ] as const)('becomes a move without loss if home %s', (_, parts) => {
    const renewed = [FORCED, buildPlanAndFacts('lost')].map((previous) => renew(previous, parts));
    expect(renewed.map(getMethod)).toEqual(['switchover', 'switchover']);
  });

  test('becomes a move without loss if all of home works that Muster has not fenced', () => {
    const renewed = [{ frontDoor: 'impaired' } as const, LUCKY_READ].map((parts) =>
      renew(FORCED, parts, { isFenced: true }),
    );
    expect(renewed.map(getMethod)).toEqual(['switchover', 'failover']);
  });

  test('becomes a move without loss once the replication of a recovered home works too', () => {
    const members = listMembers('home').map((member) => ({ ...member, synchronization: 'pending-resync' as const }));
    const second = renew(FORCED, {}, { topology: { database: known(observedDatabase({ members })) } });
    const third = renew(second, {}, { rounds: [FORCED, second] });
    expect([second, third].map(getMethod)).toEqual(['failover', 'switchover']);
  });

  test('adopts a writer that has moved meanwhile', () => {
    const topology = { database: known(observedDatabase({ members: listMembers('standby') })) };
    const renewed = renew(FORCED, LUCKY_READ, { topology });
    expect(getMethod(renewed)).toBe('adopt');
    expect(renewed.facts.why).toContain('already in us-west-2');
  });
});

test('the reason of a renewal speaks of a greater loss only if its plan can lose data', () => {
  const trigger = 'more writes may be lost';
  expect(
    [LUCKY_READ, {}].map((parts) => explainRenewal(FORCED.plan, renew(FORCED, parts), trigger, getShop())),
  ).toEqual([trigger, expect.stringMatching(`^${HOME} (serves users|passes its checks) again$`)]);
});
