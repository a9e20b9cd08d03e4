import { SIDES, type Side } from '../../core/base/side.ts';
import { buildArn, type DeploymentTarget } from '../deployment-target.ts';
import { buildAnyKeyArn } from './database-keys.ts';
import { collectFromSides, type Grant, grantIfAnyResource, scopeToModes } from './grant.ts';

/** The right to count the listed queues and their dead letters. Below the mode `move`, no job follows, so none is counted. */
export function allowCountJobs(deployment: DeploymentTarget): readonly Grant[] {
  const movable = scopeToModes(deployment, 'move');
  return [
    ...grantIfAnyResource({
      sid: 'FindQueues',
      actions: ['sqs:GetQueueUrl'],
      isReadOnly: true,
      resources: listQueueArns(movable),
    }),
    ...grantIfAnyResource({
      sid: 'CountJobs',
      actions: ['sqs:GetQueueAttributes'],
      isReadOnly: true,
      resources: collectFromSides(movable, SIDES, (app, side) =>
        app.queues?.length ? [buildArn('sqs', app[side], '*')] : [],
      ),
      wildcardReason: 'muster.yaml does not name the dead-letter queues, and this shows no message',
    }),
  ];
}

/** The right to count the jobs that a drill has left. */
export const allowCountStandbyJobs = (deployment: DeploymentTarget): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'CountStandbyJobs',
    actions: ['sqs:GetQueueUrl', 'sqs:GetQueueAttributes'],
    isReadOnly: true,
    resources: listQueueArns(scopeToModes(deployment, 'move'), ['standby']),
  });

/** The rights to move messages between the listed queues. No other role of Muster can read a message. */
export function allowForwardMessages(deployment: DeploymentTarget): readonly Grant[] {
  const regions = collectFromSides(deployment, SIDES, (app, side) => (app.queues?.length ? [app[side]] : []));
  return [
    ...allowCountJobs(deployment),
    ...grantIfAnyResource({
      sid: 'ForwardMessages',
      actions: ['sqs:ReceiveMessage', 'sqs:SendMessage', 'sqs:DeleteMessage', 'sqs:ChangeMessageVisibility'],
      resources: listQueueArns(deployment),
    }),
    ...grantIfAnyResource({
      sid: 'QueueKeys',
      actions: ['kms:Decrypt', 'kms:GenerateDataKey'],
      resources: regions.map(buildAnyKeyArn),
      conditions: { StringEquals: { 'kms:ViaService': regions.map((region) => `sqs.${region}.amazonaws.com`) } },
      wildcardReason: 'muster.yaml does not name a queue’s key, and only SQS may use it',
    }),
  ];
}

const listQueueArns = (deployment: DeploymentTarget, sides: readonly Side[] = SIDES): readonly string[] =>
  collectFromSides(deployment, sides, (app, side) =>
    (app.queues ?? []).map((queue) => buildArn('sqs', app[side], queue[side])),
  );
