import { HEARTBEAT_METRIC } from '../../core/base/heartbeat.ts';
import type { Grant } from './grant.ts';

export const SEND_HEARTBEAT_GRANT: Grant = {
  sid: 'SendHeartbeat',
  actions: ['cloudwatch:PutMetricData'],
  resources: ['*'],
  conditions: { StringEquals: { 'cloudwatch:namespace': HEARTBEAT_METRIC.namespace } },
  wildcardReason: 'PutMetricData has no resource-level permission',
};
