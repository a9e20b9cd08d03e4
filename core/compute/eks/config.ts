import type { Config, KeyProblem } from '../../base/config/schema.ts';
import { type EksCluster, type EksDeployment, listEksClusters } from './clusters.ts';

export function checkEksServices(config: Config): readonly KeyProblem[] {
  const clusters = listEksClusters(config);
  const homeDeployments = clusters
    .flatMap(({ deployments }) => deployments)
    .filter(({ path }) => path.at(-1) === 'home');
  return [...clusters.flatMap(checkOneVpc), ...homeDeployments.flatMap(checkBounds)];
}

const toVpcKey = (vpc: EksCluster['vpc']): string =>
  [...(vpc?.subnets ?? []), ...(vpc?.securityGroups ?? [])].sort().join();

/** Rejects different `vpc` values for one cluster, because its services share one pair of Lambda functions. */
function checkOneVpc({ cluster, deployments }: EksCluster): readonly KeyProblem[] {
  const [first, ...others] = deployments.filter(({ vpc }) => vpc !== undefined);
  return others
    .filter(({ vpc }) => toVpcKey(vpc) !== toVpcKey(first?.vpc))
    .map(({ path, vpc }) => ({
      path: [...path, 'vpc'],
      value: vpc,
      fix: `make it the same as ${first?.path.join('.')}.vpc, or leave it out: Muster reaches the cluster ${cluster} from one network`,
    }));
}

/**
 * Rejects bounds of 0, which a Kubernetes autoscaler does not accept. `min: 0` is allowed with `desired: 0`, because
 * the autoscaler is inactive while its Deployment has no replicas.
 */
const checkBounds = ({ service, path }: EksDeployment): readonly KeyProblem[] =>
  (['active', 'idle'] as const).flatMap((state) => {
    const { min, desired, max } = service[state];
    const toProblem = (key: string, fix: string) => [{ path: [...path.slice(0, -1), state, key], value: 0, fix }];
    if (max === 0)
      return toProblem('max', 'write at least 1: Kubernetes takes no maximum of 0. `desired: 0` stops all pods');
    return min === 0 && desired > 0
      ? toProblem('min', 'write at least 1, or make desired 0: Kubernetes takes no minimum of 0 for pods that run')
      : [];
  });
