import type { EventData, LedgerRecord } from '../../../core/engine/ledger.ts';

/** Returns an operation's newest main Slack message from its `view` ledger stream, or undefined if it has none. */
export function findRootMessage(
  viewRecords: readonly Pick<LedgerRecord, 'event'>[],
): EventData['message-posted'] | undefined {
  const event = viewRecords.findLast(({ event }) => event.type === 'message-posted' && !event.data.isOfGroup)?.event;
  return event?.type === 'message-posted' ? event.data : undefined;
}

/** Returns whether the report's files are in the thread, or were permanently rejected by Slack. */
export const isReportAttached = (viewRecords: readonly LedgerRecord[]): boolean =>
  viewRecords.some(({ event }) => event.type === 'report-attached');

export const isThreadUpdatedSincePost = (viewRecords: readonly LedgerRecord[]): boolean =>
  viewRecords.findLast(
    ({ event }) => event.type === 'message-posted' || (event.type === 'thread-told' && !event.data.isOfGroup),
  )?.event.type === 'thread-told';
