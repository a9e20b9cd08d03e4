import { DescribeAlarmsCommand } from '@aws-sdk/client-cloudwatch';
import type { ClientOptions } from '../base/clients.ts';
import { getMetricsClient } from './metric-data.ts';

export interface AlarmsObservation {
  readonly firingNames: readonly string[];
  /** The configured alarms that do not exist, so their conditions go unchecked. */
  readonly missingNames: readonly string[];
}

/** A call takes at most 100 names (API reference, DescribeAlarms). */
export async function readAlarms(region: string, options: ClientOptions, names: readonly string[]) {
  const answer = await getMetricsClient(region, options).send(
    new DescribeAlarmsCommand({
      AlarmNames: [...names],
      AlarmTypes: ['MetricAlarm', 'CompositeAlarm'],
      MaxRecords: 100,
    }),
  );
  return [...(answer.MetricAlarms ?? []), ...(answer.CompositeAlarms ?? [])];
}

/** INSUFFICIENT_DATA does not count as an alarm, because the standby has only just started to work. */
export async function observeAlarms(
  region: string,
  options: ClientOptions,
  names: readonly string[],
): Promise<AlarmsObservation> {
  const alarms = names.length === 0 ? [] : await readAlarms(region, options, names);
  return {
    firingNames: alarms.flatMap((alarm) => (alarm.StateValue === 'ALARM' ? [alarm.AlarmName ?? ''] : [])),
    missingNames: names.filter((name) => !alarms.some((alarm) => alarm.AlarmName === name)),
  };
}
