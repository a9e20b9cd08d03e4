import { CloudWatchClient, DescribeAlarmsCommand } from '@aws-sdk/client-cloudwatch';
import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { createCliClientConfig } from '../aws-account.ts';
import { ok, type PendingChecks, runAwsCheck, warn } from './finding.ts';

/** The alarms that a verification reads, in the application's account. */
export const startVerificationAlarmChecks = (area: string, app: ApplicationConfig): PendingChecks =>
  startAlarmChecks(area, app, {
    configKey: 'verify.alarms',
    names: app.verify.alarms,
    consequence: 'the verification passes without them, whatever they watch',
  });

/** The alarms that offer people a promote. Their events reach Muster in its own account alone. */
export const startTriggerAlarmChecks = ({ applications }: Config): PendingChecks =>
  Object.entries(applications).flatMap(([name, app]) =>
    startAlarmChecks(`application ${name}`, app, {
      configKey: 'alarms',
      names: app.alarms,
      consequence: 'they never ring, so they offer no promote',
    }),
  );

interface AlarmList {
  readonly configKey: string;
  readonly names: readonly string[];
  /** The consequence if some do not exist. */
  readonly consequence: string;
}

function startAlarmChecks(
  area: string,
  { home, standby }: ApplicationConfig,
  { configKey, names, consequence }: AlarmList,
): PendingChecks {
  if (names.length === 0) return [];
  const todo = `fix ${configKey} in muster.yaml, or create them in ${standby}`;
  const pendingFindings = runAwsCheck({
    area,
    resource: `alarms of ${configKey}`,
    region: standby,
    action: 'cloudwatch:DescribeAlarms',
    read: async () => {
      const missingInStandby = await listMissingAlarms(standby, names);
      // Only to say more: home may be lost.
      const missingInBoth =
        missingInStandby.length === 0
          ? []
          : await listMissingAlarms(home, missingInStandby).catch(() => missingInStandby);
      return {
        missingInStandby,
        onlyAtHome: missingInStandby.filter((name) => !missingInBoth.includes(name)),
      };
    },
    evaluate: ({ missingInStandby, onlyAtHome }) => {
      if (missingInStandby.length === 0)
        return [ok(area, `all alarms of ${configKey} are in ${standby}: ${names.join(', ')}`)];
      const homeHint = onlyAtHome.length === 0 ? '' : `; ${home} has ${onlyAtHome.join(', ')}`;
      return [
        warn(area, {
          what: `${standby} has no alarm ${missingInStandby.join(', ')} (${configKey})${homeHint}`,
          means: consequence,
          todo,
        }),
      ];
    },
    adviceIfAbsent: { means: consequence, todo },
  });
  // Credentials of a pipeline may not read alarms, and no promote depends on them: that is no reason to fail it.
  return [
    pendingFindings.then((findings) =>
      findings.map((finding) => (finding.status === 'unknown' ? { ...finding, status: 'warn' as const } : finding)),
    ),
  ];
}

async function listMissingAlarms(region: string, names: readonly string[]): Promise<readonly string[]> {
  const { MetricAlarms = [], CompositeAlarms = [] } = await new CloudWatchClient(createCliClientConfig(region)).send(
    new DescribeAlarmsCommand({
      AlarmNames: [...names],
      AlarmTypes: ['MetricAlarm', 'CompositeAlarm'],
      MaxRecords: 100,
    }),
  );
  const existingNames = [...MetricAlarms, ...CompositeAlarms].map((each) => each.AlarmName);
  return names.filter((name) => !existingNames.includes(name));
}
