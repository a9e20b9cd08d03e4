import type { Config } from '../base/config/schema.ts';
import { type LedgerEvent, type LedgerRecord, toEvents } from '../events/events.ts';
import { containsStreamHead } from '../ledger/chain.ts';
import { describeChainFault } from '../ledger/stored.ts';
import { findApprovedRound, foldOperation, type Operation } from '../operation/operation.ts';
import { hasQuorum } from './gate.ts';

/** The two ledger streams that prove an approval: `op#` with the request and its rounds, and `vote#` with the votes. */
export interface ApprovalEvidence {
  readonly opRecords: readonly LedgerRecord[];
  readonly voteRecords: readonly LedgerRecord[];
}

/** The types of `op#` events that an approval depends on. The request is included because it can count as a vote. */
const APPROVAL_EVENT_TYPES: readonly LedgerEvent['type'][] = [
  'operation-drafted',
  'operation-requested',
  'region-observed',
  'approval-asked',
  'armed-announced',
  'approval-decided',
];

/**
 * Returns the records whose MACs must be verified to trust an approval: the request and round events, and the accepted
 * votes of the approved round.
 */
export function listApprovalRecords(
  { opRecords, voteRecords: votes }: ApprovalEvidence,
  round: number,
): readonly LedgerRecord[] {
  const requestRecords = opRecords.filter(({ event }) => APPROVAL_EVENT_TYPES.includes(event.type));
  const voteRecords = votes.filter(
    ({ event }) => event.type === 'vote' && event.data.round === round && event.data.accepted,
  );
  return [...requestRecords, ...voteRecords];
}

/** Returns a fault in the two streams that can be detected without the KMS key, or undefined if there is none. */
export function findEvidenceFault({ opRecords, voteRecords }: ApprovalEvidence): string | undefined {
  const chainFault = describeChainFault(opRecords) ?? describeChainFault(voteRecords);
  if (chainFault !== undefined) return chainFault;
  for (const { event } of opRecords) {
    if (event.type !== 'approval-decided' || event.data.votes === undefined) continue;
    if (containsStreamHead(voteRecords, event.data.votes)) continue;
    return `${event.stream}: vote ${event.data.votes.seq}, which was there when round ${event.data.round} was decided, is missing`;
  }
  return undefined;
}

/**
 * Returns whether the verified records in `evidence` are enough by themselves to approve the operation's current plan.
 * Uses the same quorum check that runs before every step.
 */
export function isApprovalProven(config: Config, operation: Operation, evidence: ApprovalEvidence): boolean {
  const proven = foldOperation(operation.id, toEvents(evidence.opRecords), toEvents(evidence.voteRecords), []);
  if (proven === undefined || !hasQuorum(config, proven)) return false;
  return (
    proven.application === operation.application &&
    proven.planHash === operation.planHash &&
    findApprovedRound(proven)?.round === findApprovedRound(operation)?.round
  );
}
