import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { NewEvent } from '../../core/engine/ledger.ts';
import { getLastDecisionTime } from '../../core/engine/waiting.ts';
import type { StepContext } from './runner/step.ts';

/** Checks that take longer do not fit into one call of a function. */
const MAX_INLINE_STREAK_S = 45;

/** From the first check of `verify.inARow` to the last, in seconds. */
export const getCheckStreakDuration_s = ({ verify }: Pick<ApplicationConfig, 'verify'>): number =>
  (verify.inARow - 1) * verify.every_s;

/** Each call makes one check then, and the ledger has since when all of them passed. */
export const isStreakSpreadOverInvocations = (app: Pick<ApplicationConfig, 'verify'>): boolean =>
  getCheckStreakDuration_s(app) > MAX_INLINE_STREAK_S;

type StreakContext = Pick<StepContext, 'app' | 'operation' | 'now_ms' | 'state'>;

/** Since when every check has passed, Unix milliseconds. A pause in which none was made ends the row. */
function findPassingSince_ms({ operation, state }: Pick<StreakContext, 'operation' | 'state'>): number | undefined {
  const lastNote = operation.notes.findLast(
    ({ step, at }) => step === 'verify' && at >= getLastDecisionTime(operation, state),
  )?.note;
  return lastNote?.kind === 'checks-pass' ? Date.parse(lastNote.since) : undefined;
}

/** Returns how many checks in a row have passed, including the present one. */
export function countConsecutivePasses(context: StreakContext): number {
  const since_ms = findPassingSince_ms(context) ?? context.now_ms;
  return 1 + Math.floor((context.now_ms - since_ms) / (context.app.verify.every_s * 1000));
}

/** Returns a note only for a change: since when checks pass, or that one failed. */
export function listStreakEvents(problem: string | undefined, context: StreakContext): readonly NewEvent[] {
  const wasPassing = findPassingSince_ms(context) !== undefined;
  if (!isStreakSpreadOverInvocations(context.app) || wasPassing === (problem === undefined)) return [];
  const note =
    problem === undefined
      ? ({ kind: 'checks-pass', since: new Date(context.now_ms).toISOString() } as const)
      : ({ kind: 'check-failed', says: problem } as const);
  return [{ type: 'step-noted', by: 'step:verify', data: { step: 'verify', note } }];
}
