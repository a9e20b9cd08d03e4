import type { Config } from '../base/config/schema.ts';

/**
 * A report about an application from a CloudWatch alarm or an incident tool. It can prompt a request, but never
 * approves one.
 */
export interface Alert {
  readonly application: string;
  /** The sender, such as `PagerDuty` or an alarm's name. */
  readonly by: string;
  readonly says: string;
  /** When the sender sent it, according to its signed content. */
  readonly sentAt: string;
}

/** The EventBridge event for an alarm's change of state (CloudWatch User Guide, "Alarm events and EventBridge"). */
interface AlarmEvent {
  readonly source: 'aws.cloudwatch';
  readonly time: string;
  readonly detail: { readonly alarmName: string; readonly state: { readonly value: string; readonly reason?: string } };
}

/**
 * Returns the alerts in the watch's input: an alert that `webhook` has verified, an alarm's change of state from
 * EventBridge, or none if its schedule called it. Only AWS can send events of `aws.cloudwatch`. An alarm is about every
 * application that names it. Pure.
 */
export function parseAlerts(event: unknown, { applications }: Config): readonly Alert[] {
  if (isAlert(event)) return Object.hasOwn(applications, event.application) ? [event] : [];
  if (!isAlarmEvent(event) || event.detail.state.value !== 'ALARM') return [];
  const { alarmName, state } = event.detail;
  return Object.entries(applications)
    .filter(([, { alarms }]) => alarms.includes(alarmName))
    .map(([application]) => ({
      application,
      by: `The alarm ${alarmName}`,
      says: state.reason ?? 'it is in ALARM',
      sentAt: new Date(event.time).toISOString(),
    }));
}

const isAlert = (event: unknown): event is Alert =>
  typeof event === 'object' && event !== null && 'application' in event && 'sentAt' in event;

const isAlarmEvent = (event: unknown): event is AlarmEvent =>
  typeof event === 'object' && event !== null && 'source' in event && event.source === 'aws.cloudwatch';

/** Returns the names of the CloudWatch alarms that trigger an alert, sorted and without duplicates. */
export const listWatchedAlarms = ({ applications }: Config): readonly string[] =>
  [...new Set(Object.values(applications).flatMap(({ alarms }) => alarms))].sort();
