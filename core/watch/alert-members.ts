import type { ApplicationConfig } from '../base/config/schema.ts';
import type { LedgerEvent } from '../events/events.ts';
import type { Operation } from '../operation/operation.ts';
import { isMoveFromHome } from '../plan/plan.ts';
import type { MoveProgress } from './move-progress.ts';
import {
  ALERT_COOLDOWN_MS,
  type AvailabilityChange,
  findWorstAvailabilityChange,
  isOutageUpdate,
  isRecovery,
  isUrgent,
  type PostedMessage,
  SAME_OUTAGE_WINDOW_MS,
  type WatchUpdate,
} from './notifications.ts';

export type AlertRef = Pick<PostedMessage, 'channel' | 'ts'>;

export interface WatchedApplication {
  readonly name: string;
  readonly app: ApplicationConfig;
  /** The newest events of the application's watch# stream. */
  readonly history: readonly LedgerEvent[];
}

/** An application that an alert covers. It is a member if one of its `watch-told` events refers to the alert's message. */
export interface AlertMember {
  readonly name: string;
  readonly app: ApplicationConfig;
  readonly event: WatchUpdate;
  readonly worstChange?: AvailabilityChange | undefined;
  /** Why Muster does not move an armed application by itself. */
  readonly armedLine?: string | undefined;
  /** Why SNS did not accept the outage's page. */
  readonly pageFailure?: string | undefined;
  readonly progress?: MoveProgress | undefined;
  /** A later alert that has replaced this alert for the application. */
  readonly newerAlert?: AlertRef | undefined;
}

export interface RecordedMember extends AlertMember {
  /** When the watch recorded `event`. */
  readonly recordedAt: string;
  /** The sequence number of the member's `watch-told` event. Undefined until Slack has accepted the message. */
  readonly toldSeq?: number;
}

export const isSameAlert = (a: AlertRef, b: AlertRef | undefined): boolean => a.channel === b?.channel && a.ts === b.ts;

const listPosts = (history: readonly LedgerEvent[]) => history.filter((event) => event.type === 'watch-told');

export const findLastAlert = (history: readonly LedgerEvent[]): AlertRef | undefined => listPosts(history).at(-1)?.data;

/** Returns the application's entry in the alert, or undefined if the alert does not cover it. Pure. */
export function findMember({ name, app, history }: WatchedApplication, alert: AlertRef): RecordedMember | undefined {
  const post = listPosts(history).findLast(({ data }) => isSameAlert(alert, data));
  if (post === undefined) return undefined;
  const update = history
    .filter((event) => event.type === 'service-changed' || event.type === 'alert-heard')
    .findLast(({ seq }) => seq < post.seq);
  if (update === undefined) return undefined;
  return {
    name,
    app,
    event: update.data,
    recordedAt: update.at,
    toldSeq: post.seq,
    worstChange: findWorstAvailabilityChange(history.filter(({ seq }) => seq < update.seq)),
    newerAlert: listPosts(history).find(({ seq }) => seq > post.seq)?.data,
  };
}

export const getFailingRegion = ({ app, event }: AlertMember): string =>
  event.failingRegion?.region ?? (event.isAway ? app.standby : app.home);

/**
 * Returns a grouping key: members with the same key share one alert. Outages and mere component failures get different
 * keys, so that an outage is never hidden in a milder alert.
 */
export function getSharingKey(member: AlertMember): string {
  const { name, event } = member;
  return 'service' in event && !isRecovery(event)
    ? `${getFailingRegion(member)}/${isOutageUpdate(event)}/${isUrgent(event)}`
    : name;
}

/** Returns when the alert was posted, in Unix milliseconds. */
export const getPostedAt_ms = (applications: readonly WatchedApplication[], alert: AlertRef): number =>
  Math.min(
    ...applications
      .flatMap(({ history }) => listPosts(history))
      .filter(({ data }) => isSameAlert(alert, data))
      .map(({ at }) => Date.parse(at)),
  );

/**
 * Finds an existing alert for the member to join: the newest recent alert in the channel that covers another
 * application with the same ongoing failure. Pure.
 */
export function findAlertToJoin(
  member: AlertMember,
  others: readonly WatchedApplication[],
  channel: string,
  now_ms: number,
): AlertRef | undefined {
  const alerts = others.flatMap((other) => {
    const alert = findLastAlert(other.history);
    const otherMember = alert?.channel === channel ? findMember(other, alert) : undefined;
    return alert && otherMember && getSharingKey(otherMember) === getSharingKey(member) ? [alert] : [];
  });
  const newest = alerts.toSorted((a, b) => Number(a.ts) - Number(b.ts)).at(-1);
  return newest && now_ms - getPostedAt_ms(others, newest) < SAME_OUTAGE_WINDOW_MS ? newest : undefined;
}

/** Returns whether the alert should show the operation. Pure. */
export function isAnsweredBy({ event, recordedAt, newerAlert }: RecordedMember, operation: Operation): boolean {
  const {
    ended,
    plan,
    request: { requestedAt },
  } = operation;
  if (requestedAt === undefined || newerAlert !== undefined) return false;
  if ('movedTo' in event) return ended !== undefined && ended.at <= recordedAt;
  if (ended !== undefined && ended.at < recordedAt) return false;
  // Of operations that predate the alert, show only a move from home, a take-out or a put-back. A failback that is
  // preparing home may take hours, so people must not wait for it.
  if (requestedAt < recordedAt) return isMoveFromHome(plan) || plan.rotation !== undefined;
  return 'service' in event ? !isRecovery(event) : Date.parse(requestedAt) - Date.parse(recordedAt) < ALERT_COOLDOWN_MS;
}
