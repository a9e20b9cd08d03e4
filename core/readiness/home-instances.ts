import type { InstanceSize } from '../aws/instance-sizes.ts';
import type { ApplicationConfig, Config, DatabaseConfig } from '../base/config/schema.ts';
import type { Side } from '../base/side.ts';
import type { ReadAws } from '../checks/check.ts';
import { readLargestInstance } from '../data/aurora-global/checks/instance-class.ts';

type InstanceSizeReader = (read: ReadAws, app: ApplicationConfig, side: Side) => Promise<InstanceSize | undefined>;
/** Readers for the database kinds whose plans compare the instance sizes of the two regions. */
const INSTANCE_SIZE_READERS: Readonly<Partial<Record<DatabaseConfig['kind'], InstanceSizeReader>>> = {
  'aurora-global': readLargestInstance,
};

/**
 * Returns the size of home's largest database instance, by application. Keeps the previous size if the read fails.
 * Never rejects.
 */
export async function sampleHomeInstanceSizes(
  fleet: Config['applications'],
  previousSizes: Readonly<Record<string, InstanceSize>>,
  getReader: (app: ApplicationConfig) => Promise<ReadAws>,
): Promise<Readonly<Record<string, InstanceSize>>> {
  const entries = Object.entries(fleet).map(async ([name, app]) => {
    const sizePromise = INSTANCE_SIZE_READERS[app.database.kind]?.(await getReader(app), app, 'home');
    const size = sizePromise && ((await sizePromise.catch(() => undefined)) ?? previousSizes[name]);
    return size === undefined ? [] : [[name, { class: size.class, maxAcu: size.maxAcu }] as const];
  });
  return Object.fromEntries((await Promise.all(entries)).flat());
}
