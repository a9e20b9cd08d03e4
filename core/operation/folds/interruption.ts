import { KIND_TRAITS } from '../../base/kinds.ts';
import type { StepId } from '../../base/step-rules.ts';
import type { LedgerEvent } from '../../events/events.ts';
import type { Plan } from '../../plan/plan.ts';
import type { StepState } from './steps.ts';

declare module '../../events/events.ts' {
  interface EventData {
    /**
     * A heartbeat, written when the stream is otherwise idle. A gap in the stream therefore means that Muster did not
     * run. While a pause waits for its resumption, `observedAt` confirms the recorded state of home and users.
     */
    'reconciler-ran': { readonly observedAt?: string };
    /** The reconciler's check after a gap in the stream. `sign` is evidence that the application is back home, or null. */
    'interruption-checked': { readonly observedAt: string; readonly sign: string | null };
  }
}

/** A time in which Muster did not run. Its region may have been lost, and people may have brought the application home. */
export interface Interruption {
  readonly length_s: number;
  /** The time of the first event after the interruption. Absent if there is none yet. */
  readonly endedAt?: string;
  /** Evidence that the application may be back home. Absent unless the reconciler has found some. */
  readonly backHomeEvidence?: string;
}

export interface OperationActivity {
  readonly lastEventAt: string;
  /**
   * The open interruption. It is cleared when the reconciler rules out that the application is home, or when people
   * choose Retry.
   */
  readonly interruption?: Interruption | undefined;
  /** When the last interruption was resolved. Earlier time does not count towards a step's time limits. */
  readonly settledAt?: string | undefined;
}

interface ActivityFoldState {
  readonly activity?: OperationActivity;
  readonly inFlight: number;
  readonly plan: Plan;
  readonly steps: ReadonlyMap<StepId, StepState>;
}

/** How late a heartbeat may be. The reconciler starts at any second of each minute, and runs for some seconds. */
const RECONCILER_GRACE_S = 130;

/**
 * Returns how long a stream may be idle before the reconciler writes a heartbeat. The interval grows with the running
 * operations, because each event updates a Slack message and all share one rate limit.
 */
export const getHeartbeatInterval_s = ({ inFlight }: Pick<ActivityFoldState, 'inFlight'>): number =>
  Math.max(45, 5 * inFlight);

const getSecondsBetween = (from: string, to: string): number => (Date.parse(to) - Date.parse(from)) / 1000;

/**
 * Returns whether an interruption must be checked, which applies only to a move to the standby after `preflight`. A
 * failback does not conflict with people forcing the application home, and an unfinished `preflight` observes
 * everything anyway.
 */
export const needsInterruptionCheck = ({ plan, steps }: Pick<ActivityFoldState, 'plan' | 'steps'>): boolean =>
  KIND_TRAITS[plan.kind].movesTo === 'standby' && steps.get('preflight')?.status === 'done';

/** Returns the unresolved interruption (a period in which Muster did not run), or undefined if there is none. Pure. */
export function findUnsettledInterruption(state: ActivityFoldState, now: string): Interruption | undefined {
  const { activity } = state;
  if (activity === undefined || !needsInterruptionCheck(state)) return undefined;
  const length_s = getSecondsBetween(activity.lastEventAt, now);
  return (
    activity.interruption ?? (length_s > getHeartbeatInterval_s(state) + RECONCILER_GRACE_S ? { length_s } : undefined)
  );
}

/**
 * Updates the activity with one event. `state` is the operation before the event. Once there is evidence that the
 * application is home, only Retry on the resulting pause resolves the interruption.
 */
export function foldActivity(event: LedgerEvent, state: ActivityFoldState): OperationActivity {
  const { at } = event;
  const unsettled = findUnsettledInterruption(state, at);
  const activity = { ...state.activity, lastEventAt: at };
  if (unsettled === undefined) return activity;
  const settledActivity = { lastEventAt: at, settledAt: at };
  if (event.type === 'step-resumed' && state.steps.get(event.data.step)?.pause?.cause === 'interrupted')
    return settledActivity;
  const interruption = { endedAt: at, ...unsettled };
  // Ignore an outdated check. A function that froze during the outage may record an observation from before it.
  const isFreshCheck =
    event.type === 'interruption-checked' && getSecondsBetween(event.data.observedAt, at) < RECONCILER_GRACE_S;
  if (!isFreshCheck || unsettled.backHomeEvidence !== undefined) return { ...activity, interruption };
  const { sign } = event.data;
  return sign === null ? settledActivity : { ...activity, interruption: { ...interruption, backHomeEvidence: sign } };
}
