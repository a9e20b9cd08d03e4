import { EKSClient, paginateListClusters } from '@aws-sdk/client-eks';
import { DescribeTagsCommand, ElasticLoadBalancingV2Client, type Tag } from '@aws-sdk/client-elastic-load-balancing-v2';
import type { LoadBalancer } from '../inventory.ts';
import type { Listing } from '../search-result.ts';
import { type AccountReader, readAllPages, requireMember, splitIntoBatches } from './reader.ts';

export const readEksClusters = (region: string, reader: AccountReader): Promise<Listing<string>> =>
  reader.list(region, 'eks:ListClusters', () =>
    readAllPages(paginateListClusters({ client: reader.getClient(EKSClient, region) }, {}), (page) =>
      requireMember(page.clusters),
    ),
  );

/** DescribeTags accepts at most 20 ARNs per call (Elastic Load Balancing API reference). */
const MAX_ARNS_PER_CALL = 20;
/** The tags of the AWS Load Balancer Controller, and those of EKS Auto Mode. */
const CLUSTER_TAG = /^(elbv2\.k8s\.aws\/cluster|eks:eks-cluster-name)$/;
const STACK_TAG = /^(ingress|service)\.(k8s\.aws|eks\.amazonaws\.com)\/stack$/;

/** Adds to each load balancer the EKS cluster that created it, according to its tags. */
export async function addKubernetesOwners(
  balancers: Listing<LoadBalancer>,
  region: string,
  reader: AccountReader,
): Promise<Listing<LoadBalancer>> {
  const elb = reader.getClient(ElasticLoadBalancingV2Client, region);
  const owners = new Map<string | undefined, LoadBalancer['kubernetes']>();
  for (const batch of splitIntoBatches(balancers.items, MAX_ARNS_PER_CALL)) {
    const { items } = await reader.list(region, 'elasticloadbalancing:DescribeTags', async () => {
      const answer = await elb.send(new DescribeTagsCommand({ ResourceArns: batch.map(({ arn }) => arn) }));
      return requireMember(answer.TagDescriptions).map(({ ResourceArn, Tags = [] }) => ({
        arn: ResourceArn,
        owner: findOwner(Tags),
      }));
    });
    for (const { arn, owner } of items) owners.set(arn, owner);
  }
  return { ...balancers, items: balancers.items.map((item) => ({ ...item, kubernetes: owners.get(item.arn) })) };
}

function findOwner(tags: readonly Tag[]): LoadBalancer['kubernetes'] {
  const [cluster, stack] = [CLUSTER_TAG, STACK_TAG].map(
    (pattern) => tags.find(({ Key = '' }) => pattern.test(Key))?.Value,
  );
  return cluster ? { cluster, stack } : undefined;
}
