import type { StackProps } from 'aws-cdk-lib';
import { CfnSubscription } from 'aws-cdk-lib/aws-sns';
import type { Construct } from 'constructs';
import { RunbookBucket } from '../constructs/runbook-bucket.ts';
import { AlarmTopic, listAuroraClustersIn, subscribeToAuroraEvents } from '../constructs/topic.ts';
import { type DeploymentTarget, getAuroraEventsTopicName, getFunctionArn } from '../deployment-target.ts';
import { MusterBaseStack } from './base-stack.ts';

/**
 * Everything that Muster deploys into a home region. It is optional, and no operation needs it.
 *
 * It keeps the runbooks for a loss of the standby. If home has Aurora clusters, it forwards their events to the standby.
 */
export class HomeStack extends MusterBaseStack {
  constructor(
    scope: Construct,
    id: string,
    props: StackProps & { readonly deployment: DeploymentTarget; readonly home: string },
  ) {
    super(scope, id, props);
    new RunbookBucket(this, props.deployment, props.home);
    if (listAuroraClustersIn(props.deployment, props.home).length === 0) return;
    const { topic } = new AlarmTopic(this, 'Aurora', getAuroraEventsTopicName(props.deployment));
    subscribeToAuroraEvents(this, props.deployment, props.home, topic);
    new CfnSubscription(this, 'Relay', {
      topicArn: topic.topicArn,
      protocol: 'lambda',
      endpoint: getFunctionArn(props.deployment, 'relay'),
    });
  }
}
