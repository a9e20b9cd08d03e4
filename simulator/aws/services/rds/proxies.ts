import type {
  DBProxyTarget,
  DescribeDBProxiesCommandInput,
  DescribeDBProxyEndpointsCommandInput,
  DescribeDBProxyTargetsCommandInput,
} from '@aws-sdk/client-rds';
import { AwsError, type Operation } from '../../service.ts';

export interface Proxies {
  readonly operations: Readonly<Record<string, Operation>>;
  /** Creates or replaces a proxy. `endpoints` names its endpoints other than the default endpoint. */
  seedProxy(
    region: string,
    name: string,
    status: string,
    endpoints?: readonly string[],
    targets?: readonly DBProxyTarget[],
  ): void;
}

interface SeededProxy {
  readonly region: string;
  readonly name: string;
  readonly status: string;
  readonly endpoints: readonly string[];
  readonly targets: readonly DBProxyTarget[];
}

/** Simulates RDS Proxy with seeded proxies, which carry no connections. API reference, DescribeDBProxies. */
export function createProxies(): Proxies {
  const proxies = new Map<string, SeededProxy>();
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
      DescribeDBProxyTargets: ({ DBProxyName }: DescribeDBProxyTargetsCommandInput, { region }) => {
        const proxy = proxies.get(`${region}/${DBProxyName}`);
        if (proxy === undefined)
          throw new AwsError('DBProxyNotFoundFault', `The specified proxy name ${DBProxyName} doesn't exist.`);
        return { Targets: proxy.targets };
      },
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
      proxies.set(`${region}/${name}`, { region, name, status, endpoints, targets });
    },
  };
}
