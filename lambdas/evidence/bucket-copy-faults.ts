import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { StoreCopyFaults } from '../../core/data/store.ts';
import { listStoresOfKind } from '../../core/data/stores.ts';
import { getCopyFaultsStreamName } from '../../core/evidence/known-faults.ts';
import type { Ledger } from '../ledger/ledger.ts';

/** Returns the replication faults of home's buckets that the watch last recorded. Empty if the watch is off. */
export async function readBucketCopyFaults(
  ledger: Pick<Ledger, 'readNewest' | 'watch'>,
  application: string,
  app: ApplicationConfig,
): Promise<readonly StoreCopyFaults[]> {
  if (!app.watch || listStoresOfKind(app, 's3-bucket').length === 0) return [];
  const [lastRecord] = await ledger.readNewest(ledger.watch(getCopyFaultsStreamName(application)), 1);
  return lastRecord?.event.type === 'copy-faults-observed' ? lastRecord.event.data.stores : [];
}
