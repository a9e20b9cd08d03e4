import type { ApplicationConfig } from '../base/config/schema.ts';
import { servesBoth } from '../base/config/serves.ts';
import { hasActiveCounts } from '../data/dispute.ts';
import { findNewestData } from '../data/newest-data.ts';
import { toWriterPlacement } from '../plan/placement/to-placement.ts';
import type { Topology } from '../plan/placement/topology.ts';

/**
 * - `old-database`: the standby has a writer in use, and home's database does not follow it.
 * - `unobserved`: the observation cannot rule that out.
 */
export type HomeDatabaseRisk = 'old-database' | 'unobserved';

/** Returns why a deployment to home may start writers on an old database, or undefined if it cannot. Pure. */
export function findHomeDatabaseRisk(app: ApplicationConfig, topology: Topology): HomeDatabaseRisk | undefined {
  const { database, standbyServices, traffic } = topology;
  if (database === undefined) return undefined;
  const answer = traffic.known ? traffic.value.answer : undefined;
  const isStandbyUsed = answer === 'standby' || answer === 'mixed' || hasActiveCounts(app, standbyServices);
  const newest = findNewestData(app, topology);
  if (newest.holder === 'home' && newest.proof === 'only-one') return undefined;
  const writerRegion =
    database.known && newest.holder !== 'unobserved' ? toWriterPlacement(database.value, app).region : null;
  if (writerRegion === app.home) return undefined;
  if (!database.known || writerRegion === null) {
    // A fault of RDS's API must not hold a release while nothing suggests a move.
    const isAsUsual = servesBoth(app) ? answer === 'home' || answer === 'mixed' : answer === 'home' && !isStandbyUsed;
    return isAsUsual ? undefined : 'unobserved';
  }
  // After a forced failover, Aurora lists home as a member before it replicates.
  const { synchronization = 'connected' } = database.value.members.find(({ region }) => region === app.home) ?? {};
  if (newest.proof === 'replication' && synchronization === 'connected') return undefined;
  if (isStandbyUsed) return 'old-database';
  return answer === 'home' && standbyServices.every(({ known }) => known) ? undefined : 'unobserved';
}
