import type { DatabaseShape } from '../../core/data/shape.ts';
import type { Ledger } from './ledger.ts';

/** Returns the settings of home's database that the reconciler recorded while it existed, if any. */
export async function readHomeShape(ledger: Ledger, application: string): Promise<DatabaseShape | undefined> {
  const [newestRecord] = await ledger.readNewest(ledger.shape(application), 1);
  return newestRecord?.event.type === 'database-shaped' ? newestRecord.event.data.shape : undefined;
}
