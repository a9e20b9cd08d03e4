import type { LedgerEvent } from '../../engine/ledger.ts';
import { listAvailabilityChanges } from '../../steps/report/detected-outage.ts';
import { type Availability, getSeverity, type WatchEvents } from './availability.ts';

export type AvailabilityChange = WatchEvents['service-changed'];
export type ReceivedAlert = WatchEvents['alert-heard'];
export type WatchUpdate = AvailabilityChange | ReceivedAlert;
export type PostedMessage = WatchEvents['watch-told'];

/** A change that comes so soon after another belongs to the same outage. */
export const SAME_OUTAGE_WINDOW_MS = 900_000;
/** The applications of a lost region fail within two runs of the watch. A later outage may be another one. */
export const GROUP_PAGE_WINDOW_MS = 300_000;
/** If Slack was down, the next runs retry the message for so long. That of an outage, as long as it lasts. */
const POST_RETRY_WINDOW_MS = 600_000;
/** An alarm that comes and goes, or a tool that repeats itself, is a message an hour at most. */
export const ALERT_COOLDOWN_MS = 3_600_000;

/** Users are not served, or not all of them. */
export const areUsersAffected = ({ service, isPartial }: AvailabilityChange): boolean =>
  service === 'not-served' || isPartial === true;

export const isOutageUpdate = (update: WatchUpdate): boolean => 'service' in update && areUsersAffected(update);
export const isRecovery = (update: WatchUpdate): boolean => 'service' in update && update.service === 'served';

/** Failures for some users rank between a failing part and an outage. */
const rankChange = ({ service, isPartial }: AvailabilityChange): number =>
  getSeverity(service) + (service === 'at-risk' && isPartial ? 0.5 : 0);

/** Returns the state that people know, from the newest events of watch#. Pure. */
export function getReportedAvailability(history: readonly LedgerEvent[]): Availability {
  return listAvailabilityChanges(history).at(-1)?.data.service ?? 'served';
}

/** Returns the event that Slack has not taken yet. Undefined if people know everything, or if it is too old. */
export function findUnpostedWatchEvent(
  history: readonly LedgerEvent[],
  now_ms: number,
): AvailabilityChange | ReceivedAlert | undefined {
  const lastEvent = history.at(-1);
  if (lastEvent?.type !== 'service-changed' && lastEvent?.type !== 'alert-heard') return undefined;
  const isOngoingOutage = lastEvent.type === 'service-changed' && areUsersAffected(lastEvent.data);
  return isOngoingOutage || now_ms - Date.parse(lastEvent.at) < POST_RETRY_WINDOW_MS ? lastEvent.data : undefined;
}

/**
 * Returns the state to compare `observed` with. If the message of a move that ended since the watch's last change says
 * the opposite of what is observed now, people believe that message. Pure.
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

/** Returns the worst change since the service last worked, the first one of equals. Pure. */
export function findWorstAvailabilityChange(history: readonly LedgerEvent[]): AvailabilityChange | undefined {
  const changes = listAvailabilityChanges(history).map(({ data }) => data);
  const outageChanges = changes.slice(changes.findLastIndex(({ service }) => service === 'served') + 1);
  const notServedChanges = outageChanges.filter(({ service }) => service === 'not-served');
  return (
    notServedChanges.find(({ isPartial }) => !isPartial) ?? outageChanges.find(areUsersAffected) ?? outageChanges[0]
  );
}

/**
 * Returns whether an alert is news to people. They must know of no outage, and must have heard of none shortly before
 * it was sent. The time of sending counts, so a repeated or copied alert is never news. Pure.
 */
export function shouldAnnounceAlert(sentAt: string, history: readonly LedgerEvent[]): boolean {
  const isPastCooldown = ({ type, at }: LedgerEvent): boolean =>
    Date.parse(sentAt) - Date.parse(at) >= (type === 'alert-heard' ? ALERT_COOLDOWN_MS : SAME_OUTAGE_WINDOW_MS);
  return getReportedAvailability(history) === 'served' && history.every(isPastCooldown);
}

/**
 * Returns where people hear of a change. A state worse than all others in this outage is a new message in the channel,
 * and a page if users are not served. So is a damped outage that lasts, and a partial one that reaches all users.
 * Every other change redraws that message and adds a line to its thread.
 * So a home that flaps quickly causes three messages at most, however long it does. Pure.
 */
export function chooseWatchMessageDestination(
  update: AvailabilityChange | ReceivedAlert,
  earlierEvents: readonly LedgerEvent[],
  now_ms: number,
): 'channel' | PostedMessage {
  if (!('service' in update) || update.isAfterMove === true || update.isLasting === true) return 'channel';
  const outageEvents = earlierEvents.filter(({ at }) => now_ms - Date.parse(at) < SAME_OUTAGE_WINDOW_MS);
  const lastMessage = outageEvents.findLast((event) => event.type === 'watch-told');
  // A move has ended that outage, so this is another one.
  if (lastMessage?.type !== 'watch-told' || listAvailabilityChanges(outageEvents).at(-1)?.data.movedTo !== undefined)
    return 'channel';
  const worstSeverity = Math.max(...listAvailabilityChanges(outageEvents).map(({ data }) => rankChange(data)));
  return rankChange(update) > worstSeverity ? 'channel' : lastMessage.data;
}
