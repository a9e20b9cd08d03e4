import * as v from 'valibot';
import { COST_FIGURES, type CostFigureName, findCostFigureProblems } from './cost-figures.ts';

const figureSchema = (name: CostFigureName) =>
  v.optional(v.number(`write a number (${COST_FIGURES[name].description})`));

/** The figures for the cost of an outage and of the standby. cost-figures.ts checks them. */
export const CostSchema = v.strictObject({
  annualRevenue: figureSchema('annualRevenue'),
  incidentHours: figureSchema('incidentHours'),
  recoveryHours: figureSchema('recoveryHours'),
  recoveryPenalty: figureSchema('recoveryPenalty'),
  tickets: figureSchema('tickets'),
  ticketCost: figureSchema('ticketCost'),
  churn: figureSchema('churn'),
  customers: figureSchema('customers'),
  lifetimeValue: figureSchema('lifetimeValue'),
  singleRegionMonthly: figureSchema('singleRegionMonthly'),
  multiRegionMonthly: figureSchema('multiRegionMonthly'),
  outagesPerYear: figureSchema('outagesPerYear'),
  years: figureSchema('years'),
  avoided: figureSchema('avoided'),
} satisfies Record<CostFigureName, unknown>);

export const checkCostFigures = (cost: v.InferOutput<typeof CostSchema> | undefined) =>
  cost === undefined
    ? []
    : findCostFigureProblems(cost).map(({ name, problem }) => ({
        path: ['cost', name],
        value: cost[name],
        fix: `it ${problem}`,
      }));
