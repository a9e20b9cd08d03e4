import type { DescribeServicesCommandOutput } from '@aws-sdk/client-ecs';
import type { DescribeDBClustersCommandOutput, DescribeGlobalClustersCommandOutput } from '@aws-sdk/client-rds';
import type { ApplicationConfig } from '../core/base/config/schema.ts';
import { ACCOUNT, type World } from '../sandbox/world/world.ts';

/** How a team's own promote script waits. Neither script checks, fences or records anything. */
export interface ScriptStyle {
  readonly databasePoll_s: number;
  readonly capacityPoll_s: number;
  /** Whether the capacity starts while the database moves. */
  readonly isParallel: boolean;
}

/** One step after another, with the delays of `aws rds wait` and `aws ecs wait services-stable`. */
export const PLAIN: ScriptStyle = { databasePoll_s: 30, capacityPoll_s: 15, isParallel: false };
export const TUNED: ScriptStyle = { databasePoll_s: 5, capacityPoll_s: 5, isParallel: true };

/** Promotes an application on ECS with the traffic strategy `stop`. It moves users once the writer and the tasks are there. */
export async function runScript(world: World, app: ApplicationConfig, style: ScriptStyle): Promise<void> {
  const { database, listener, standby, traffic } = app;
  if (database.kind !== 'aurora-global' || traffic.strategy !== 'stop')
    throw new Error('the script needs Aurora and a flag');
  const call = <Output>(service: string, action: string, input: object): Promise<Output> =>
    world.endpoint.invoke(standby, service, action, input, {
      name: 'person:script',
      region: undefined,
    }) as Promise<Output>;
  const poll = async (every_s: number, isDone: () => Promise<boolean>): Promise<void> => {
    while (!(await isDone())) await world.clock.sleep(every_s * 1000);
  };

  const moveWriter = async (): Promise<void> => {
    const global = { GlobalClusterIdentifier: database.globalCluster };
    const arn = `arn:aws:rds:${standby}:${ACCOUNT}:cluster:${database.standby}`;
    await call('rds', 'FailoverGlobalCluster', { ...global, TargetDbClusterIdentifier: arn, AllowDataLoss: true });
    await poll(style.databasePoll_s, async () => {
      const [{ GlobalClusters = [] }, { DBClusters = [] }] = await Promise.all([
        call<DescribeGlobalClustersCommandOutput>('rds', 'DescribeGlobalClusters', global),
        call<DescribeDBClustersCommandOutput>('rds', 'DescribeDBClusters', { DBClusterIdentifier: database.standby }),
      ]);
      const writer = GlobalClusters[0]?.GlobalClusterMembers?.find(({ IsWriter }) => IsWriter);
      return writer?.DBClusterArn === arn && [GlobalClusters, DBClusters].every(([one]) => one?.Status === 'available');
    });
  };

  const scaleOut = (): Promise<unknown> =>
    Promise.all(
      app.services.map(async (one) => {
        if (one.kind !== 'ecs') throw new Error('the script scales only ECS services');
        const { cluster, service } = one.standby;
        await call('application-auto-scaling', 'RegisterScalableTarget', {
          ServiceNamespace: 'ecs',
          ResourceId: `service/${cluster}/${service}`,
          ScalableDimension: 'ecs:service:DesiredCount',
          MinCapacity: one.active.min,
          MaxCapacity: one.active.max,
        });
        await call('ecs', 'UpdateService', { cluster, service, desiredCount: one.active.desired });
        await poll(style.capacityPoll_s, async () => {
          const seen = await call<DescribeServicesCommandOutput>('ecs', 'DescribeServices', {
            cluster,
            services: [service],
          });
          return (seen.services?.[0]?.runningCount ?? 0) >= one.active.desired;
        });
      }),
    );

  await (style.isParallel ? Promise.all([moveWriter(), scaleOut()]) : moveWriter().then(scaleOut));
  if (listener !== undefined) {
    const DefaultActions = [{ Type: 'forward', TargetGroupArn: listener.activeTargetGroupArn }];
    await call('elastic-load-balancing-v2', 'ModifyListener', { ListenerArn: listener.arn, DefaultActions });
  }
  await call('s3', 'PutObject', { Bucket: traffic.flag.bucket, Key: traffic.flag.key, Body: new Uint8Array([49]) });
}
