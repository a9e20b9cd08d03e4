import { loadMachines } from '../cli/artifacts.ts';
import type { Audit } from '../cli/audit/result.ts';
import { openSimulatedAccount, REGIONS, ZONE_ID } from '../sandbox/audit/account.ts';
import type { World } from '../sandbox/world/world.ts';
import { buildCli } from '../scripts/build-cli.ts';
import { measurePeakMemory } from './peak-memory.ts';

export const UNRELATED_RECORDS = 2_000;
const RECORDS_PER_BATCH = 500;
/** Route 53 takes 100 changes a second. */
const BATCH_PAUSE_MS = 5_000;

export interface AuditLoad {
  readonly ready: number;
  /** As the simulated AWS has recorded them, with retries. */
  readonly calls: number;
  readonly throttledCalls: number;
  readonly took_s: number;
  /** The largest resident size of the command's process. The simulator runs in another. */
  readonly memory_mb: number;
}

/** Runs the built `muster audit` on a simulated account, in which it must find the applications by itself. */
export async function measureAudit(count: number): Promise<AuditLoad> {
  const muster = await buildCli();
  const names = Array.from({ length: count }, (_, index) => `billing-${String(index + 1).padStart(3, '0')}`);
  const { world, environment, standbyUrls, close } = await openSimulatedAccount(names, await loadMachines(), {
    hasRates: true,
  });
  try {
    await addUnrelatedRecords(world);
    const [callsBefore, start_ms] = [world.calls.length, Date.now()];
    const urls = [...standbyUrls].map(([name, url]) => `--standby-url=${name}=${url}`);
    const args = [
      'audit',
      '--home',
      REGIONS.home,
      '--standby',
      REGIONS.standby,
      '--json',
      '--html',
      '/dev/null',
      ...urls,
    ];
    const { out, memory_mb } = await measurePeakMemory([muster, ...args], environment);
    const { applications }: Audit = JSON.parse(out);
    const calls = world.calls.slice(callsBefore);
    return {
      ready: applications.filter(({ verdict }) => verdict === 'ready').length,
      calls: calls.length,
      throttledCalls: calls.filter(({ outcome }) => /Throttl|TooManyRequests/.test(outcome)).length,
      took_s: Math.round((Date.now() - start_ms) / 1000),
      memory_mb,
    };
  } finally {
    await close();
  }
}

/** They share the zone of the applications, so each listing of that zone pays for them. */
async function addUnrelatedRecords({ endpoint, clock }: World): Promise<void> {
  for (let first = 0; first < UNRELATED_RECORDS; first += RECORDS_PER_BATCH) {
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
    const input = { HostedZoneId: ZONE_ID, ChangeBatch: { Changes } };
    await endpoint.invoke('us-east-1', 'route-53', 'ChangeResourceRecordSets', input, {
      name: 'seed',
      region: undefined,
    });
  }
}
