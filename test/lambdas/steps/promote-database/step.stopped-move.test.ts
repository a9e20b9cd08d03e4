import { describe, expect, test, vi } from 'vitest';
import type { CallObstacle } from '../../../../core/data/database-rules.ts';
import { listServicesToFence } from '../../../../core/plan/capacity/capacity-calls.ts';
import { decidePromotion } from '../../../../lambdas/steps/promote-database/step.ts';
import { later, shop, timed } from '../../../core/fixture.ts';
import { ended } from '../fixture.ts';
import { at, before, healthy } from '../promotion.ts';

/** The rules of a kind that cannot fence its old writer: home stops, and the call waits until its writes are copied. */
const findCallObstacle = vi.hoisted(() =>
  vi.fn<(seen: unknown, fencedAt?: string, mayOthersWrite?: boolean) => CallObstacle | undefined>(),
);
vi.mock(import('../../../../core/data/kinds.ts'), async (load) => {
  const kinds = await load();
  return {
    ...kinds,
    getDatabaseRules: (app) => ({ ...kinds.getDatabaseRules(app), plannedFenceScope: 'everything' }),
    needsWritesStopped: (plan) => plan.database.method === 'switchover',
    getMoveRules: (plan) => ({ ...kinds.getMoveRules(plan), findCallObstacle }),
  } satisfies typeof kinds;
});

const decide = (fence: string, obstacle?: CallObstacle) => {
  findCallObstacle.mockReturnValue(obstacle);
  const events = [ended('fence', 110, 'done', { fence }), ended('scale-out', 120)];
  return decidePromotion(before, at(130, events, healthy));
};

test('a planned move stops every service if the database kind requires it', () => {
  expect(listServicesToFence(healthy.plan, shop())).toEqual(shop().services);
});

test('a planned promotion waits until replication has caught up with the stopped home region', () => {
  expect(decide('fenced', { why: 'still copying', isPermanent: false })).toEqual({
    do: 'wait',
    why: 'still copying',
    every_s: 3,
  });
  expect(findCallObstacle).toHaveBeenLastCalledWith(expect.anything(), later(110), false);
  expect(decide('fenced').do).toBe('change');
});

test('a forced move is proposed for approval when the home services are not confirmed stopped', () => {
  const decision = decide('unknown', { why: 'home may still write', isPermanent: true });
  expect(findCallObstacle).toHaveBeenLastCalledWith(expect.anything(), undefined, false);
  expect(decision).toMatchObject({ do: 'ask', plan: { forced: true, maxLoss_s: null } });
});

describe('a pending request to force a planned move', () => {
  const question = { round: 2, planHash: 'h', deadline: later(9_000), why: 'no proof', nonce: 'n' };
  const asked = timed(
    {
      type: 'approval-asked',
      by: 'step:promote-database',
      data: { ...question, plan: { ...healthy.plan, forced: true } },
    },
    125,
  );
  const events = [ended('fence', 110, 'done', { fence: 'fenced' }), ended('scale-out', 120), asked];
  const decideAt = (seconds: number, tasks: 'stopped' | 'unseen' | 'restarted', obstacle?: CallObstacle) => {
    findCallObstacle.mockReturnValue(obstacle);
    return decidePromotion(before, at(seconds, events, healthy), undefined, tasks);
  };
  test('the switchover proceeds and withdraws the request to force it once replication has caught up', () => {
    expect(decideAt(130, 'stopped')).toMatchObject({
      do: 'change',
      closesRound: 2,
      changes: [{ act: { method: 'switchover' } }],
    });
  });
  test('the request to force a move stays open if AWS cancelled the switchover', () => {
    const context = at(130, events, healthy);
    const lastCancellation = {
      step: 'promote-database',
      act: {},
      why: 'gave up',
      at: later(128),
      firstCalledAt: later(122),
    };
    const state = { ...context.state, acts: [], lastCancellation } as unknown as typeof context.state;
    findCallObstacle.mockReturnValue(undefined);
    expect(decidePromotion(before, { ...context, state }, undefined, 'stopped').do).toBe('wait');
  });
  test('the request to force a move stays open while a switchover is unsafe or its approval is stale', () => {
    expect(decideAt(130, 'stopped', { why: 'home may still write', isPermanent: true }).do).toBe('wait');
    expect(decideAt(130, 'unseen').do).toBe('wait');
    expect(decideAt(130, 'restarted').do).toBe('wait');
    expect(decideAt(8_000, 'stopped').do).toBe('wait');
  });
});
