interface FigureSpec {
  readonly description: string;
  readonly max: number;
}

const MAX_MONEY = 1e15;
const MAX_COUNT = 1e12;
const defineFigure = (description: string, max: number): FigureSpec => ({ description, max });

/** Every figure is between 0 and `max`. Shares are from 0 to 1. */
export const COST_FIGURES = {
  annualRevenue: defineFigure('revenue of a year', MAX_MONEY),
  incidentHours: defineFigure('hours without service', 8_760),
  recoveryHours: defineFigure('hours after it in which less is earned than usual', 8_760),
  recoveryPenalty: defineFigure('share of the usual revenue that is missing in those hours', 1),
  tickets: defineFigure('support tickets that the outage causes', MAX_COUNT),
  ticketCost: defineFigure('cost of one ticket', MAX_MONEY),
  churn: defineFigure('share of the customers who leave because of it', 1),
  customers: defineFigure('number of customers', MAX_COUNT),
  lifetimeValue: defineFigure('what a customer brings as long as they stay', MAX_MONEY),
  singleRegionMonthly: defineFigure('infrastructure a month with one region', MAX_MONEY),
  multiRegionMonthly: defineFigure('infrastructure a month with a standby region', MAX_MONEY),
  outagesPerYear: defineFigure('outages of this kind a year', 8_760),
  years: defineFigure('years to look at', 100),
  avoided: defineFigure('share of them that a standby ends within minutes', 1),
} as const satisfies Record<string, FigureSpec>;

export type CostFigureName = keyof typeof COST_FIGURES;
export type CostFigures = { readonly [Name in CostFigureName]?: number | undefined };
export const COST_FIGURE_NAMES = Object.keys(COST_FIGURES) as readonly CostFigureName[];

/** Groups of figures that must be given together. A group that is left out entirely adds no cost. */
const OUTAGE_FIGURE_GROUPS = [
  ['annualRevenue', 'incidentHours'],
  ['recoveryHours', 'recoveryPenalty'],
  ['tickets', 'ticketCost'],
  ['churn', 'customers', 'lifetimeValue'],
] as const satisfies readonly (readonly CostFigureName[])[];
const STANDBY_FIGURES = [
  'singleRegionMonthly',
  'multiRegionMonthly',
  'outagesPerYear',
  'years',
  'avoided',
] as const satisfies readonly CostFigureName[];

export interface FigureProblem {
  readonly name: CostFigureName;
  /** The rest of a sentence that begins with the figure's name. */
  readonly problem: string;
}

/**
 * Returns the figures that are missing, negative or absurd, each with what to write. Empty if the figures are usable.
 */
export function findCostFigureProblems(figures: CostFigures): readonly FigureProblem[] {
  const rangeProblems = COST_FIGURE_NAMES.flatMap((name): FigureProblem[] => {
    const value = figures[name];
    const { description, max } = COST_FIGURES[name];
    if (value === undefined || (Number.isFinite(value) && value >= 0 && value <= max)) return [];
    const maxText = max === 1 ? "1, as a share: 5 % is '0.05'" : String(max);
    return [{ name, problem: `is ${value}: write a number from 0 to ${maxText} (${description})` }];
  });
  const groups: readonly (readonly CostFigureName[])[] = [...OUTAGE_FIGURE_GROUPS, STANDBY_FIGURES];
  const missingProblems = groups.flatMap((group) => {
    const presentNames = group.filter((name) => figures[name] !== undefined);
    // A group may be left out entirely, except the first: revenue and hours are required.
    if (presentNames.length === 0 && group !== OUTAGE_FIGURE_GROUPS[0]) return [];
    return group
      .filter((name) => figures[name] === undefined)
      .map((name) => ({ name, problem: `is missing (${COST_FIGURES[name].description})` }));
  });
  return [...rangeProblems, ...missingProblems];
}
