import { expect, test, vi } from 'vitest';
import type { CallObstacle } from '../../../core/data/database-rules.ts';
import { listServicesToFence } from '../../../core/plan/capacity-calls.ts';
import { decidePromotion } from '../../../lambdas/steps/promote-database/step.ts';
import { later, shop } from '../../core/fixture.ts';
import { ended } from '../steps/fixture.ts';
import { at, before, healthy } from '../steps/promotion.ts';

/** The rules of a kind that cannot fence its old writer: home stops, and the call waits until its writes are copied. */
const findCallObstacle = vi.hoisted(() => vi.fn<(seen: unknown, fencedAt?: string) => CallObstacle | undefined>());
vi.mock(import('../../../core/data/kinds.ts'), async (load) => {
  const kinds = await load();
  return {
    ...kinds,
    getDatabaseRules: (app) => ({ ...kinds.getDatabaseRules(app), plannedFenceScope: 'everything' }),
    getMoveRules: (plan) => ({ ...kinds.getMoveRules(plan), findCallObstacle }),
  } satisfies typeof kinds;
});

const decide = (fence: string, obstacle?: CallObstacle) => {
  findCallObstacle.mockReturnValue(obstacle);
  const events = [ended('fence', 110, 'done', { fence }), ended('scale-out', 120)];
  return decidePromotion(before, at(130, events, healthy));
};

test('a planned move stops every service if the kind asks for it', () => {
  expect(listServicesToFence(healthy.plan, shop())).toEqual(shop().services);
});

test('the call waits for the kind, which knows since when home is stopped', () => {
  expect(decide('fenced', { why: 'still copying', isLasting: false })).toEqual({
    do: 'wait',
    why: 'still copying',
    every_s: 3,
  });
  expect(findCallObstacle).toHaveBeenLastCalledWith(expect.anything(), later(110));
  expect(decide('fenced').do).toBe('change');
});

test('people are asked about a forced move if home was not seen to stop', () => {
  const decision = decide('unknown', { why: 'home may still write', isLasting: true });
  expect(findCallObstacle).toHaveBeenLastCalledWith(expect.anything(), undefined);
  expect(decision).toMatchObject({ do: 'ask', plan: { forced: true, maxLoss_s: null } });
});
