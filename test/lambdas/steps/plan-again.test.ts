import { describe, expect, test } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import { getCurrentRound } from '../../../core/operation/operation.ts';
import type { Topology } from '../../../core/plan/placement/topology.ts';
import { formatReplanRefusal, planRepeatedRound } from '../../../lambdas/steps/plan-again.ts';
import { preflight } from '../../../lambdas/steps/preflight/step.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTopology,
  eventAt,
  foldEvents,
  getShop,
  listMembers,
  listRequestEvents,
  NONCE,
  observedDatabase,
  timeAt,
} from '../../core/fixture.ts';
import { homeOf } from '../../core/homes.ts';
import { textContaining } from '../../core/text-containing.ts';
import { buildFailbackPlanAndFacts, buildFailbackTopology, moved, movedAtHome } from '../../core/way-home.ts';
import { buildObserveContext } from './observe-context.ts';

/** The first request, about `from`, expired. Returns what round 2 asks about, given `seen`. */
function secondRound(from: ReturnType<typeof buildPlanAndFacts>, seen: Topology) {
  const operation = foldEvents(listRequestEvents(from.plan, from.facts));
  const round = getCurrentRound(operation);
  if (round === undefined) throw new Error('no one was asked');
  return { ...planRepeatedRound(operation, round, getShop(), seen), first: round };
}
const AFTER = { at: timeAt(930) };

describe('the second approval of a failback', () => {
  const again = (seen: Topology) => {
    const { plan, facts } = buildFailbackPlanAndFacts();
    const operation = foldEvents(listRequestEvents(plan, facts));
    const [round] = operation.rounds;
    if (round === undefined) throw new Error('no one was asked');
    return { ...planRepeatedRound(operation, round, getShop(), seen), first: round };
  };
  test('a repeated failback request keeps its plan when nothing has changed', () => {
    const same = again(buildFailbackTopology(AFTER));
    expect(same.planHash).toBe(same.first.planHash);
  });
  test('a repeated failback request reports that home has left the global cluster', () => {
    const [, standby] = listMembers('standby');
    const alone = { members: standby === undefined ? [] : [standby] };
    const gone = again(
      buildFailbackTopology({ ...AFTER, database: known(moved(alone)), homeDatabase: known(movedAtHome(alone)) }),
    );
    expect(gone.observationText).toEqual(textContaining('shop-usw2', 'shop-use1'));
  });
});

