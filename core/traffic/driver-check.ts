import { addPlace, type CheckContext, type CheckOutcome, fail, warn } from '../checks/check.ts';
import type { SwitchObservation } from '../drivers/protocol.ts';
import { formatLeadsTo, leadsOnlyTo } from '../drivers/switch-state.ts';
import { failOneRegionTables } from './one-region-tables.ts';
import { toSwitchOutcomes } from './switch-checks.ts';

/** Each strategy with a switch driver has this check. */
export const TRAFFIC_SWITCH_CHECK = {
  id: 'traffic-switch',
  title: 'The switch that routes traffic',
  why: 'A move that cannot see or set it leaves users in the region that was left.',
} as const;

/** Checks that the traffic switch routes only to the intended region. `formatFix` returns how to route users to a side. */
export function evaluateTrafficSwitch(
  { app, isIntendedInStandby }: CheckContext,
  observation: SwitchObservation,
  formatFix: (side: 'home' | 'standby') => string,
  warningHint = '',
  findingFix?: string,
): readonly CheckOutcome[] {
  const outcomes = toSwitchOutcomes('the traffic switch', observation, findingFix);
  const side = isIntendedInStandby === true ? 'standby' : 'home';
  const { leadsTo, problems = [] } = observation;
  // Doctor does not know the intended region, so it accepts a switch that routes to exactly one.
  const isNotChecked = isIntendedInStandby === undefined && leadsTo.length === 1;
  if (leadsOnlyTo(observation, app[side]) || isNotChecked || problems.length > 0) return outcomes;

  const failure = leadsTo.length > 1 ? failOneRegionTables(app, 'the traffic switch', formatFix(side)) : undefined;
  if (failure !== undefined) return [...outcomes, addPlace({ side }, failure)];

  const what = `the traffic switch points to ${formatLeadsTo(observation)}, and users belong in ${app[side]} alone`;
  return [
    ...outcomes,
    addPlace(
      { side },
      (leadsTo.length === 0 ? fail : warn)(`leads-to ${leadsTo.join()}`, what, formatFix(side) + warningHint),
    ),
  ];
}
