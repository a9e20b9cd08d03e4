import type { DescribeRulesOutput } from '@aws-sdk/client-elastic-load-balancing-v2';
import type { ResourceRecordSet } from '@aws-sdk/client-route-53';
import { expect } from 'vitest';
import { FENCE_MARKER } from '../../../core/aws/described-rules.ts';
import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import { getRunbookBucketName } from '../../../core/base/names.ts';
import { createApplications, type RunningApplication } from '../../../sandbox/world/applications.ts';
import { type Artifacts, deployMuster } from '../../../sandbox/world/deployment.ts';
import { getComputeKind } from '../../../sandbox/world/kinds/compute.ts';
import { LedgerView } from '../../../sandbox/world/ledger-view.ts';
import { getTargetZoneId, seedLoadBalancer } from '../../../sandbox/world/seed-balancers.ts';
import { KEY_ID } from '../../../sandbox/world/seed-databases.ts';
import { seedNeeds } from '../../../sandbox/world/seed-needs.ts';
import { getSecurityGroupId, seedProtection } from '../../../sandbox/world/seed-protection.ts';
import { seedTopics } from '../../../sandbox/world/topics.ts';
import { ACCOUNT } from '../../../sandbox/world/world.ts';
import { SlackClient } from '../../../simulator/slack/client.ts';
import { Person } from '../../../simulator/slack/person.ts';
import { getShop, type Stay } from './stay.ts';

/** Builds the home of another file: idle services, a load balancer, and a database that follows the writer. */
export async function buildHome(stay: Stay, next: Config): Promise<void> {
  const { accounts, applications, clock, environment, random, route53, services, switchStandIns } = stay.world;
  const app = getShop(next);
  const { home, database } = app;
  seedNeeds(app, 'home', services);
  seedProtection(app, 'home', services);
  for (const one of app.services)
    getComputeKind(one).seed(
      { config: app, services },
      { ...one, active: one.idle },
      'home',
      {},
      stay.createCall(home),
    );
  seedLoadBalancer(
    { app, side: 'home', accountId: ACCOUNT, sharing: [app], frontArn: undefined, isMain: true },
    services,
  );
  const key = services.kms.createKey({
    region: home,
    keyId: `${KEY_ID}3`,
    usage: 'ENCRYPT_DECRYPT',
    grantees: ['rds.amazonaws.com'],
  });
  const protection = { KmsKeyId: key.arn, VpcSecurityGroupIds: [getSecurityGroupId(app, 'home', 'database')] };
  const DBInstanceClass = 'db.r6g.large';
  if (database.kind === 'aurora-global') {
    const cluster = { DBClusterIdentifier: database.home, Engine: 'aurora-postgresql' };
    await stay.call(services.rds, home, 'CreateDBCluster', {
      ...cluster,
      ...protection,
      EngineVersion: '16.6',
      GlobalClusterIdentifier: database.globalCluster,
      StorageEncrypted: true,
    });
    await stay.call(services.rds, home, 'CreateDBInstance', {
      ...cluster,
      DBInstanceIdentifier: `${database.home}-1`,
      DBInstanceClass,
    });
  } else if (database.kind === 'rds-replica')
    await stay.call(services.rds, home, 'CreateDBInstanceReadReplica', {
      ...protection,
      DBInstanceIdentifier: database.home,
      SourceDBInstanceIdentifier: `arn:aws:rds:${app.standby}:${ACCOUNT}:db:${database.standby}`,
      DBInstanceClass,
    });
  // The old application goes first, so that the new one's load balancers get other addresses.
  const both = { ...next, applications: { old: stay.app, shop: app } };
  const base = { clock, random, environment, standIns: switchStandIns };
  const running = createApplications(both, base, accounts, {}, { route53, isUnreachable: () => false });
  (applications as RunningApplication[]).unshift(...running.slice(1));
  await stay.skip(180);
}

/** Deploys the file with another home. Its roles have no right in the old one. */
export async function deployNewHome(stay: Stay, next: Config, override?: string): Promise<void> {
  const { app, world } = stay;
  expect(await world.updates.deploy(override)).toEqual({ ok: true });
  world.rules.push(({ region, caller }) =>
    region === app.home && caller.name.startsWith('muster-')
      ? { kind: 'error', latency_ms: 20, status: 403, code: 'AccessDenied', message: 'not authorized' }
      : undefined,
  );
  const name = getRunbookBucketName(ACCOUNT, getShop(next).home);
  world.services.s3.seedBucket({ name, region: getShop(next).home, versioning: 'Enabled' });
  // The team deploys the new `Home-*`, and subscribes to its topic.
  seedTopics(world.services, next);
  stay.world = { ...world, config: next };
}

