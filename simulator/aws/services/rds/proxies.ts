import type {
  DBProxyTarget,
  DescribeDBProxiesCommandInput,
  DescribeDBProxyEndpointsCommandInput,
  DescribeDBProxyTargetsCommandInput,
  RegisterDBProxyTargetsCommandInput,
  TargetHealth,
  TargetHealthReason,
} from '@aws-sdk/client-rds';
import { AwsError, type Operation } from '../../service.ts';
import type { ClusterState } from './model.ts';
import type { RdsState } from './state.ts';

export interface ProxyControls {
  /** `endpoints` are the names of the proxy's additional endpoints. */
  seedProxy(
    region: string,
    name: string,
    status: string,
    endpoints?: readonly string[],
    targets?: readonly DBProxyTarget[],
  ): void;
  /** Returns whether a client of the proxy reaches its database now, or undefined if there is no such proxy. */
  isProxyOpen(region: string, name: string): boolean | undefined;
  /** From now on the proxy keeps idle connections to each target that it has, as one with clients does for a day. */
  keepProxyPool(region: string, name: string): void;
  /** Cuts the proxy off from its present and later targets. Undefined ends that. */
  failProxy(region: string, name: string, reason: TargetHealthReason | undefined): void;
}

interface ProxyState {
  readonly region: string;
  readonly name: string;
  readonly status: string;
  readonly endpoints: readonly string[];
  targets: readonly DBProxyTarget[];
  /** The database that the targets named when they were set. RDS removes them when it deletes that database. */
  database: ClusterState | undefined;
  keepsPool?: true;
  failure?: TargetHealthReason | undefined;
}

/** Simulates RDS Proxy with seeded proxies. API reference, DescribeDBProxies and RegisterDBProxyTargets. */
export function createProxies(state: RdsState): ProxyControls & { operations: Readonly<Record<string, Operation>> } {
  const proxies = new Map<string, ProxyState>();
  const find = (region: string, name: string | undefined): ProxyState => {
    const proxy = proxies.get(`${region}/${name}`);
    if (proxy === undefined)
      throw new AwsError('DBProxyNotFoundFault', `The specified proxy name ${name} doesn't exist.`);
    return proxy;
  };

  function listTargets({ database, failure: Reason, targets }: ProxyState): readonly DBProxyTarget[] {
    if (database !== undefined && state.deleted.includes(database)) return [];
    if (Reason === undefined) return targets;
    return targets.map((one) => (one.TargetHealth ? { ...one, TargetHealth: { State: 'UNAVAILABLE', Reason } } : one));
  }

  function openPool({ database, keepsPool }: ProxyState): void {
    if (keepsPool && database !== undefined) database.pooledSince_ms ??= state.clock.now_ms();
  }

  /** That a replica's refusal has this code, and how long a target takes to become available, are guesses. */
  function register(input: RegisterDBProxyTargetsCommandInput, region: string): readonly DBProxyTarget[] {
    const proxy = find(region, input.DBProxyName);
    const [id = ''] = input.DBClusterIdentifiers ?? input.DBInstanceIdentifiers ?? [];
    const database = state.findCluster(region, id);
    const type = input.DBClusterIdentifiers ? 'DBCluster' : 'DBInstance';
    if (database === undefined || (type === 'DBCluster') !== (database.plain === undefined))
      throw new AwsError(`${type}NotFoundFault`, `${type} ${id} not found.`);
    if (listTargets(proxy).length > 0)
      throw new AwsError('DBProxyTargetAlreadyRegisteredFault', 'The proxy has a target.');
    if (!state.acceptsReads(database) || (database.plain !== undefined && !database.takesWrites))
      throw new AwsError(`Invalid${type}StateFault`, `${id} cannot be a proxy's target in its present state.`);

    proxy.database = database;
    proxy.targets = describeTargets(database, { State: 'UNAVAILABLE', Reason: 'PENDING_PROXY_CAPACITY' });
    state.work.after([region], state.duration('proxy-target', 30, 120), () => {
      if (proxy.database !== database) return;
      proxy.targets = describeTargets(database, { State: 'AVAILABLE' });
      openPool(proxy);
    });
    return describeTargets(database, { State: 'REGISTERING' });
  }

  return {
    operations: {
      DescribeDBProxies: ({ DBProxyName }: DescribeDBProxiesCommandInput, { region }) => {
        const found = [...proxies.values()].filter(
          (one) => one.region === region && (DBProxyName === undefined || one.name === DBProxyName),
        );
        if (DBProxyName !== undefined && found.length === 0) {
          throw new AwsError('DBProxyNotFoundFault', `The specified proxy name ${DBProxyName} doesn't exist.`);
        }
        return { DBProxies: found.map(({ name, status }) => ({ DBProxyName: name, Status: status })) };
      },
      DescribeDBProxyTargets: ({ DBProxyName }: DescribeDBProxyTargetsCommandInput, { region }) => ({
        Targets: listTargets(find(region, DBProxyName)),
      }),
      RegisterDBProxyTargets: (input: RegisterDBProxyTargetsCommandInput, { region }) => ({
        DBProxyTargets: register(input, region),
      }),
      DescribeDBProxyEndpoints: ({ DBProxyEndpointName }: DescribeDBProxyEndpointsCommandInput, { region }) => {
        const DBProxyEndpoints = [...proxies.values()]
          .filter((one) => one.region === region)
          .flatMap(({ name, endpoints }) =>
            endpoints.map((one) => ({ DBProxyEndpointName: one, DBProxyName: name, Status: 'available' })),
          )
          .filter((one) => (DBProxyEndpointName ?? one.DBProxyEndpointName) === one.DBProxyEndpointName);
        if (DBProxyEndpointName !== undefined && DBProxyEndpoints.length === 0) {
          throw new AwsError('DBProxyEndpointNotFoundFault', `The endpoint ${DBProxyEndpointName} doesn't exist.`);
        }
        return { DBProxyEndpoints };
      },
    },
    seedProxy: (region, name, status, endpoints = [], targets = []) => {
      const database = state.findCluster(region, targets[0]?.RdsResourceId ?? '');
      proxies.set(`${region}/${name}`, { region, name, status, endpoints, targets, database });
    },
    isProxyOpen: (region, name) => {
      const proxy = proxies.get(`${region}/${name}`);
      return proxy && listTargets(proxy).some(({ TargetHealth }) => TargetHealth?.State === 'AVAILABLE');
    },
    keepProxyPool: (region, name) => {
      find(region, name).keepsPool = true;
      openPool(find(region, name));
    },
    failProxy: (region, name, reason) => {
      find(region, name).failure = reason;
    },
  };
}

const describeTargets = ({ id, instances, plain }: ClusterState, TargetHealth: TargetHealth): DBProxyTarget[] => [
  ...(plain ? [] : [{ Type: 'TRACKED_CLUSTER', RdsResourceId: id } as const]),
  ...instances.map((instance) => ({ Type: 'RDS_INSTANCE', RdsResourceId: instance.id, TargetHealth }) as const),
];
