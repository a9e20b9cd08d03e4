import { mayMove } from '../base/mode.ts';
import { PENDING_RECHECK } from '../events/verdict.ts';
import type { ApplicationStatus } from './data.ts';
import { isAwaitingVerdict } from './headline.ts';
import { getOfferedMove, isOutageAlerted, mayRollbackHelp } from './move-facts.ts';

/** Returns whether a recheck has settled a doubt, or changed a fact. Pure. */
export function hasStatusChanged(before: ApplicationStatus, after: ApplicationStatus): boolean {
  const summarize = ({ home, promote, state, traffic, users, verdict }: ApplicationStatus): string =>
    JSON.stringify([
      verdict.answer,
      verdict.reasons.map(({ source }) => source),
      state,
      users.canWrite,
      users.regions,
      home.verdict,
      traffic.led.to,
      promote.ready && promote.method,
    ]);
  return isAwaitingVerdict(before) || summarize(before) !== summarize(after);
}

/**
 * Returns whether the card needs a second message. After an alert, the first one has the button, whose dialog shows the
 * method and the loss. So only what changes the reader's next step counts then. Pure.
 */
export function needsSecondCard(before: ApplicationStatus, after: ApplicationStatus): boolean {
  if (!isOutageAlerted(before)) return hasStatusChanged(before, after);

  // While a move runs, the card speaks of neither the standby's readiness nor another promote.
  const isPromoteOpen = before.isRecheckPending === true;
  const summarize = (status: ApplicationStatus): string =>
    JSON.stringify([
      status.users.canWrite,
      status.traffic.led.to,
      status.twoWriters !== undefined,
      getOfferedMove(status).move,
      mayRollbackHelp(status),
      isPromoteOpen && [status.promote.ready, listStandbyFaultSources(status)],
    ]);
  return summarize(before) !== summarize(after) || (isPromoteOpen && hasWithheldAdvice(after));
}

const listStandbyFaultSources = ({ verdict }: ApplicationStatus): readonly string[] =>
  verdict.reasons.filter((reason) => reason !== PENDING_RECHECK).map(({ source, verdict }) => `${source} ${verdict}`);

/** The first card has no objection to a move, and no loss. Where people move by hand, no dialog makes up for that. */
const hasWithheldAdvice = (status: ApplicationStatus): boolean =>
  status.promote.ready &&
  (status.promote.stay !== null || (status.promote.objections ?? []).length > 0 || !mayMove(status));
