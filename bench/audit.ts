import { loadMachines } from '../cli/artifacts.ts';
import type { Audit } from '../cli/audit/result.ts';
import { openSimulatedAccount, REGIONS, ZONE_ID } from '../sandbox/audit/account.ts';
import { buildCli } from '../scripts/build-cli.ts';
import { measurePeakMemory } from './peak-memory.ts';
import { addUnrelatedRecords } from './unrelated-records.ts';

export const UNRELATED_RECORDS = 2_000;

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
    await addUnrelatedRecords(world, ZONE_ID, UNRELATED_RECORDS);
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
