import * as v from 'valibot';
import type { ReadAws } from '../../../checks/check.ts';
import { listSchema } from '../../../checks/response-schemas.ts';
import { type RegionalEcsService, readEcsService } from './services.ts';

const Subnet = v.object({
  SubnetId: v.string(),
  VpcId: v.string(),
  AvailabilityZone: v.string(),
  AvailableIpAddressCount: v.number(),
});
export type Subnet = v.InferOutput<typeof Subnet>;

/** Returns the subnets from which a service's tasks get their addresses. Empty if they use those of their instances. */
export async function readSubnets(read: ReadAws, service: RegionalEcsService): Promise<readonly Subnet[]> {
  const { networkConfiguration } = await readEcsService(read, service);
  const { subnets = [] } = networkConfiguration?.awsvpcConfiguration ?? {};
  return subnets.length === 0 ? [] : readSubnetsById(read, service.region, subnets);
}

export function readSubnetsById(read: ReadAws, region: string, ids: readonly string[]): Promise<readonly Subnet[]> {
  const input = { SubnetIds: ids.toSorted() };
  return read({ action: 'ec2:DescribeSubnets', region, input, schema: listSchema('Subnets', Subnet) });
}
