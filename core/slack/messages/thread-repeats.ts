import type { EventType, LedgerEvent } from '../../events/events.ts';

/**
 * Events that report a state. Only the previous line of the type counts as a duplicate, so a return to an earlier state
 * is posted.
 */
const STATE_EVENT_TYPES: readonly EventType[] = [
  'database-observed',
  'fence-observed',
  'home-observed',
  'region-observed',
  'rescue-observed',
  'operation-undone',
  'home-restored',
  'side-scaled-in',
];

/**
 * Returns whether the event's line would duplicate one in the thread. Duplicates arise because a Lambda function may
 * run twice, and because two events may differ only in details that the line omits.
 */
export function isRepeatedLine(
  event: LedgerEvent,
  streamEvents: readonly LedgerEvent[],
  formatLine: (event: LedgerEvent) => string | undefined,
): boolean {
  for (const earlier of streamEvents.filter(({ seq }) => seq < event.seq).reverse()) {
    if (allowsRepeatedLine(earlier, event)) return false;
    const earlierLine = earlier.type === event.type ? formatLine(earlier) : undefined;
    if (earlierLine === undefined) continue;
    if (earlierLine === formatLine(event)) return true;
    if (STATE_EVENT_TYPES.includes(event.type)) return false;
  }
  return false;
}

/** Returns whether the `earlier` event justifies posting the line of `event` again, even if the thread already has it. */
function allowsRepeatedLine(earlier: LedgerEvent, event: LedgerEvent): boolean {
  const isEarlierOneOf = (...types: readonly EventType[]): boolean =>
    types.includes(earlier.type) && (getStepId(earlier) === undefined || getStepId(earlier) === getStepId(event));
  const isInDifferentSecond = toUnix_s(earlier) !== toUnix_s(event);
  switch (event.type) {
    case 'step-acting':
      return isEarlierOneOf('step-refused', 'step-cancelled', 'fence-lifted', ...RETRY_EVENT_TYPES);
    case 'step-noted':
      return isEarlierOneOf(...RETRY_EVENT_TYPES);
    case 'step-refused':
    case 'step-cancelled':
      return isEarlierOneOf('step-acting', ...RETRY_EVENT_TYPES);
    case 'step-paused':
      return isInDifferentSecond || isEarlierOneOf('step-resumed');
    case 'step-resumed':
    case 'database-observed':
    case 'fence-acting':
    case 'fence-observed':
    case 'fence-lifted':
    case 'vote':
      return isInDifferentSecond;
    // A new approval round may have shown a different state of home, so the same observation is worth posting again.
    case 'home-observed':
      return isEarlierOneOf('fence-lifted', 'approval-asked');
    case 'home-restored':
      return isEarlierOneOf('fence-lifted');
    case 'approval-paged':
      return isEarlierOneOf('approval-page-failed');
    case 'intent-met':
      return isEarlierOneOf('intent-blocked');
    default:
      return false;
  }
}

/** The events after which a step retries its failed work. */
const RETRY_EVENT_TYPES: readonly EventType[] = ['step-paused', 'step-resumed', 'approval-decided'];

const getStepId = ({ data }: LedgerEvent): string | undefined => ('step' in data ? data.step : undefined);
const toUnix_s = ({ at }: LedgerEvent): number => Math.floor(Date.parse(at) / 1000);
