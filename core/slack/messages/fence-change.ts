import type { LedgerEvent } from '../../events/events.ts';
import type { FenceState } from '../../events/fence.ts';
import type { Operation } from '../../operation/operation.ts';
import { formatActOfPlan } from '../../wording/acts.ts';
import { quoteText } from '../../wording/block-kit.ts';
import { formatFenceWayOut, formatMoveBack, WORKER_WAY_OUT } from './way-out.ts';

type FenceEvent = Extract<LedgerEvent, { type: 'fence-observed' }>;

const FENCE_TEXTS = {
  fenced: 'FENCED',
  closed: 'CLOSED to users. Its last services are stopping',
  draining: 'NOT fenced (draining)',
  unreachable: 'NOT fenced (unreachable)',
  unknown: 'NOT fenced (unknown)',
} as const satisfies Record<FenceState, string>;

const FLAP_WINDOW_MS = 30 * 60_000;

/** Returns the thread's line about a change of the reconciler. It may undo a person's, so the line names the way out. */
export function formatFenceAct(
  { at, data }: Extract<LedgerEvent, { type: 'fence-acting' }>,
  operation: Operation,
): string {
  const { ended, plan } = operation;
  const actText = quoteText(formatActOfPlan(data.act, plan), 300);
  if (data.runsTwice)
    return `*A worker runs in both regions, or away from the application.* Muster stops it: ${actText}. ${WORKER_WAY_OUT}`;

  const isRecord = data.change.resource.kind === 'record';
  const line = `Muster keeps ${isRecord ? `users away from ${plan.from}` : `${plan.from} fenced`}: ${actText}`;
  // Muster refuses both commands while the move runs.
  if (ended === undefined || at < ended.at) return line;
  return `${line}. ${isRecord ? formatMoveBack(operation) : formatFenceWayOut(operation)}`;
}

/** Returns the thread's line about the fence of `region`, or undefined if the fence's state is only flapping. */
export const formatFenceChange = (
  event: FenceEvent,
  region: string,
  events: readonly LedgerEvent[],
): string | undefined =>
  isRepeatedFlap(event, events)
    ? undefined
    : `*${region} is ${event.data.isOpenForUsers ? 'OPEN to users' : FENCE_TEXTS[event.data.fence]}*: ${quoteText(event.data.detail, 400)}`;

/**
 * Returns whether the fence has recently flipped from `fenced` to `unknown` more than once, with no activity seen in
 * the region. API throttling causes such flips every few minutes, so only the first is posted.
 */
function isRepeatedFlap({ seq, at }: FenceEvent, events: readonly LedgerEvent[]): boolean {
  const observations = events.flatMap((event) =>
    event.type === 'fence-observed' && event.seq <= seq && Date.parse(at) - Date.parse(event.at) < FLAP_WINDOW_MS
      ? [event.data]
      : [],
  );
  const inactiveStates = observations
    .slice(observations.findLastIndex((observation) => !hasNoActivity(observation)) + 1)
    .map(({ fence }) => fence);
  return (
    inactiveStates.filter((state, index) => state === 'unknown' && inactiveStates[index - 1] === 'fenced').length > 1
  );
}

const hasNoActivity = ({ fence, atWork }: FenceEvent['data']): boolean =>
  fence === 'fenced' || (fence === 'unknown' && atWork?.length === 0);
