import type { Capacity } from '../aws/capacity.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import { isOnlyServerless } from '../plan/capacity/capacity-calls.ts';
import { lacksServices } from '../plan/capacity/without-services.ts';
import { getApprovedApp } from '../plan/terms.ts';
import type { RecordedAct } from './folds/recorded-acts.ts';
import type { Operation } from './operation.ts';

export const NOTHING_STARTED_TEXT = 'No new task was started, so this drill does not show that the standby can grow.';
/** Follows "passed" in a view that has one line for a drill. */
export const NOTHING_STARTED_CLAUSE = ', but started no new task';

const isCountRaised = ({ act, change }: RecordedAct): boolean =>
  act.kind === 'set-capacity' && act.capacity.desired > ((change?.before as Capacity | undefined)?.desired ?? 0);

/**
 * Returns whether the operation is a drill that had services to scale, and raised no count. If a drill did raise one, its checks
 * say whether the new tasks became healthy.
 */
export const hasDrillStartedNothing = ({ plan, request, steps }: Operation): boolean =>
  KIND_TRAITS[plan.kind].hasVerdict &&
  !lacksServices(getApprovedApp({ request })) &&
  !isOnlyServerless(getApprovedApp({ request })) &&
  !steps.get('scale-test')?.acts.some(isCountRaised);
