import { ACMClient, DescribeCertificateCommand } from '@aws-sdk/client-acm';
import type { AccountReader } from './account/reader.ts';
import { findBalancersForGroups } from './balancers.ts';
import type { AliasOrCname, LoadBalancer, RegionInventory } from './inventory.ts';
import { readListeners } from './listeners.ts';

/**
 * Adds the domain names on each load balancer's certificates to a region's inventory. Reads only the certificates of
 * load balancers that no DNS record points to.
 */
export async function addCertificateNames(
  inventory: RegionInventory,
  records: readonly AliasOrCname[],
  reader: AccountReader,
): Promise<RegionInventory> {
  const targetGroupArns = [...inventory.services.items, ...inventory.scalingGroups.items].flatMap(
    (each) => each.targetGroupArns,
  );
  const balancersWithoutRecord = findBalancersForGroups(targetGroupArns, inventory).filter(
    ({ host }) => !records.some((record) => record.target === host),
  );
  const namesByBalancer = new Map<LoadBalancer, readonly string[]>();
  // Read sequentially: a large account has hundreds of load balancers, and parallel calls would be throttled.
  for (const balancer of balancersWithoutRecord)
    namesByBalancer.set(balancer, await readCertificateNames(balancer.arn, inventory.region, reader));
  const items = inventory.loadBalancers.items.map((item) => {
    const names = namesByBalancer.get(item);
    return names === undefined ? item : { ...item, certificates: { names, hostedZoneId: undefined } };
  });
  return { ...inventory, loadBalancers: { ...inventory.loadBalancers, items } };
}

async function readCertificateNames(
  balancerArn: string,
  region: string,
  reader: AccountReader,
): Promise<readonly string[]> {
  const acm = reader.getClient(ACMClient, region);
  const listeners = await readListeners(balancerArn, region, reader);
  const arns = listeners
    .flatMap((listener) => listener.Certificates ?? [])
    .flatMap((certificate) => certificate.CertificateArn ?? []);
  const names: string[] = [];
  // Skip certificates that were uploaded to IAM, because ACM cannot describe them.
  for (const CertificateArn of new Set(arns.filter((arn) => arn.includes(':acm:')))) {
    const { items } = await reader.list(region, 'acm:DescribeCertificate', async () => {
      const { Certificate } = await acm.send(new DescribeCertificateCommand({ CertificateArn }));
      return [Certificate?.DomainName ?? [], Certificate?.SubjectAlternativeNames ?? []].flat();
    });
    names.push(...items);
  }
  return [...new Set(names)];
}
