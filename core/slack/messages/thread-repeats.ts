import type { EventType, LedgerEvent } from '../../engine/ledger.ts';

/** A line of these types replaces the one before it, so an earlier state that returns is news. */
const STATE_TYPES: readonly EventType[] = [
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
 * Returns whether the thread has the event's line already, and nothing has made it news again. The ledger may have an event
 * twice, because functions run twice, and two events may differ only in what their line leaves out.
 */
export function isRepeatedLine(
  event: LedgerEvent,
  stream: readonly LedgerEvent[],
  formatLine: (event: LedgerEvent) => string | undefined,
): boolean {
  for (const earlier of stream.filter(({ seq }) => seq < event.seq).reverse()) {
    if (makesNewsAgain(earlier, event)) return false;
    const earlierLine = earlier.type === event.type ? formatLine(earlier) : undefined;
    if (earlierLine === undefined) continue;
    if (earlierLine === formatLine(event)) return true;
    if (STATE_TYPES.includes(event.type)) return false;
  }
  return false;
}

/** Returns whether the line of `event` is news after `earlier`, whatever the thread said until then. */
function makesNewsAgain(earlier: LedgerEvent, event: LedgerEvent): boolean {
  const isAnyOf = (...types: readonly EventType[]): boolean =>
    types.includes(earlier.type) && (getStep(earlier) === undefined || getStep(earlier) === getStep(event));
  const isOfAnotherSecond = toUnix_s(earlier) !== toUnix_s(event);
  switch (event.type) {
    case 'step-acting':
      return isAnyOf('step-refused', 'step-cancelled', 'fence-lifted', ...NEW_TRY_TYPES);
    case 'step-noted':
      return isAnyOf(...NEW_TRY_TYPES);
    case 'step-refused':
    case 'step-cancelled':
      return isAnyOf('step-acting', ...NEW_TRY_TYPES);
    case 'step-paused':
      return isOfAnotherSecond || isAnyOf('step-resumed');
    case 'step-resumed':
    case 'database-observed':
    case 'fence-acting':
    case 'fence-observed':
    case 'fence-lifted':
    case 'vote':
      return isOfAnotherSecond;
    // The facts of a new round may have told that home was otherwise.
    case 'home-observed':
      return isAnyOf('fence-lifted', 'approval-asked');
    case 'home-restored':
      return isAnyOf('fence-lifted');
    case 'approval-paged':
      return isAnyOf('approval-page-failed');
    case 'intent-met':
      return isAnyOf('intent-blocked');
    default:
      return false;
  }
}

/** After these, a step tries again what has not worked. */
const NEW_TRY_TYPES: readonly EventType[] = ['step-paused', 'step-resumed', 'approval-decided'];

const getStep = ({ data }: LedgerEvent): string | undefined => ('step' in data ? data.step : undefined);
const toUnix_s = ({ at }: LedgerEvent): number => Math.floor(Date.parse(at) / 1000);
