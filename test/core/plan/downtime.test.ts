import { expect, test } from 'vitest';
import { estimateDowntime } from '../../../core/plan/downtime.ts';
import { getShop } from '../fixture.ts';

const estimate = (ready?: object) => {
  const steps = ready && { ready: { title: 'Ready', on: ['promote'], within_minutes: 8, ...ready } };
  return estimateDowntime({ ...getShop(), steps } as ReturnType<typeof getShop>, { kind: 'promote' }, [60, 180]);
};

test('the downtime estimate includes a custom step’s timeout, and is unbounded for a manual step', () => {
  const [low_s, high_s] = estimate().expectedDowntime_s;
  expect(estimate({ function: 'shop-dns' })).toEqual({ expectedDowntime_s: [low_s, high_s + 480] });
  expect(estimate({ ask: 'Is it open?' })).toEqual({ expectedDowntime_s: [low_s, high_s], isDowntimeOpen: true });
  expect(estimate({ ask: 'Is it open?', on: ['failback'] })).toEqual(estimate());
});
