import { describe, expect, test, vi } from 'vitest';
import type { CallObstacle } from '../../../../core/data/database-rules.ts';
import { listServicesToFence } from '../../../../core/plan/capacity/capacity-calls.ts';
import { decidePromotion } from '../../../../lambdas/steps/promote-database/step.ts';
import { eventAt, getShop, timeAt } from '../../../core/fixture.ts';
import { stepDone } from '../fixture.ts';
import { at, PLANNED_PROMOTE, WRITER_AT_HOME } from '../promotion.ts';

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
  const events = [stepDone('fence', 110, 'done', { fence }), stepDone('scale-out', 120)];
  return decidePromotion(WRITER_AT_HOME, at(130, events, PLANNED_PROMOTE));
};

test('a planned move stops every service if the database kind requires it', () => {
  expect(listServicesToFence(PLANNED_PROMOTE.plan, getShop())).toEqual(getShop().services);
});

test('a planned promotion waits until replication has caught up with the stopped home region', () => {
  expect(decide('fenced', { why: 'still copying', isPermanent: false })).toEqual({
    do: 'wait',
    why: 'still copying',
    every_s: 3,
  });
  expect(findCallObstacle).toHaveBeenLastCalledWith(expect.anything(), timeAt(110), false);
  expect(decide('fenced').do).toBe('change');
});

test('a forced move is proposed for approval when the home services are not confirmed stopped', () => {
  const decision = decide('unknown', { why: 'home may still write', isPermanent: true });
  expect(findCallObstacle).toHaveBeenLastCalledWith(expect.anything(), undefined, false);
  expect(decision).toMatchObject({ do: 'ask', plan: { forced: true, maxLoss_s: null } });
});

describe('a pending request to force a planned move', () => {
  const question = { round: 2, planHash: 'h', deadline: timeAt(9_000), why: 'no proof', nonce: 'n' };
  const asked = eventAt(
    {
      type: 'approval-asked',
      by: 'step:promote-database',
      data: { ...question, plan: { ...PLANNED_PROMOTE.plan, forced: true } },
    },
    125,
  );
  const events = [stepDone('fence', 110, 'done', { fence: 'fenced' }), stepDone('scale-out', 120), asked];
  const decideAt = (seconds: number, tasks: 'stopped' | 'unseen' | 'restarted', obstacle?: CallObstacle) => {
    findCallObstacle.mockReturnValue(obstacle);
    return decidePromotion(WRITER_AT_HOME, at(seconds, events, PLANNED_PROMOTE), undefined, tasks);
  };
  test('the switchover proceeds and withdraws the request to force it once replication has caught up', () => {
    expect(decideAt(130, 'stopped')).toMatchObject({
      do: 'change',
      closesRound: 2,
      changes: [{ act: { method: 'switchover' } }],
    });
  });
  test('the request to force a move stays open if AWS cancelled the switchover', () => {
    const context = at(130, events, PLANNED_PROMOTE);
    const lastCancellation = {
      step: 'promote-database',
      act: {},
      why: 'gave up',
      at: timeAt(128),
      firstCalledAt: timeAt(122),
    };
    const state = { ...context.state, acts: [], lastCancellation } as unknown as typeof context.state;
    findCallObstacle.mockReturnValue(undefined);
    expect(decidePromotion(WRITER_AT_HOME, { ...context, state }, undefined, 'stopped').do).toBe('wait');
  });
  test('the request to force a move stays open while a switchover is unsafe or its approval is stale', () => {
    expect(decideAt(130, 'stopped', { why: 'home may still write', isPermanent: true }).do).toBe('wait');
    expect(decideAt(130, 'unseen').do).toBe('wait');
    expect(decideAt(130, 'restarted').do).toBe('wait');
    expect(decideAt(8_000, 'stopped').do).toBe('wait');
  });
});
