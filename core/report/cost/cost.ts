import type { CostFigureName, CostFigures } from '../../base/config/cost-figures.ts';

/**
 * Calculates the cost of an outage, and whether a standby is worth its price. It is plain arithmetic with people's
 * figures, in any one currency. Every sum is linear in the hours.
 */
/** Money, rounded to hundredths. */
export interface OutageCost {
  readonly direct: number;
  readonly recovery: number;
  readonly support: number;
  readonly churn: number;
  readonly total: number;
}

export interface StandbyBusinessCase {
  readonly avoidedOutages: number;
  readonly avoidedCost: number;
  readonly extraInfrastructure: number;
  /**
   * The net benefit of the standby: the avoided outage cost minus the extra infrastructure cost. Outages do not count
   * as part of the investment.
   */
  readonly net: number;
  readonly recommendation: 'invest' | 'do not invest';
}

const HOURS_PER_YEAR = 8_760;
const round = (value: number, digits = 2): number => Number(value.toFixed(digits));

/** Returns the cost of one outage before rounding. The caller must have validated `figures`. */
function computeUnroundedCost(figures: CostFigures): OutageCost {
  const getFigure = (name: CostFigureName): number => figures[name] ?? 0;
  const revenuePerHour = getFigure('annualRevenue') / HOURS_PER_YEAR;
  const direct = revenuePerHour * getFigure('incidentHours');
  const recovery = revenuePerHour * getFigure('recoveryHours') * getFigure('recoveryPenalty');
  const support = getFigure('tickets') * getFigure('ticketCost');
  const churn = getFigure('churn') * getFigure('customers') * getFigure('lifetimeValue');
  return { direct, recovery, support, churn, total: direct + recovery + support + churn };
}

export function computeOutageCost(figures: CostFigures): OutageCost {
  const { direct, recovery, support, churn, total } = computeUnroundedCost(figures);
  return {
    direct: round(direct),
    recovery: round(recovery),
    support: round(support),
    churn: round(churn),
    total: round(total),
  };
}

/** Returns the total cost of the outage divided by `incidentHours`, or undefined if that figure is zero or missing. */
export function computeCostPerHour(figures: CostFigures): number | undefined {
  const hours = figures.incidentHours ?? 0;
  return hours > 0 ? round(computeUnroundedCost(figures).total / hours) : undefined;
}

/**
 * Weighs the price of a standby against the outages that it avoids. Returns undefined if the standby's figures were not
 * given. The caller must have validated `figures`.
 */
export function computeStandbyBusinessCase(figures: CostFigures): StandbyBusinessCase | undefined {
  if (figures.years === undefined) return undefined;
  const getFigure = (name: CostFigureName): number => figures[name] ?? 0;
  const avoidedOutages = getFigure('outagesPerYear') * getFigure('years') * getFigure('avoided');
  const avoidedCost = avoidedOutages * computeUnroundedCost(figures).total;
  const extraInfrastructure =
    (getFigure('multiRegionMonthly') - getFigure('singleRegionMonthly')) * 12 * getFigure('years');
  const net = round(avoidedCost - extraInfrastructure);
  return {
    avoidedOutages: round(avoidedOutages, 4),
    avoidedCost: round(avoidedCost),
    extraInfrastructure: round(extraInfrastructure),
    net,
    recommendation: net > 0 ? 'invest' : 'do not invest',
  };
}
