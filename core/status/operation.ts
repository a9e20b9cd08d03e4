import type { Phase } from '../approvals/phase.ts';
import { assertNever } from '../base/refusals.ts';
import { formatCount } from '../base/units.ts';
import { findOpenVetoWindow } from '../operation/armed.ts';
import type { StepState } from '../operation/folds/steps.ts';
import { findPartnerWait, findSeparation } from '../operation/groups/partner-wait.ts';
import type { Operation } from '../operation/operation.ts';
import { findPendingAbort } from '../operation/stall.ts';
import { findStoppedCall } from '../operation/stopped-call.ts';
import { getPauseOutlook } from '../runner/resume.ts';
import { formatStoppedCall } from '../slack/messages/stopped-call.ts';
import { formatSeparation } from '../wording/partners.ts';
import { formatDuration, getElapsed_s, getStepTitle } from '../wording/text.ts';

/** Returns what an operation does or waits for now, in a few words that follow its name. Pure. */
export function formatPhase(operation: Operation, phase: Phase, now: string): string {
  const separation = findSeparation(operation);
  const wait = phase.phase === 'running' ? findPartnerWait(operation) : undefined;
  const text = wait?.says ?? formatOwnPhase(operation, phase, now);
  const stop = (operation.ended ?? operation.abort) ? undefined : findStoppedCall(operation);

  return [text, stop && formatStoppedCall(operation, stop), separation && formatSeparation(separation)]
    .filter(Boolean)
    .join('. ');
}

function formatOwnPhase(operation: Operation, phase: Phase, now: string): string {
  const formatElapsed = (at: string): string => `for ${formatDuration(getElapsed_s(at, now))}`;
  if (phase.phase === 'running' && findPendingAbort(operation)) return 'its abort is pending';

  switch (phase.phase) {
    case 'starting':
      return 'starting';
    case 'asking': {
      const vetoEndsAt = findOpenVetoWindow(operation)?.endsAt;
      return vetoEndsAt === undefined
        ? `waiting for ${formatCount(phase.missingCount, 'approval')}`
        : `Muster moves it by itself at ${vetoEndsAt.slice(11, 19)} UTC, unless an approver declines`;
    }
    case 'decided':
      return phase.willAskAgain ? 'asking for approval again' : phase.outcome;
    case 'aborting':
      return 'being aborted';
    case 'paused': {
      const titles = phase.steps.map(({ step }) => getStepTitle(step, operation)).join('" and "');
      if (phase.isExpected) return `WAITING at "${titles}", as planned`;
      return `PAUSED at "${titles}", ${willResume(operation, phase.steps, now) ? 'until its cause goes away or you decide' : 'a decision is needed'}`;
    }
    case 'running':
      return phase.steps.length === 0
        ? 'running'
        : phase.steps
            .map(({ step, startedAt }) => `"${getStepTitle(step, operation)}" ${formatElapsed(startedAt)}`)
            .join(' and ');
    case 'ended':
      return phase.ended.outcome;
    default:
      return assertNever(phase);
  }
}

const willResume = (operation: Operation, steps: readonly StepState[], now: string): boolean =>
  steps.every((state) => getPauseOutlook(operation, state, Date.parse(now)).objection === undefined);
