import { findWriter } from '../aws/topology.ts';
import { KIND_TRAITS, type OperationKind } from '../base/kinds.ts';
import { isStandalone } from '../data/database-state.ts';
import type { Topology } from './placement/topology.ts';

/** The part of an unfence plan that says what people accept (core/plan/unfence.ts). */
interface AcceptedRisk {
  readonly kind: OperationKind;
  readonly to: string;
  /** 0 if home was the only writer. Null if two regions may write, because that loss cannot be measured. */
  readonly maxLoss_s: number | null;
}

/** Returns whether the plan is an unfence, planned while home was the only writer. Such a plan needs only one approval. */
export const isSafeUnfence = ({ kind, maxLoss_s }: Omit<AcceptedRisk, 'to'>): boolean =>
  KIND_TRAITS[kind].fenceMode === 'ended' && maxLoss_s === 0;

/**
 * Returns whether the plan is an unfence after which two regions may write. Its approvers must type the region to
 * confirm.
 */
export const canLeaveTwoWriters = ({ kind, maxLoss_s }: Omit<AcceptedRisk, 'to'>): boolean =>
  KIND_TRAITS[kind].fenceMode === 'ended' && maxLoss_s === null;

/**
 * Returns why a region other than home may take writes as well. Undefined if home holds the only writer, or if there is
 * no database.
 */
export function findTwoWriterRisk(homeRegion: string, database: Topology['database']): string | undefined {
  if (database === undefined) return undefined;
  if (!database.known) return `the writer cannot be seen (${database.why})`;
  const { members, status } = database.value;
  const writerRegion = findWriter(database.value)?.region;
  if (writerRegion != null && writerRegion !== homeRegion) return `the writer is in ${writerRegion}`;
  if (
    isStandalone(database.value) ||
    (writerRegion === homeRegion && members.every(({ region }) => region === homeRegion))
  ) {
    return `the standby has a database of its own, which does not follow ${homeRegion}`;
  }
  if (writerRegion == null) return 'RDS names no writer';
  return status === 'available' ? undefined : `the database is ${status}`;
}

/** Returns why a plan that one person approved now needs more approvals, or undefined if it does not. */
export function findReasonForMoreApprovals(plan: AcceptedRisk, database: Topology['database']): string | undefined {
  const risk = isSafeUnfence(plan) ? findTwoWriterRisk(plan.to, database) : undefined;
  return risk === undefined ? undefined : `${plan.to} is not seen to be the only writer any more: ${risk}`;
}
