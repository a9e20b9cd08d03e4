import { expect, test } from 'vitest';
import { estimateDowntime } from '../../../core/plan/downtime.ts';
import { buildShape, type ShapeWord } from '../../sim/stories/shape.ts';
import { buildPlanAndFacts, getShop } from '../fixture.ts';

const estimate = (ready?: object) => {
  const steps = ready && { ready: { title: 'Ready', on: ['promote'], within_minutes: 8, ...ready } };
  return estimateDowntime(
    { ...getShop(), steps } as ReturnType<typeof getShop>,
    buildPlanAndFacts('lost').plan,
    [60, 180],
  );
};

test('the downtime estimate includes a custom step’s timeout, and is unbounded for a manual step', () => {
  const [low_s, high_s] = estimate().expectedDowntime_s;
  expect(estimate({ function: 'shop-dns' })).toEqual({ expectedDowntime_s: [low_s, high_s + 480] });
  expect(estimate({ ask: 'Is it open?' })).toEqual({ expectedDowntime_s: [low_s, high_s], isDowntimeOpen: true });
  expect(estimate({ ask: 'Is it open?', on: ['failback'] })).toEqual(estimate());
});

test.each<[readonly ShapeWord[], 'switchover' | 'detach', number]>([
  [['replica', 'lambda'], 'switchover', 420],
  [['replica', 'ecs', 'mapping'], 'switchover', 420],
  [['replica', 'lambda'], 'detach', 0],
  [['replica', 'ecs'], 'switchover', 0],
  [['replica', 'no-compute'], 'switchover', 0],
  [['aurora', 'lambda'], 'switchover', 0],
])('with %j, a %s may wait %i s for frozen connections', (words, method, frozen_s) => {
  const app = buildShape(words).applications['shop'] ?? expect.unreachable();
  const { plan } = buildPlanAndFacts('lost');
  const database = { ...plan.database, kind: app.database.kind, method } as typeof plan.database;

  const [, high_s] = estimateDowntime(app, { ...plan, database }, [0, 0]).expectedDowntime_s;
  expect(high_s - estimateDowntime(app, plan, [0, 0]).expectedDowntime_s[1]).toBe(frozen_s);
});
