import { CloudWatchClient, DescribeAlarmsCommand } from '@aws-sdk/client-cloudwatch';
import type { Config } from '../../core/base/config/schema.ts';
import { getHeartbeatName } from '../../core/base/heartbeat.ts';
import { createCliClientConfig } from '../aws-account.ts';
import type { DeploymentTarget } from './deployment-target.ts';
import { type DoctorFinding, ok, runAwsCheck, warn } from './finding.ts';

const AREA = 'deployment';

export async function hasHeartbeatAlarm(prefix: string, home: string): Promise<boolean> {
  const command = new DescribeAlarmsCommand({ AlarmNames: [getHeartbeatName(prefix)] });
  const { MetricAlarms = [] } = await new CloudWatchClient(createCliClientConfig(home)).send(command);
  return MetricAlarms.length > 0;
}

/** Checks that a home would tell people of the loss of Muster's region. No operation needs that, so the worst is a warning. */
export async function checkHeartbeat(
  { deployment }: Config,
  { prefix, region }: DeploymentTarget,
  home: string,
): Promise<readonly DoctorFinding[]> {
  const name = getHeartbeatName(prefix);
  const means = `if ${region} is lost, so are Muster and its alarms, and no one is told`;
  const advice = { means, todo: `npx cdk deploy Home-${home}` };
  const findings = await runAwsCheck({
    area: AREA,
    resource: `alarm ${name}`,
    region: home,
    action: 'cloudwatch:DescribeAlarms',
    read: () => hasHeartbeatAlarm(prefix, home),
    evaluate: (hasAlarm) => {
      if (!hasAlarm) return [warn(AREA, { what: `${home} has no alarm ${name}`, ...advice })];
      if (deployment.alarmEmail !== undefined) return [ok(AREA, `${home} has an alarm for Muster's heartbeat`)];
      const todo = `set deployment.alarmEmail and deploy Home-${home} again, or subscribe your pager to the topic ${name} in ${home}`;
      return [warn(AREA, { what: `muster.yaml names no address for the alarm ${name} in ${home}`, means, todo })];
    },
    adviceIfAbsent: advice,
  });
  return findings.map((finding) => (finding.status === 'ok' ? finding : { ...finding, status: 'warn' }));
}
