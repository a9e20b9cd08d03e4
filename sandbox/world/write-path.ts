import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { servesBoth } from '../../core/base/config/serves.ts';
import type { WritesThrough } from '../application/application.ts';

/**
 * Returns the endpoint that tasks write to, according to muster.yaml. If both regions serve, a cluster endpoint implies
 * write forwarding. Without a database the result is irrelevant.
 */
export function getConfiguredWay(app: ApplicationConfig): WritesThrough {
  const { database } = app;
  if (database.kind === 'none' || (database.kind === 'aurora-global' && database.writesThrough === 'global'))
    return 'global-endpoint';
  return servesBoth(app) ? 'write-forwarding' : 'own-cluster';
}
