import { PutMetricDataCommand } from '@aws-sdk/client-cloudwatch';
import type { Config } from '../../core/base/config/schema.ts';
import { HEARTBEAT_METRIC } from '../../core/base/heartbeat.ts';
import { NAME_PREFIX } from '../../core/base/names.ts';
import { getMetricsClient } from '../aws/metric-data.ts';
import { getBestEffortOptions } from '../base/client-options.ts';
import { tryCall } from '../base/errors.ts';

const HOME_TIMEOUT_MS = 3_000;

/**
 * Publishes Muster's heartbeat metric in each home region. Best effort, because a home may be lost and its alarm
 * tolerates a few missed minutes.
 */
export async function sendHeartbeats({ applications }: Config): Promise<void> {
  const homes = new Set(Object.values(applications).map(({ home }) => home));
  const input = {
    Namespace: HEARTBEAT_METRIC.namespace,
    MetricData: [{ MetricName: HEARTBEAT_METRIC.name, Dimensions: [{ Name: 'Prefix', Value: NAME_PREFIX }], Value: 1 }],
  };
  // The alarm is in Muster's own account, wherever the applications are.
  const options = getBestEffortOptions({}, HOME_TIMEOUT_MS);
  await Promise.all(
    [...homes].map((home) => tryCall(getMetricsClient(home, options).send(new PutMetricDataCommand(input)))),
  );
}
