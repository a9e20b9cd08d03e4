import { openSimulatedAccount, REGIONS } from '../../sandbox/audit/account.ts';
import { DEMO_APPLICATIONS, plantDemoFaults } from '../../sandbox/audit/demo-faults.ts';
import { loadMachines } from '../artifacts.ts';
import type { AuditOptions, AuditSource } from './run.ts';

/** Runs an audit on a simulated account with typical faults. Removes the user's AWS variables from this process for good. */
export async function withDemoAccount<T>(
  audit: (source: AuditSource, options: AuditOptions) => Promise<T>,
): Promise<T> {
  const { world, environment, standbyUrls, close } = await openSimulatedAccount(
    DEMO_APPLICATIONS,
    await loadMachines(),
    { hasRates: false },
  );
  try {
    plantDemoFaults(world);
    // Delete the user's AWS variables. A profile or a per-service endpoint would override the demo's keys and endpoint.
    for (const name of Object.keys(process.env)) if (/^AWS_(?!SDK_JS_)/i.test(name)) delete process.env[name];
    Object.assign(process.env, environment);
    return await audit({ pair: REGIONS, stateFiles: [] }, { standbyUrls, isPaced: false });
  } finally {
    await close();
  }
}
