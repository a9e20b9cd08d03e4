import type { Config } from '../base/config/schema.ts';
import { KIND_TRAITS, type OperationKind } from '../base/kinds.ts';
import { formatNamesById } from '../base/people.ts';
import type { LedgerEvent, OperationOutcome } from '../events/events.ts';
import { listDrillChecks } from '../flows/drill-checks.ts';
import { hasDrillStartedNothing } from '../operation/drill-growth.ts';
import type { Operation } from '../operation/operation.ts';
import { getRunMode, type RunMode } from '../plan/live-drill.ts';
import { getApprovedApp } from '../plan/terms.ts';
import { formatMeasuredDowntime, formatMeasuredLoss } from '../slack/messages/measured.ts';
import { getElapsed_s, getOperationKindTitle } from '../wording/text.ts';
import { evaluateMoveTargets, getCurrentLoss_s, type MoveTargets, toPastRunMetrics } from './criteria.ts';
import { listReportedVotes, type ReportedVote } from './people.ts';
import { listRounds, type RoundDecision } from './rounds.ts';
import { stripMrkdwn } from './strip-mrkdwn.ts';

/**
 * An operation in `/dr history`. Null means that a value does not apply or was not measured. Times are UTC, ISO 8601.
 */
export interface PastOperation {
  readonly id: string;
  readonly application: string;
  readonly kind: OperationKind;
  readonly nature: RunMode;
  readonly title: string;
  readonly requester: string;
  readonly reason: string;
  readonly requestedAt: string;
  /** Every round of approval, oldest first. */
  readonly approvals: readonly RoundDecision[];
  /** The people who gave the first approval. */
  readonly approvedBy: readonly string[];
  /** From the request until enough people had approved for the first time. */
  readonly approval_s: number | null;
  /** Null while the operation is running. */
  readonly outcome: OperationOutcome | null;
  readonly why: string | null;
  /** What the failed checks of a drill found. Views show it in place of `why`, which repeats the outcome. */
  readonly failedChecks?: string;
  /** Set for a drill that passed without starting a new task. */
  readonly hasStartedNothing?: true;
  /** The time from the request to the end of the operation. */
  readonly took_s: number | null;
  /** How long users could not write. `loss_s` is the upper bound of the data loss. */
  readonly recovery_s: number | null;
  readonly loss_s: number | null;
  /**
   * The downtime and loss as the operation's message words them, such as `at most 2 min 53 s`. Absent if nothing was
   * moved.
   */
  readonly says?: { readonly downtime: string; readonly loss: string };
  /** Absent if nothing was moved, or muster.yaml had no `targets` then. */
  readonly targets?: MoveTargets;
  /** Votes that did not count. */
  readonly refused: readonly ReportedVote[];
}

/** The answer of `muster history --json`. */
export interface HistoryData {
  /** The application whose history this is. Null if the list covers all applications. */
  readonly application: string | null;
  /** The names of all applications. Set only if the list covers them all. */
  readonly applications?: readonly string[];
  readonly page: number;
  readonly pages: number;
  /** The number of all operations that were ever requested. */
  readonly total: number;
  /** Newest first. */
  readonly operations: readonly PastOperation[];
  /**
   * The ids of operations in this part of the history that cannot be read, because a newer Muster wrote their events.
   * Absent if there are none.
   */
  readonly unreadable?: readonly string[];
}

/** The number of operations that `/dr history` lists at a time. It keeps the answer readable and the ledger reads few. */
export const HISTORY_PAGE_SIZE = 10;

/** Converts an operation to its history entry. `votes` is the operation's stream of votes. Pure. */
export function toPastOperation(operation: Operation, votes: readonly LedgerEvent[], config: Config): PastOperation {
  const { id, application, plan, ended } = operation;
  const { requester, reason, draftedAt, requestedAt = draftedAt } = operation.request;
  const metrics = toPastRunMetrics(operation, getApprovedApp(operation));
  const targets = evaluateMoveTargets(operation, getApprovedApp(operation));
  const checks = KIND_TRAITS[plan.kind].hasVerdict && ended?.outcome === 'failed' ? listDrillChecks(operation) : [];
  const failedChecks = checks.flatMap(({ name, result, says }) => (result === 'fail' ? `${name}: ${says}` : []));
  const approvals = listRounds(operation, config);
  const firstApproval = approvals.find(({ decision }) => decision === 'approved');

  return {
    id,
    application,
    kind: plan.kind,
    nature: getRunMode(plan),
    title: getOperationKindTitle(plan),
    requester: formatNamesById(config, [requester]),
    reason,
    requestedAt,
    approvals,
    approvedBy: firstApproval?.by ?? [],
    approval_s: firstApproval?.at == null ? null : getElapsed_s(requestedAt, firstApproval.at),
    outcome: ended?.outcome ?? null,
    why: ended?.why ?? null,
    ...(failedChecks.length > 0 && { failedChecks: failedChecks.join('; ') }),
    ...(ended?.outcome === 'succeeded' && hasDrillStartedNothing(operation) && { hasStartedNothing: true }),
    took_s: ended === undefined ? null : getElapsed_s(requestedAt, ended.at),
    recovery_s: metrics?.recovery_s ?? null,
    loss_s: getCurrentLoss_s(metrics),
    ...(metrics === undefined
      ? {}
      : {
          says: {
            downtime: stripMrkdwn(formatMeasuredDowntime(operation)),
            loss: stripMrkdwn(formatMeasuredLoss(operation)),
          },
        }),
    ...(targets && { targets }),
    refused: listReportedVotes(votes, config).filter(({ refusal }) => refusal !== null),
  };
}
