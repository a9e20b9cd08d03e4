import { describe, expect, test } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import { getCurrentRound } from '../../../core/engine/operation.ts';
import type { Topology } from '../../../core/plan/topology.ts';
import { formatReplanRefusal, planRepeatedRound } from '../../../lambdas/steps/plan-again.ts';
import { database, fold, later, members, opening, planned, shop, topology } from '../../core/fixture.ts';
import { homeOf } from '../../core/homes.ts';
import { naming } from '../../core/naming.ts';
import { moved, movedAtHome, plannedHome, seenForHome } from '../../core/way-home.ts';

/** The first request, about `from`, expired. Returns what round 2 asks about, given `seen`. */
function secondRound(from: ReturnType<typeof planned>, seen: Topology) {
  const operation = fold(opening(from.plan, from.facts));
  const round = getCurrentRound(operation);
  if (round === undefined) throw new Error('no one was asked');
  return { ...planRepeatedRound(operation, round, shop(), seen), first: round };
}
const AFTER = { at: later(930) };

describe('the second approval of a failback', () => {
  const again = (seen: Topology) => {
    const { plan, facts } = plannedHome();
    const operation = fold(opening(plan, facts));
    const [round] = operation.rounds;
    if (round === undefined) throw new Error('no one was asked');
    return { ...planRepeatedRound(operation, round, shop(), seen), first: round };
  };
  test('finds home’s cluster as the target, and reports no change if there is none', () => {
    const same = again(seenForHome(AFTER));
    expect(same.planHash).toBe(same.first.planHash);
  });
  test('says so if home has left the global cluster', () => {
    const [, standby] = members('standby');
    const alone = { members: standby === undefined ? [] : [standby] };
    const gone = again(
      seenForHome({ ...AFTER, database: known(moved(alone)), homeDatabase: known(movedAtHome(alone)) }),
    );
    expect(gone.observationText).toEqual(naming('shop-usw2', 'shop-use1'));
  });
});

describe('the round after an unanswered one', () => {
  test('asks about the same plan and hash if the facts still allow it, and says so', () => {
    const lost = planned('lost');
    // Home is still silent, so there is no new data point.
    const again = secondRound(
      lost,
      topology('lost', { ...AFTER, database: known(database({ lag: unknown('none') })) }),
    );
    expect(again.planHash).toBe(again.first.planHash);
    expect(again.facts).toBe(again.first.facts);
  });

  test('asks about a switchover if home is healthy again', () => {
    const again = secondRound(planned('lost'), topology('healthy', AFTER));
    expect(again.planHash).not.toBe(again.first.planHash);
    expect(again.plan.database.method).toBe('switchover');
    expect(again.facts.verdict).toBe('healthy');
    expect(again.facts.observedAt).toBe(AFTER.at);
  });

  test('asks about a failover if a healthy home has died', () => {
    const again = secondRound(planned('healthy'), topology('lost', AFTER));
    expect(again.plan.database.method).toBe('failover');
  });

  test('asks about a failover if only the database has died', () => {
    const home = (parts: Parameters<typeof homeOf>[0], at: string) => ({ home: homeOf(parts, at) });
    const first = planned('impaired', { topology: home({ frontDoor: 'impaired' }, later(0)) });
    expect(first.plan.database.method).toBe('switchover');
    const dead = topology('impaired', { ...AFTER, ...home({ frontDoor: 'impaired', database: 'lost' }, AFTER.at) });
    const again = secondRound(first, dead);
    expect(again.plan.database.method).toBe('failover');
  });

  test('keeps the method that a person chose, with the new facts', () => {
    const chosen = planned('healthy', { choice: 'failover' });
    const seen = topology('healthy', {
      ...AFTER,
      database: known(database({ lag: known({ lag_ms: 500_000, age_s: 10 }) })),
    });
    const operation = fold(
      opening(chosen.plan, chosen.facts).map((one) =>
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
    const again = planRepeatedRound(operation, round, shop(), seen);
    expect(again.plan.database.method).toBe('failover');
    expect(again.plan.maxLoss_s).toBeGreaterThan(500);
  });

  test('keeps the plan, with the reason, if no new one is possible', () => {
    const there = topology('lost', {
      ...AFTER,
      database: known(database({ members: members('standby') })),
      traffic: known({ answer: 'standby', addresses: [] }),
      accessError: 'AccessDenied',
    });
    const again = secondRound(planned('lost'), there);
    expect(again.planHash).toBe(again.first.planHash);
    expect(again.observationText).toContain('AccessDenied');
    expect(again.facts.refusedInRound).toBe(2);
  });
});

test('a pause that advises a new request says to abort first, because this operation holds the lock', () => {
  const format = (next: string) => formatReplanRefusal({ code: 'patch-first', sentence: 'Refused.', next });
  expect(format('Type `/dr promote shop` again.')).toMatch(/Abort this operation before you request another\.$/);
  expect(format('Type `/dr status shop`.')).not.toContain('Abort');
});
