import type { LedgerEvent, LockOverride, PersonLock, PlanChoice } from '../../events/events.ts';
import type { GroupRequest } from '../../events/group-request.ts';
import type { ReadinessNotice } from '../../events/readiness.ts';
import type { Verdict } from '../../events/verdict.ts';
import type { Terms } from '../../plan/terms.ts';
import { readDraft } from './drafts.ts';

/** Who asked for the operation, for which plan, and by which rules. */
export interface OperationRequest {
  /** The configuration that applied when the operation was drafted. */
  readonly terms: Terms;
  readonly musterVersion: string;
  /** The standby's readiness when the plan was made. Undefined if the plan does not move there. */
  readonly readiness: ReadinessNotice | undefined;
  /** The application's readiness verdict at planning time. Set only for a drill. */
  readonly verdict?: Verdict;
  readonly choices: readonly PlanChoice[];
  /** How often the dialog was replaced because a later check saw a different state. */
  readonly revision: number;
  readonly requester: string;
  readonly requesterSlack: string;
  /** The secret that a submission of the plan's dialog must show. */
  readonly nonce?: string;
  readonly channel: string;
  readonly draftedAt: string;
  readonly requestedAt: string | undefined;
  readonly reason: string;
  /** Why the request does not count as the requester's approval. Undefined if it counts. */
  readonly notCountedReason: string | undefined;
  /** The id of the paused move that this request ended. */
  readonly endedMove?: string;
  /** The locks that the requester overrode, and why. Undefined if the application was not locked at the request. */
  readonly lockOverride: LockOverride | undefined;
  readonly locksSinceRequest: readonly Omit<PersonLock, 'seq'>[];
  /** The group request that this operation belongs to. Undefined for a single application's request. */
  readonly group?: GroupRequest;
  readonly isWaveReleased?: true;
}

/** Reads the draft from an operation's own stream. Undefined if there is none. */
export function readDraftedRequest(events: readonly LedgerEvent[]) {
  const [firstEvent] = events;
  const draft = readDraft(events);
  if (firstEvent?.type !== 'operation-drafted' || draft === undefined) return undefined;
  const { tool, readiness, requester, requesterSlack, channel, verdict, nonce } = firstEvent.data;
  return {
    ...draft,
    ...{ musterVersion: tool, readiness, requester, requesterSlack, channel },
    ...(verdict && { verdict }),
    ...(nonce && { nonce }),
    draftedAt: firstEvent.at,
    requestedAt: undefined,
    reason: '',
    notCountedReason: undefined,
    lockOverride: undefined,
    locksSinceRequest: [],
  } satisfies OperationRequest;
}

export function foldRequest(event: LedgerEvent, request: OperationRequest): OperationRequest {
  switch (event.type) {
    case 'operation-requested': {
      const { reason, notCounted, override, group, endedMove } = event.data;
      return {
        ...request,
        requestedAt: event.at,
        reason,
        notCountedReason: notCounted,
        lockOverride: override,
        ...(group && { group }),
        ...(endedMove && { endedMove }),
      };
    }
    case 'wave-released':
      return { ...request, isWaveReleased: true };
    case 'application-locked':
      return {
        ...request,
        locksSinceRequest: [...request.locksSinceRequest, { ...event.data, by: event.by, at: event.at }],
      };
    default:
      return request;
  }
}
