import { KIND_TRAITS } from '../../base/kinds.ts';
import { shortenKeepingCause, truncateAtWord } from '../../base/shorten.ts';
import type { Operation } from '../../operation/operation.ts';
import { getCurrentUserObservation } from '../../operation/users.ts';
import { isWriterBackInOldRegion } from '../../operation/writer-reversal.ts';
import { getEarlyTrafficState } from '../../steps/early-traffic/early.ts';
import { quoteForReport, quoteText } from '../../wording/block-kit.ts';
import { formatSlackDateTime, formatUtcTime } from '../../wording/text.ts';
import type { OperationReport } from '../content.ts';
import { stripMrkdwn } from '../strip-mrkdwn.ts';
import { formatAct, formatFailedAdjustment } from './acts.ts';

// Frozen: the hashes of stored reports cover these words (report.ts).

export const NOT_MOVED = 'not moved';

export function buildResult(operation: Operation, ended: OperationEnd): OperationReport['result'] {
  const { outcome, why, at } = ended;
  if (KIND_TRAITS[operation.plan.kind].hasVerdict) {
    const leftovers = listDrillLeftovers(operation);
    const standby = leftovers.length === 0 ? 'as it was found' : `still to be taken back: ${leftovers.join('; ')}`;
    return { outcome, why, at, writer: NOT_MOVED, traffic: NOT_MOVED, fence: 'none was needed', standby };
  }
  const { writer, traffic } = formatLocations(operation);
  return {
    outcome,
    why,
    at,
    writer: stripMrkdwn(writer),
    traffic: stripMrkdwn(traffic),
    fence: stripMrkdwn(formatFenceVerdict(operation, ended)),
    standby: stripMrkdwn(formatStandbyState(ended)),
  };
}

export type OperationEnd = NonNullable<Operation['ended']>;

function listDrillLeftovers({ plan, ended, steps, rollback }: Operation): readonly string[] {
  if (KIND_TRAITS[plan.kind].changeOutcome !== 'rolled-back' || ended === undefined) return [];
  const actTexts = [...steps.values()].flatMap(({ acts }) => acts.map(({ act }) => formatAct(act)));
  return rollback?.left.map(formatFailedAdjustment) ?? actTexts.map((actText) => `not taken back yet: ${actText}`);
}

function formatLocations(operation: Operation): { readonly writer: string; readonly traffic: string } {
  const { database, steps } = operation;
  const { at = '', writer = null, routedTo = [] } = getCurrentUserObservation(operation) ?? {};
  const isObservedAfter = (stepAt = ''): boolean => at > stepAt && (steps.get('verify')?.endedAt ?? '') < at;
  const formatObserved = (place: string): string => `${place}, as observed at ${formatUtcTime(at)}`;
  return {
    writer: writer !== null && isObservedAfter(database?.at) ? formatObserved(writer) : formatWriterLocation(operation),
    traffic:
      routedTo.length > 0 && isObservedAfter(steps.get('switch-traffic')?.endedAt)
        ? formatObserved(routedTo.join(' and '))
        : formatTrafficLocation(operation),
  };
}

function formatWriterLocation(operation: Operation): string {
  const { plan, noReturn } = operation;
  if (plan.database.method === 'none') return 'there is no database';
  const step = operation.steps.get('promote-database');
  if (step?.status === 'done' && step.outcome !== 'failed' && !isWriterBackInOldRegion(operation)) return plan.to;
  // A move that AWS gave up, as the reconciler has seen.
  if (operation.home.fenceLifted?.cause === 'home-writes') return plan.from;
  const { database } = operation;
  if (database !== undefined && database.writer !== null) {
    const movingNote = database.movement === 'settled' ? '' : ', and it is being moved';
    return `${database.writer}, as AWS said at ${formatUtcTime(database.at)}${movingNote}`;
  }
  if (noReturn?.how === 'seen') return `${plan.to}: it was there before this operation`;
  if (noReturn !== undefined)
    return `*unknown*: ${quoteShortened(formatAct(noReturn.act))} was called, its completion was not seen`;
  if (plan.database.method === 'adopt')
    return `not confirmed: it was in ${plan.to}, or on its way there, before this operation`;
  const region = plan.database.writerArn?.split(':')[3];
  return region === undefined ? 'AWS named none' : `${region}: Muster did not move it`;
}

/** Leaves a cut bracket open, because the report's hash covers this text. */
const quoteShortened = (text: string): string =>
  quoteText(shortenKeepingCause(text.replace(/\s+/g, ' ').trim(), 120, truncateAtWord));

function formatTrafficLocation(operation: Operation): string {
  const { plan } = operation;
  const step = operation.steps.get('switch-traffic');
  if (step?.outcome === 'done' || step?.outcome === 'adopted') return plan.to;
  if (step?.outcome === 'unconfirmed') return `${plan.to}, but not confirmed: ${quoteShortened(step.detail)}`;
  if ((step?.acts.length ?? 0) > 0) return '*unknown*: the change was requested, its effect was not seen';
  switch (getEarlyTrafficState(operation)) {
    case 'away':
      return `${plan.to}: users were sent there before the writer moved`;
    case 'home-again':
      return `${plan.from}: users were sent away early, and are sent there again`;
    case undefined:
      return `${plan.from}: Muster did not move them`;
  }
}

function formatFenceVerdict(operation: Operation, ended: OperationEnd): string {
  const { fence, fenceLifted } = operation.home;
  if (fenceLifted !== undefined)
    return `*no longer*, since ${formatSlackDateTime(fenceLifted.at)}: ${quoteForReport(fenceLifted.why)}`;
  if (fence?.fence === 'fenced')
    return `*fenced later*, at ${formatSlackDateTime(fence.at)}: ${quoteForReport(fence.detail)}`;
  if (fence?.fence === 'closed')
    return `*closed to users*, at ${formatSlackDateTime(fence.at)}: ${quoteForReport(fence.detail)}`;
  if (fence !== undefined)
    return `*NOT FENCED* (${fence.fence}), seen at ${formatSlackDateTime(fence.at)}: ${quoteForReport(fence.detail)}`;
  if (ended.report !== undefined && ended.report.fence !== '') return quoteForReport(ended.report.fence);
  const step = operation.steps.get('fence');
  return step?.outcome === undefined ? 'not known' : `${step.outcome}: ${quoteForReport(step.detail) || 'no detail'}`;
}

function formatStandbyState(ended: OperationEnd): string {
  if (ended.report === undefined) return 'not measured';
  const noStandbySince = ended.report.noStandbySince;
  const { standby } = ended.report;
  return noStandbySince === null
    ? `there is one${standby === undefined ? '' : `: ${quoteForReport(standby)}`}`
    : `*NO STANDBY since ${formatSlackDateTime(noStandbySince)}*: if this region fails too, there is nothing to move to`;
}