describe('a repeated approval request', () => {
  test('a repeated request keeps its plan while home is still lost', () => {
    const lost = buildPlanAndFacts('lost');
    // Home is still silent, so there is no new data point.
    const again = secondRound(
      lost,
      buildTopology('lost', { ...AFTER, database: known(observedDatabase({ lag: unknown('none') })) }),
    );
    expect(again.planHash).toBe(again.first.planHash);
    expect(again.facts).toBe(again.first.facts);
  });

  test('a repeated request proposes a switchover when home has recovered', () => {
    const again = secondRound(buildPlanAndFacts('lost'), buildTopology('healthy', AFTER));
    expect(again.planHash).not.toBe(again.first.planHash);
    expect(again.plan.database.method).toBe('switchover');
    expect(again.facts.verdict).toBe('healthy');
    expect(again.facts.observedAt).toBe(AFTER.at);
  });

  test('a repeated request keeps the failover while home’s APIs come and go', () => {
    const home = homeOf({ frontDoor: 'impaired', controlPlane: 'impaired' }, AFTER.at);
    const again = secondRound(buildPlanAndFacts('lost'), buildTopology('impaired', { ...AFTER, home }));
    expect(again.plan.database.method).toBe('failover');
  });

  test('a repeated request gives home’s recovery as the reason for its switchover, and not a greater loss', () => {
    const database = known(observedDatabase({ lag: known({ lag_ms: 500_000, age_s: 10 }) }));
    const again = secondRound(buildPlanAndFacts('impaired'), buildTopology('healthy', { ...AFTER, database }));
    expect(again.observationText).toMatch(/^observed again: us-east-1 [\w ]+ again; this is another plan/);
  });

  test('a repeated request proposes a failover when home has since been lost', () => {
    const again = secondRound(buildPlanAndFacts('healthy'), buildTopology('lost', AFTER));
    expect(again.plan.database.method).toBe('failover');
  });

  test('a repeated request proposes a failover when only home’s database is lost', () => {
    const home = (parts: Parameters<typeof homeOf>[0], at: string) => ({ home: homeOf(parts, at) });
    const first = buildPlanAndFacts('impaired', { topology: home({ frontDoor: 'impaired' }, timeAt(0)) });
    expect(first.plan.database.method).toBe('switchover');
    const dead = buildTopology('impaired', {
      ...AFTER,
      ...home({ frontDoor: 'impaired', database: 'lost' }, AFTER.at),
    });
    const again = secondRound(first, dead);
    expect(again.plan.database.method).toBe('failover');
  });

  test('a repeated request keeps the manually chosen method and updates the data loss', () => {
    const chosen = buildPlanAndFacts('healthy', { choice: 'failover' });
    const seen = buildTopology('healthy', {
      ...AFTER,
      database: known(observedDatabase({ lag: known({ lag_ms: 500_000, age_s: 10 }) })),
    });
    const operation = foldEvents(
      listRequestEvents(chosen.plan, chosen.facts).map((one) =>
        one.event.type === 'operation-drafted'
          ? {
              ...one,
              event: {
                ...one.event,
                data: {
                  ...one.event.data,
                  choices: one.event.data.choices.map((c) => ({ ...c, choice: 'failover' as const })),
                },
              },
            }
          : one,
      ),
    );
    const round = getCurrentRound(operation);
    if (round === undefined) throw new Error('no one was asked');
    const again = planRepeatedRound(operation, round, getShop(), seen);
    expect(again.plan.database.method).toBe('failover');
    expect(again.plan.maxLoss_s).toBeGreaterThan(500);
  });

  test('a repeated request keeps its plan and explains why when replanning fails', () => {
    const there = buildTopology('lost', {
      ...AFTER,
      database: known(observedDatabase({ members: listMembers('standby') })),
      traffic: known({ answer: 'standby', addresses: [] }),
      accessError: 'AccessDenied',
    });
    const again = secondRound(buildPlanAndFacts('lost'), there);
    expect(again.planHash).toBe(again.first.planHash);
    expect(again.observationText).toContain('AccessDenied');
    expect(again.facts.refusedInRound).toBe(2);
  });
});

test('a planned move becomes a forced one only through a new approval', () => {
  const planned = buildPlanAndFacts('healthy');
  const { context } = buildObserveContext('preflight', 70, { from: planned });
  const decision = preflight.decide({ why: 'home is lost', topology: buildTopology('lost', AFTER) }, context);
  if (decision.do !== 'ask') return expect.unreachable(decision.do);

  const { facts, plan, why } = decision;
  const data = { round: 2, planHash: 'forced', deadline: timeAt(999), nonce: NONCE, why, plan, facts };
  const asked = approvedOperation([eventAt({ type: 'approval-asked', by: 'step:preflight', data }, 70)], planned);
  expect([plan.forced, asked.plan.forced]).toEqual([true, false]);

  // The expired request for a failover is repeated, although the approved plan is a switchover.
  const home = homeOf({ frontDoor: 'impaired', controlPlane: 'impaired' }, AFTER.at);
  const round = getCurrentRound(asked) ?? expect.unreachable();
  expect(planRepeatedRound(asked, round, getShop(), buildTopology('impaired', { ...AFTER, home })).plan.forced).toBe(
    true,
  );
});

test('advice to make a new request says to abort the current operation first', () => {
  const format = (next: string) =>
    formatReplanRefusal(
      { code: 'patch-first', sentence: 'Refused.', next },
      { plan: buildPlanAndFacts('lost').plan, noReturn: undefined },
    );
  expect(format('Type `/dr promote shop` again.')).toMatch(/Abort this operation before you request another\.$/);
  expect(format('Type `/dr status shop`.')).not.toContain('Abort');
});

test('past the point of no return, a failed replan begins with the opposite move and advises no abort', () => {
  const move = { plan: buildPlanAndFacts('lost').plan, noReturn: {} } as Parameters<typeof formatReplanRefusal>[1];
  const format = (next: string) => formatReplanRefusal({ code: 'patch-first', sentence: 'Refused.', next }, move);
  expect(format('Type `/dr failback shop`.')).toMatch(/^[^.]*`\/dr failback shop`(?!.*Abort)/);
  expect(format('Type `/dr promote shop` again.')).not.toMatch(/Abort|failback/);
});
