import { CfnOutput } from 'aws-cdk-lib';
import { CfnRule } from 'aws-cdk-lib/aws-events';
import { CfnPermission, type Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import { CfnSecret } from 'aws-cdk-lib/aws-secretsmanager';
import type { Construct } from 'constructs';
import { splitIntoChunks } from '../../core/base/chunks.ts';
import { WEBHOOK_SECRET_NAME } from '../../core/base/secrets.ts';
import { WEBHOOK_FUNCTION } from '../../core/flows/functions.ts';
import { listWatchedAlarms } from '../../core/watch/alerts.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import type { MusterResourceArns } from '../grants/muster-resources.ts';
import { getFunctionGrants } from '../grants.ts';
import { acknowledgeNag } from './acknowledge.ts';
import { type Alarms, createLambdaMetric } from './alarms.ts';
import { MusterFunction } from './muster-function.ts';
import { addEntrance } from './receiver-url.ts';

/** An event pattern has at most 2,048 characters (EventBridge user guide, "Amazon EventBridge quotas"). */
const MAX_ALARM_NAMES_LENGTH = 1_800;

/** Adds EventBridge rules that invoke the watch when an alarm of `muster.yaml` enters ALARM. Adds none without alarms. */
export function addWatchedAlarmsRule(
  scope: Construct,
  { scopedConfig }: DeploymentTarget,
  watchFunction: LambdaFunction,
): void {
  const chunks = splitIntoChunks(
    listWatchedAlarms(scopedConfig),
    MAX_ALARM_NAMES_LENGTH,
    (name) => JSON.stringify(name).length + 1,
  );
  for (const [index, alarmNames] of chunks.entries())
    addAlarmsRule(scope, index === 0 ? 'Alarms' : `Alarms${index + 1}`, alarmNames, watchFunction);
}

function addAlarmsRule(
  scope: Construct,
  id: string,
  alarmNames: readonly string[],
  watchFunction: LambdaFunction,
): void {
  const rule = new CfnRule(scope, `${id}Rule`, {
    description: 'An alarm of an application rings: people are told, and offered a promote',
    eventPattern: {
      source: ['aws.cloudwatch'],
      'detail-type': ['CloudWatch Alarm State Change'],
      detail: { alarmName: alarmNames, state: { value: ['ALARM'] } },
    },
    targets: [{ id: 'function', arn: watchFunction.functionArn }],
  });
  new CfnPermission(scope, `${id}Permission`, {
    action: 'lambda:InvokeFunction',
    functionName: watchFunction.functionName,
    principal: 'events.amazonaws.com',
    sourceArn: rule.attrArn,
  });
}

interface WebhookProps {
  readonly deployment: DeploymentTarget;
  readonly musterArns: MusterResourceArns;
  readonly environment: Readonly<Record<string, string>>;
  readonly alarms: Alarms;
}

/** Creates the webhook for incident tools: a function, its public URL, and the secrets that the tools sign with. */
export function addWebhook(scope: Construct, { deployment, musterArns, environment, alarms }: WebhookProps): void {
  const secretName = WEBHOOK_SECRET_NAME;
  const secret = new CfnSecret(scope, 'SecretWebhooks', {
    name: secretName,
    description: 'The secrets of the tools that call the webhook, with white space between them',
    generateSecretString: { passwordLength: 40, excludePunctuation: true },
  });
  acknowledgeNag(secret, 'AwsSolutions-SMG4', 'The tools that sign with them have no API that rotates them.');
  const { lambda } = new MusterFunction(scope, 'Webhook', {
    deployment,
    spec: WEBHOOK_FUNCTION,
    grants: getFunctionGrants(WEBHOOK_FUNCTION, deployment, { ...musterArns, webhookSecretArn: secret.ref }),
    environment,
  });
  alarms.add({
    kind: 'errors',
    subject: WEBHOOK_FUNCTION.name,
    description: `${WEBHOOK_FUNCTION.name} failed.`,
    metric: createLambdaMetric(deployment, WEBHOOK_FUNCTION.name, 'Errors'),
    threshold: 1,
  });
  new CfnOutput(scope, 'WebhookUrl', {
    value: addEntrance(scope, 'IncidentTools', { deployment, alarms, name: WEBHOOK_FUNCTION.name, lambda }),
    description: 'For incident tools, with the application behind it, such as https://.../shop',
  });
  new CfnOutput(scope, 'WebhookSecretsName', { value: secretName, description: 'Takes the secrets of these tools' });
}
