import * as schemas from '@aws-sdk/client-cloudwatch';
import type { Service } from '../../service.ts';
import type { ServiceOptions } from '../regional/options.ts';
import { alarmOperations, type SeedAlarm } from './alarms.ts';
import { type MetricSource, MetricStore } from './metrics.ts';
import { metricOperations } from './queries.ts';

export interface MetricSink {
  register(source: MetricSource): void;
}

export interface CloudWatch extends MetricSink {
  readonly service: Service;
  seedAlarm(alarm: SeedAlarm): void;
  /** Returns undefined if there is no such alarm. */
  alarmState(region: string, name: string): schemas.StateValue | undefined;
  /** Forces an alarm into a state, regardless of its metric. Pass undefined to remove the override. */
  setAlarmState(region: string, name: string, state: schemas.StateValue | undefined): void;
  /** GetMetricData in a region succeeds with results of this status, until it is set to `Complete` again. */
  setResultStatus(region: string, status: 'Complete' | 'InternalError' | 'PartialData'): void;
}

export function createCloudWatch(options: ServiceOptions): CloudWatch {
  const store = new MetricStore(options.clock);
  const alarms: SeedAlarm[] = [];
  const heldStates = new Map<string, schemas.StateValue | undefined>();
  const incomplete = new Map<string, 'InternalError' | 'PartialData'>();
  return {
    service: {
      id: 'cloudwatch',
      schemas,
      operations: { ...metricOperations(store, incomplete), ...alarmOperations(alarms, options.accountId) },
    },
    register: (source) => store.register(source),
    setResultStatus: (region, status) => {
      if (status === 'Complete') incomplete.delete(region);
      else incomplete.set(region, status);
    },
    seedAlarm: (alarm) => {
      const key = `${alarm.region} ${alarm.description.AlarmName}`;
      alarms.push({ ...alarm, state: (now_ms) => heldStates.get(key) ?? alarm.state(now_ms) });
    },
    alarmState: (region, name) =>
      alarms.find((one) => one.region === region && one.description.AlarmName === name)?.state(options.clock.now_ms()),
    setAlarmState: (region, name, state) => void heldStates.set(`${region} ${name}`, state),
  };
}
