import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  COST_FIGURE_NAMES,
  COST_FIGURES,
  type CostFigures,
  findCostFigureProblems,
} from '../../../../core/base/config/cost-figures.ts';
import {
  computeCostPerHour,
  computeOutageCost,
  computeStandbyBusinessCase,
} from '../../../../core/report/cost/cost.ts';

const OUTAGE: CostFigures = {
  annualRevenue: 10_000_000,
  incidentHours: 4,
  recoveryHours: 8,
  recoveryPenalty: 0.4,
  tickets: 1_200,
  ticketCost: 15,
  churn: 0.05,
  customers: 10_000,
  lifetimeValue: 500,
};
const YEARS: CostFigures = {
  ...OUTAGE,
  singleRegionMonthly: 12_000,
  multiRegionMonthly: 19_800,
  outagesPerYear: 1.5,
  years: 3,
  avoided: 0.95,
};

test('the cost of a known outage matches a manual calculation', () => {
  expect(computeOutageCost(OUTAGE)).toEqual({
    direct: 4_566.21,
    recovery: 3_652.97,
    support: 18_000,
    churn: 250_000,
    total: 276_219.18,
  });
  expect(computeCostPerHour(OUTAGE)).toBe(69_054.79);
  expect(computeStandbyBusinessCase(OUTAGE)).toBeUndefined();
});

test('a standby’s value is the cost that it avoids, not the total cost of outages', () => {
  expect(computeStandbyBusinessCase(YEARS)).toEqual({
    avoidedOutages: 4.275,
    avoidedCost: 1_180_836.99,
    extraInfrastructure: 280_800,
    net: 900_036.99,
    recommendation: 'invest',
  });
  expect(computeStandbyBusinessCase({ ...YEARS, outagesPerYear: 0.1 })).toMatchObject({
    recommendation: 'do not invest',
  });
});

describe('findCostFigureProblems', () => {
  test.each<[string, CostFigures, readonly string[]]>([
    ['nothing at all', {}, ['annualRevenue', 'incidentHours']],
    ['hours without revenue', { incidentHours: 4 }, ['annualRevenue']],
    ['tickets without their cost', { annualRevenue: 1, incidentHours: 1, tickets: 3 }, ['ticketCost']],
    ['a year without its outages', { ...YEARS, outagesPerYear: undefined }, ['outagesPerYear']],
    ['a negative revenue', { ...OUTAGE, annualRevenue: -1 }, ['annualRevenue']],
    ['5 % written as 5', { ...OUTAGE, churn: 5 }, ['churn']],
    ['an outage longer than a year', { ...OUTAGE, incidentHours: 9_000 }, ['incidentHours']],
    ['NaN', { ...OUTAGE, customers: Number.NaN }, ['customers']],
    ['Infinity', { ...OUTAGE, ticketCost: Number.POSITIVE_INFINITY }, ['ticketCost']],
  ])('names the invalid cost inputs, given %s', (_, figures, names) => {
    expect(findCostFigureProblems(figures).map(({ name }) => name)).toEqual(names);
  });
});

test('for any valid figures, the parts sum to the total and every result is finite', () => {
  const any = fc.record(
    Object.fromEntries(
      COST_FIGURE_NAMES.map((name) => [name, fc.double({ min: 0, max: COST_FIGURES[name].max, noNaN: true })]),
    ),
  );
  fc.assert(
    fc.property(any, (figures: CostFigures) => {
      expect(findCostFigureProblems(figures)).toEqual([]);
      const { direct, recovery, support, churn, total } = computeOutageCost(figures);
      const sum = direct + recovery + support + churn;
      expect(Math.abs(total - sum)).toBeLessThanOrEqual(0.03 + total * 1e-9);
      const worth = computeStandbyBusinessCase(figures);
      expect(Object.values(worth ?? {}).every((value) => typeof value === 'string' || Number.isFinite(value))).toBe(
        true,
      );
      expect(worth?.recommendation === 'invest').toBe((worth?.net ?? 0) > 0);
    }),
  );
});
