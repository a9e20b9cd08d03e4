import type { LedgerEvent } from '../events/events.ts';
import { listAvailabilityChanges } from '../steps/report/detected-outage.ts';
import { type Availability, getSeverity, type WatchEvents } from './availability.ts';

export type AvailabilityChange = WatchEvents['service-changed'];
export type ReceivedAlert = WatchEvents['alert-heard'];
export type WatchUpdate = AvailabilityChange | ReceivedAlert;
export type PostedMessage = WatchEvents['watch-told'];

/** Two changes within this window belong to the same outage. */
export const SAME_OUTAGE_WINDOW_MS = 900_000;
/**
 * One page covers a group's outages for this long. The applications of a lost region fail within two watch runs, so a
 * later outage may be unrelated.
 */
export const GROUP_PAGE_WINDOW_MS = 300_000;
/**
 * How long later runs retry a message that Slack did not accept. An outage alert is retried for as long as the outage
 * lasts.
 */
const POST_RETRY_WINDOW_MS = 600_000;
/** Limits a flapping alarm, or an incident tool that repeats itself, to one message an hour. */
export const ALERT_COOLDOWN_MS = 3_600_000;

/** Returns whether some or all users are not served. */
export const areUsersAffected = ({ service, isPartial }: AvailabilityChange): boolean =>
  service === 'not-served' || isPartial === true;

export const hasOnlyWriteWarning = (change: AvailabilityChange): boolean =>
  change.users?.writeWarning !== undefined && !areUsersAffected(change);

/** Returns whether a change must wake people: users are not served, or test writes have failed for minutes. */
export const isUrgent = (change: AvailabilityChange): boolean => areUsersAffected(change) || change.isLasting === true;

export const isOutageUpdate = (update: WatchUpdate): boolean => 'service' in update && areUsersAffected(update);
export const needsMentions = (update: WatchUpdate): boolean =>
  'service' in update && isUrgent(update) && update.mute === undefined;
export const isRecovery = (update: WatchUpdate): boolean => 'service' in update && update.service === 'served';

/** Returns a change's severity. A failure for some users ranks between a failing component and a full outage. */
const rankChange = ({ service, isPartial }: AvailabilityChange): number =>
  getSeverity(service) + (service === 'at-risk' && isPartial ? 0.5 : 0);

/** Returns the last availability that the watch reported, from the newest events of watch#. Pure. */
export function getReportedAvailability(history: readonly LedgerEvent[]): Availability {
  return listAvailabilityChanges(history).at(-1)?.data.service ?? 'served';
}

/** Returns the newest event if it still has to be posted to Slack. Undefined if it was posted, or is too old to retry. */
export function findUnpostedWatchEvent(
  history: readonly LedgerEvent[],
  now_ms: number,
): AvailabilityChange | ReceivedAlert | undefined {
  const lastEvent = history.at(-1);
  if (lastEvent?.type !== 'service-changed' && lastEvent?.type !== 'alert-heard') return undefined;
  const isOngoingOutage = lastEvent.type === 'service-changed' && isUrgent(lastEvent.data);
  return isOngoingOutage || now_ms - Date.parse(lastEvent.at) < POST_RETRY_WINDOW_MS ? lastEvent.data : undefined;
}

/**
 * Returns the baseline to compare `observed` with: normally the last reported availability. If a move has ended since,
 * and its message contradicts `observed`, that message is the baseline, because people read it last. Pure.
 */
export function getBelievedAvailability(
  history: readonly LedgerEvent[],
  recentMove: { readonly isDown: boolean } | undefined,
  observed: Availability | undefined,
): Availability {
  if (recentMove === undefined || observed === undefined || recentMove.isDown === (observed === 'not-served'))
    return getReportedAvailability(history);
  return recentMove.isDown ? 'not-served' : 'served';
}

/** Returns the worst change since the last recovery. Of equally severe changes, returns the earliest. Pure. */
export function findWorstAvailabilityChange(history: readonly LedgerEvent[]): AvailabilityChange | undefined {
  const changes = listAvailabilityChanges(history).map(({ data }) => data);
  const outageChanges = changes.slice(changes.findLastIndex(({ service }) => service === 'served') + 1);
  const notServedChanges = outageChanges.filter(({ service }) => service === 'not-served');
  return (
    notServedChanges.find(({ isPartial }) => !isPartial) ?? outageChanges.find(areUsersAffected) ?? outageChanges[0]
  );
}

/**
 * Returns whether to post an external alert: only if no problem is open, and none was reported shortly before `sentAt`.
 * The cooldown uses the time of sending, so a retried or replayed alert is never posted again. Pure.
 */
export function shouldAnnounceAlert(sentAt: string, history: readonly LedgerEvent[]): boolean {
  const isPastCooldown = ({ type, at }: LedgerEvent): boolean =>
    Date.parse(sentAt) - Date.parse(at) >= (type === 'alert-heard' ? ALERT_COOLDOWN_MS : SAME_OUTAGE_WINDOW_MS);
  return getReportedAvailability(history) === 'served' && history.every(isPastCooldown);
}

/**
 * Decides whether a change gets a new alert in the channel, or updates the existing alert and its thread.
 * A new alert is posted for the worst state so far in this outage, for a damped outage that persists, and for a partial
 * outage that reaches all users. It also pages if users are not served. A rapidly flapping home therefore causes at
 * most three alerts, however long it flaps. Pure.
 */
export function chooseWatchMessageDestination(
  update: AvailabilityChange | ReceivedAlert,
  earlierEvents: readonly LedgerEvent[],
  now_ms: number,
): 'channel' | PostedMessage {
  if (!('service' in update) || update.isAfterMove === true || update.isLasting === true) return 'channel';
  const outageEvents = earlierEvents.filter(({ at }) => now_ms - Date.parse(at) < SAME_OUTAGE_WINDOW_MS);
  const lastMessage = outageEvents.findLast((event) => event.type === 'watch-told');
  // Post a new alert if there is no recent one, or if a move ended the previous outage.
  if (lastMessage?.type !== 'watch-told' || listAvailabilityChanges(outageEvents).at(-1)?.data.movedTo !== undefined)
    return 'channel';
  // A muted outage has woken no one, so it must not damp the next one.
  const lastOutage = listAvailabilityChanges(outageEvents).findLast(({ data }) => areUsersAffected(data));
  if (needsMentions(update) && lastOutage?.data.mute !== undefined) return 'channel';
  const worstSeverity = Math.max(...listAvailabilityChanges(outageEvents).map(({ data }) => rankChange(data)));
  return rankChange(update) > worstSeverity ? 'channel' : lastMessage.data;
}
