import type { World } from '../sandbox/world/world.ts';

const RECORDS_PER_BATCH = 500;
/** Route 53 takes 100 changes a second. */
const BATCH_PAUSE_MS = 5_000;

/** Adds records to the zone of the applications, so that each listing of that zone pays for them. */
export async function addUnrelatedRecords({ endpoint, clock }: World, zoneId: string, count: number): Promise<void> {
  for (let first = 0; first < count; first += RECORDS_PER_BATCH) {
    if (first > RECORDS_PER_BATCH) await clock.sleep(BATCH_PAUSE_MS);
    const Changes = Array.from({ length: RECORDS_PER_BATCH }, (_, index) => ({
      Action: 'CREATE',
      ResourceRecordSet: {
        Name: `host-${first + index}.example.com`,
        Type: 'CNAME',
        TTL: 300,
        ResourceRecords: [{ Value: `site-${first + index}.example.net` }],
      },
    }));
    const input = { HostedZoneId: zoneId, ChangeBatch: { Changes } };
    await endpoint.invoke('us-east-1', 'route-53', 'ChangeResourceRecordSets', input, {
      name: 'seed',
      region: undefined,
    });
  }
}
