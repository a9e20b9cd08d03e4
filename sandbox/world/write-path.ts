import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { servesBoth } from '../../core/base/config/serves.ts';
import type { WritesThrough } from '../application/application.ts';

/** Without a database there is nothing to write through. Where both regions serve, a cluster's own endpoint must forward. */
export function getConfiguredWay(app: ApplicationConfig): WritesThrough {
  const { database } = app;
  if (database.kind === 'none' || (database.kind === 'aurora-global' && database.writesThrough === 'global'))
    return 'global-endpoint';
  return servesBoth(app) ? 'write-forwarding' : 'own-cluster';
}
