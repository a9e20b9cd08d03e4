import { isWriterMove } from '../../data/kinds.ts';
import { listUnverifiedEntrances } from '../../operation/entrances.ts';
import type { Operation } from '../../operation/operation.ts';
import { isWriterBackInOldRegion } from '../../operation/writer-reversal.ts';
import { getMilestones, hasPassed } from '../../steps/diagnosis/milestones.ts';
import { getEarlyTrafficState } from '../../steps/early-traffic/early.ts';
import { formatAct } from '../../wording/acts.ts';
import { quoteText } from '../../wording/block-kit.ts';
import { formatUtcTime } from '../../wording/text.ts';

// Where the steps of an operation last found the writer and the users.

export function formatWriterLocation(operation: Operation): string {
  const { plan, noReturn } = operation;
  if (!isWriterMove(plan)) return 'there is no database';
  const step = operation.steps.get('promote-database');
  if (step?.status === 'done' && step.outcome !== 'failed' && !isWriterBackInOldRegion(operation)) return plan.to;
  // The reconciler saw that AWS abandoned the move, so the writer is still in the source region.
  if (operation.home.fenceLifted?.cause === 'home-writes') return plan.from;
  const { database } = operation;
  if (database !== undefined && database.writer !== null) {
    const movingNote = database.movement === 'settled' ? '' : ', and it is being moved';
    return `${database.writer}, as AWS reported at ${formatUtcTime(database.at)}${movingNote}`;
  }
  if (noReturn?.how === 'seen') return `${plan.to}: it was there before this operation`;
  if (noReturn !== undefined)
    return `*unknown*: ${quoteText(formatAct(noReturn.act), 120)} was called, its completion was not seen`;
  if (plan.database.method === 'adopt')
    return `not confirmed: it was in ${plan.to}, or on its way there, before this operation`;
  const region = plan.database.writerArn?.split(':')[3];
  return region === undefined ? 'AWS named none' : `${region} (Muster did not move it)`;
}

export function formatTrafficLocation(operation: Operation): string {
  const { plan } = operation;
  const step = operation.steps.get('switch-traffic');
  const entrances = listUnverifiedEntrances(operation).join(', ');
  if (hasPassed(getMilestones(operation).usersRouted_ms))
    return entrances ? `${plan.to}, but not confirmed for ${entrances}` : plan.to;
  if (step?.outcome === 'unconfirmed') return `${plan.to}, but not confirmed: ${quoteText(step.detail, 120)}`;
  if ((step?.acts.length ?? 0) > 0) return '*unknown*: the change was requested, its effect was not seen';
  switch (getEarlyTrafficState(operation)) {
    case 'away':
      return `${plan.to}: users were sent there before the writer moved`;
    case 'home-again':
      return `${plan.from}: users were sent away early, and are sent there again`;
    case undefined:
      return `${plan.from} (Muster did not move them)`;
  }
}
