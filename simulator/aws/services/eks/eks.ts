import { createHash } from 'node:crypto';
import * as schemas from '@aws-sdk/client-eks';
import type { WireRequest, WireResponse } from '../../../wire.ts';
import { AwsError, type Service } from '../../service.ts';
import { page } from '../regional/input.ts';
import { RegionalWork } from '../regional/work.ts';
import { type Cluster, serveKubernetes } from './api-server.ts';
import { Workload, type WorkloadOptions, type WorkloadSeed } from './workload.ts';

interface DeploymentName {
  readonly cluster: string;
  readonly namespace: string;
  readonly deployment: string;
}

interface ApiServer {
  readonly region: string;
  respond(request: WireRequest): WireResponse;
}

interface Eks {
  readonly service: Service;
  /** Makes its cluster too, if there is none. */
  seedDeployment(seed: WorkloadSeed & DeploymentName & { readonly isPublic: boolean }): void;
  findCluster(region: string, name: string): Cluster | undefined;
  findDeployment(region: string, name: DeploymentName): Workload | undefined;
  /** Pods outside any cluster, for what a team runs on a system of its own. */
  readonly ownWorkloads: Map<string, Workload>;
  seedOwnWorkload(key: string, seed: WorkloadSeed): void;
  /** Returns the API server of this host name. */
  findHost(name: string): ApiServer | undefined;
}

export function createEks(base: Omit<WorkloadOptions, 'work'>): Eks {
  const options = { ...base, random: base.random.split('eks'), work: new RegionalWork(base.clock, base.environment) };
  const clusters = new Map<string, Cluster>();
  const hosts = new Map<string, ApiServer>();
  const ownWorkloads = new Map<string, Workload>();
  const getHostName = (region: string, name: string): string =>
    `${createHash('sha256').update(`${base.accountId} ${name}`).digest('hex').slice(0, 32)}.gr7.${region}.eks.amazonaws.com`;
  const findCluster: Eks['findCluster'] = (region, name) => clusters.get(`${region}/${name}`);
  return {
    service: {
      id: 'eks',
      schemas,
      operations: {
        ListClusters: ({ nextToken, maxResults = 100 }: schemas.ListClustersRequest, { region }) => {
          const names = [...clusters].filter(([key]) => key.startsWith(`${region}/`)).map(([, { name }]) => name);
          const { items, next } = page(names, nextToken, maxResults, 'InvalidParameterException');
          return { clusters: items, nextToken: next };
        },
        DescribeCluster: ({ name }: { readonly name: string }, { region, accountId }) => {
          const found = findCluster(region, name);
          if (found === undefined)
            throw new AwsError('ResourceNotFoundException', `No cluster found for name: ${name}.`);
          return {
            cluster: {
              name,
              arn: `arn:aws:eks:${region}:${accountId}:cluster/${name}`,
              status: 'ACTIVE',
              endpoint: `https://${getHostName(region, name)}`,
              certificateAuthority: { data: Buffer.from('the sandbox has no TLS').toString('base64') },
              accessConfig: { authenticationMode: found.authenticationMode ?? 'API_AND_CONFIG_MAP' },
              resourcesVpcConfig: { endpointPublicAccess: found.isPublic },
            },
          };
        },
      },
    },
    seedDeployment: (seed) => {
      const { region, cluster: name, isPublic } = seed;
      const cluster = findCluster(region, name) ?? { name, isPublic, deployments: new Map(), refusal: undefined };
      clusters.set(`${region}/${name}`, cluster);
      hosts.set(getHostName(region, name), { region, respond: (request) => serveKubernetes(cluster, request) });
      cluster.deployments.set(`${seed.namespace}/${seed.deployment}`, new Workload(seed, options));
    },
    findCluster,
    findDeployment: (region, { cluster, namespace, deployment }) =>
      findCluster(region, cluster)?.deployments.get(`${namespace}/${deployment}`),
    ownWorkloads,
    seedOwnWorkload: (key, seed) => void ownWorkloads.set(key, new Workload(seed, options)),
    findHost: (name) => hosts.get(name),
  };
}
