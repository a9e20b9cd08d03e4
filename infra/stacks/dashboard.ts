import { Duration } from 'aws-cdk-lib';
import {
  type Alarm,
  AlarmStatusWidget,
  Dashboard,
  GraphWidget,
  type IMetric,
  Metric,
  SingleValueWidget,
  TextWidget,
} from 'aws-cdk-lib/aws-cloudwatch';
import type { Queue } from 'aws-cdk-lib/aws-sqs';
import type { Construct } from 'constructs';
import { NAME_PREFIX } from '../../core/base/names.ts';
import { createLambdaMetric } from '../constructs/alarms.ts';
import type { MusterStateMachine } from '../constructs/machine.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { TABLE_STREAM_READERS } from '../grants.ts';
import { createMusterMetric } from './alarms.ts';

interface DashboardProps {
  readonly deployment: DeploymentTarget;
  readonly alarms: readonly Alarm[];
  readonly machines: readonly MusterStateMachine[];
  readonly deadLetterQueue: Queue;
  readonly runbookUrl: string;
}

/** Adds a CloudWatch dashboard of Muster's health and current activity. The history is in the ledger and in Slack. */
export function addDashboard(
  scope: Construct,
  { deployment, alarms, machines, deadLetterQueue, runbookUrl }: DashboardProps,
): void {
  const { region } = deployment;
  const createExecutionMetrics = (metricName: string): IMetric[] =>
    machines.map(
      ({ kind, machine }) =>
        new Metric({
          namespace: 'AWS/States',
          metricName,
          dimensionsMap: { StateMachineArn: machine.ref },
          statistic: 'Sum',
          period: Duration.minutes(5),
          label: kind,
        }),
    );
  const day = Duration.days(1);

  const dashboard = new Dashboard(scope, 'Dashboard', { dashboardName: NAME_PREFIX });
  dashboard.addWidgets(
    new TextWidget({
      width: 24,
      height: 2,
      markdown: `# ${NAME_PREFIX} in ${region}\nWhat an alarm means: ${runbookUrl}`,
    }),
  );
  dashboard.addWidgets(new AlarmStatusWidget({ title: 'Alarms', width: 24, height: 4, alarms: [...alarms] }));

  dashboard.addWidgets(
    new SingleValueWidget({
      title: 'Last day',
      width: 12,
      metrics: [
        createMusterMetric('ApplicationsNotReady', day).with({
          label: 'most applications that were not ready',
          statistic: 'Maximum',
        }),
        createMusterMetric('SelfTestPassed', day).with({ label: 'self-tests passed' }),
        createMusterMetric('OperationStuck', day).with({
          label: 'minutes in which people were waited for too long',
        }),
        createMusterMetric('ExecutionDied', day).with({ label: 'executions that died' }),
        deadLetterQueue
          .metricApproximateNumberOfMessagesVisible({ statistic: 'Maximum', period: day })
          .with({ label: 'dropped events' }),
      ],
    }),
    new GraphWidget({ title: 'Operations started', width: 12, left: createExecutionMetrics('ExecutionsStarted') }),
  );

  dashboard.addWidgets(
    new GraphWidget({
      title: 'How far Slack and the archive are behind the ledger, ms',
      width: 12,
      left: TABLE_STREAM_READERS.map((name) =>
        createLambdaMetric(deployment, name, 'IteratorAge').with({ label: name }),
      ),
    }),
    new GraphWidget({
      title: 'How long people wait for an answer, ms',
      width: 12,
      left: ['slack', 'command', 'approve'].map((name) =>
        createLambdaMetric(deployment, name, 'Duration').with({ label: name }),
      ),
    }),
  );
}
