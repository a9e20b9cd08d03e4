import type { MoveMethod } from '../../../core/aws/acts.ts';
import type { DatabaseMethod, DatabasePlan } from '../../../core/data/database-plan.ts';
import { getMoveRules } from '../../../core/data/kinds.ts';
import type { RecordedAct } from '../../../core/engine/recorded-acts.ts';
import { EFFECT_VISIBLE_S } from '../../../core/engine/waiting.ts';
import type { StepContext } from '../../engine/runner/step.ts';
import { secondsSince } from './stuck.ts';

type StepStateContext = Pick<StepContext, 'state'>;

export const getCallMethod = (recordedCall: RecordedAct | undefined): MoveMethod | undefined =>
  recordedCall?.act.kind === 'move-writer' ? recordedCall.act.method : undefined;

/** The newest call of a method that was not refused for good. */
export const findNewestCall = ({ state }: StepStateContext, method: DatabaseMethod): RecordedAct | undefined =>
  state?.acts.findLast((call) => getCallMethod(call) === method);

export const hasCalledSwitchover = (context: StepStateContext): boolean =>
  findNewestCall(context, 'switchover') !== undefined;

/**
 * Returns whether the effect of a call may still appear. An accepted call has long to show it (cancelled.ts decides
 * when to stop waiting). A refused call has no effect.
 */
export function mayCallStillTakeEffect(recordedCall: RecordedAct, context: Pick<StepContext, 'now_ms'>): boolean {
  if (recordedCall.acceptedAt !== undefined) return true;
  return recordedCall.refusedAt === undefined && secondsSince(recordedCall.at, context) < EFFECT_VISIBLE_S;
}

/** Returns the call that moved the writer. Calls that AWS accepted come before those without an answer. */
export function findMovingCall(
  writerKind: 'global-writer' | 'standalone',
  plan: DatabasePlan,
  { state }: StepStateContext,
): RecordedAct | undefined {
  const matchesWriterKind = (method: MoveMethod | undefined): boolean =>
    method !== undefined &&
    (getMoveRules({ database: { ...plan, method } }).oldDatabaseAfterMove === 'stale') ===
      (writerKind === 'standalone');
  const calls = state?.acts.filter((call) => matchesWriterKind(getCallMethod(call))) ?? [];
  return calls.findLast(({ acceptedAt }) => acceptedAt !== undefined) ?? calls.at(-1);
}