/** Points the PRIMARY record at the deployed home, and keeps its health check. */
export async function pointPrimaryHome(stay: Stay): Promise<void> {
  const { app, world } = stay;
  const call = (action: string, input: object) =>
    stay.call(world.accounts.own.route53, 'us-east-1', action, { HostedZoneId: 'Z0EXAMPLE1', ...input });
  const listed = (await call('ListResourceRecordSets', {})) as { ResourceRecordSets: ResourceRecordSet[] };
  const target = { DNSName: app.traffic.home.target, HostedZoneId: getTargetZoneId(app, 'home') };
  const Changes = listed.ResourceRecordSets.filter(({ Failover }) => Failover === 'PRIMARY').map((set) => ({
    Action: 'UPSERT',
    ResourceRecordSet: { ...set, AliasTarget: { ...set.AliasTarget, ...target } },
  }));
  await call('ChangeResourceRecordSets', { ChangeBatch: { Changes } });
}

/** Gives a region's services a capacity of the file, and resumes their scaling. */
export async function setCapacity(stay: Stay, region: string, role: 'active' | 'idle'): Promise<void> {
  const { ecs, scaling } = stay.world.services;
  for (const { name, [role]: capacity } of stay.app.services) {
    await stay.call(scaling, region, 'RegisterScalableTarget', {
      ServiceNamespace: 'ecs',
      ScalableDimension: 'ecs:service:DesiredCount',
      ResourceId: `service/shop/${name}`,
      MinCapacity: capacity.min,
      MaxCapacity: capacity.max,
      SuspendedState: {
        DynamicScalingInSuspended: false,
        DynamicScalingOutSuspended: false,
        ScheduledScalingSuspended: false,
      },
    });
    await stay.call(ecs, region, 'UpdateService', { cluster: 'shop', service: name, desiredCount: capacity.desired });
  }
}

/** Deletes the rules with which a removed Muster has closed home's listeners. */
export async function openListeners(stay: Stay, { fence, home }: ApplicationConfig): Promise<void> {
  const { elb } = stay.world.services;
  for (const ListenerArn of fence?.listeners ?? []) {
    const { Rules = [] } = (await stay.call(elb, home, 'DescribeRules', { ListenerArn })) as DescribeRulesOutput;
    for (const { RuleArn } of Rules.filter((rule) => JSON.stringify(rule.Actions).includes(FENCE_MARKER)))
      await stay.call(elb, home, 'DeleteRule', { RuleArn });
  }
}

/** Stops Muster and deletes its buckets. Then deploys another, with an empty ledger, in the standby of `config`. */
export async function replaceMuster(stay: Stay, config: Config, artifacts: Artifacts): Promise<void> {
  const { app, world } = stay;
  const { accounts, clock, network, random, services, slack, stepFunctions } = world;
  await stay.turnSchedules('DISABLED');
  await stay.wait(2);
  for (const region of [app.home, app.standby]) services.s3.deleteBucket(getRunbookBucketName(ACCOUNT, region));
  services.s3.deleteBucket('muster-archive');
  const callIn = (region: string) => stay.createCall(region);
  const deployment = deployMuster(config, artifacts, slack.workspace.spec, {
    accounts,
    stepFunctions,
    callIn,
    isWatched: true,
  });
  const ledger = new LedgerView(deployment.region, () => deployment.table.items());
  world.onLedger.push((change) => ledger.changed(change));
  // The world sends the changes of every table to its first deployment.
  for (const reader of ['stream', 'archive'] as const)
    world.deployment[reader].push = (change) => deployment[reader].push(change);
  const client = new SlackClient({ slack, network, clock, requestUrl: new URL(deployment.requestUrl) });
  const { channel } = config.slack;
  stay.world = {
    ...world,
    config,
    deployment,
    person: (user) => new Person({ slack, client, clock, random: random.split(user), user, channel }),
    operation: (id) => ledger.operation(id),
    operationIds: () => ledger.operationIds(),
    ledger: () => ledger.records(),
  };
}
