import { isMoveUnderWay } from '../operation/intent.ts';
import type { Operation } from '../operation/operation.ts';
import { findPartedRegion } from '../plan/placement/old-writer.ts';
import type { Placement } from '../plan/placement/placement.ts';
import { isMove } from '../plan/plan.ts';

/** The writer's region at its last change, and when the watch saw that. */
export interface WriterObservation {
  readonly region: string;
  /** The region of a second database that took writes then. */
  readonly oldRegion?: string;
  readonly at: string;
}

/** Returns whether an operation is changing the databases, so that RDS may show a writer that no step has recorded yet. */
export const isChangingDatabases = (operation: Operation): boolean =>
  isMoveUnderWay(operation) || (operation.ended === undefined && operation.steps.has('recreate-home'));

/** Returns whether the region's database has become a writer since `seen`, and no move of Muster has made it one. Pure. */
export function isWriterMovedByHand(
  newestFirst: readonly Operation[],
  region: string,
  seen: WriterObservation,
): boolean {
  if (region === seen.region || region === seen.oldRegion) return false;
  return !newestFirst.some(({ plan, steps }) => {
    const step = steps.get('promote-database');
    return isMove(plan) && plan.to === region && step?.status === 'done' && (step.endedAt ?? '') > seen.at;
  });
}

function describeEffect(placement: Placement, from: string, to: string): string {
  if (findPartedRegion(placement) === from)
    return `The database in ${from} does not follow it, so the two may have different data. Delete neither.`;
  const { dns } = placement;
  return dns.known && dns.value.includes(from)
    ? `Users are still sent to ${from}, so they can write only while its services reach ${to}.`
    : `The database in ${from} takes no writes.`;
}

export const formatMovedWriter = (name: string, from: string, to: string, placement: Placement): string =>
  [
    `*The database of ${name} in ${to} has become a writer,* and Muster has recorded no such move.`,
    describeEffect(placement, from, to),
    `Find out who changed it. To see whether users are served, and what to do next: \`/dr status ${name}\`.`,
  ].join(' ');
