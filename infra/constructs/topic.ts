import { Aws } from 'aws-cdk-lib';
import { Effect, PolicyStatement, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { CfnEventSubscription } from 'aws-cdk-lib/aws-rds';
import { Topic } from 'aws-cdk-lib/aws-sns';
import { Construct } from 'constructs';
import { getDatabaseRules } from '../../core/data/kinds.ts';
import type { DeploymentTarget } from '../deployment-target.ts';

/**
 * The SNS topic for alarms and Aurora events. It has no KMS encryption: messages contain only names of alarms and
 * clusters, and a key would be one more dependency for every publisher during an outage.
 */
export class AlarmTopic extends Construct {
  readonly topic: Topic;

  constructor(scope: Construct, id: string, name: string) {
    super(scope, id);
    this.topic = new Topic(this, 'Topic', { topicName: name, enforceSSL: true });
    this.topic.addToResourcePolicy(
      new PolicyStatement({
        sid: 'ServicesOfThisAccount',
        effect: Effect.ALLOW,
        principals: ['cloudwatch.amazonaws.com', 'events.rds.amazonaws.com'].map((name) => new ServicePrincipal(name)),
        actions: ['sns:Publish'],
        resources: [this.topic.topicArn],
        conditions: { StringEquals: { 'aws:SourceAccount': Aws.ACCOUNT_ID } },
      }),
    );
  }
}

export const listAuroraClustersIn = ({ scopedConfig }: DeploymentTarget, region: string): readonly string[] =>
  Object.values(scopedConfig.applications)
    .flatMap((app) => getDatabaseRules(app).parts)
    .flatMap((part) => (part.kind === 'database cluster' && part.region === region ? [part.name] : []));

/**
 * Subscribes to Aurora's own events about switchovers, failovers, resynchronisation and its write fence
 * (Aurora user guide, "Amazon RDS event categories and event messages").
 */
export function subscribeToAuroraEvents(
  scope: Construct,
  deployment: DeploymentTarget,
  region: string,
  topic: Topic,
): void {
  const clusters = listAuroraClustersIn(deployment, region);
  if (clusters.length === 0) return;
  new CfnEventSubscription(scope, 'AuroraEvents', {
    subscriptionName: `${deployment.prefix}-${region}`,
    snsTopicArn: topic.topicArn,
    sourceType: 'db-cluster',
    sourceIds: [...new Set(clusters)],
    eventCategories: ['failover', 'failure', 'global-failover', 'notification'],
    enabled: true,
  });
}
