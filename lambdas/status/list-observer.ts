import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { lacksZoneRole } from '../../core/base/config/zone-roles.ts';
import { isDenied } from '../../core/base/observed.ts';
import { isFailure } from '../../core/plan/assessment/assess-move.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import { getTrafficRules } from '../../core/traffic/kinds.ts';
import { type ObservationLimits, STATUS_LIMITS } from '../plan/limits.ts';
import { type ObserveTopology, observeTopology } from '../plan/observe.ts';
import { repeatMissedProbe } from './missed-probe.ts';

/** Route 53 throttles an account, so a list reads the DNS records of only this many applications. */
const MAX_RECORD_READS = 3;

/**
 * Returns the observer for one round of a list. If Route 53 fails all of its few reads, that also counts for the other
 * applications whose records a move changes.
 */
export function createListObserver(): ObserveTopology {
  const reads: Promise<Topology>[] = [];
  const observe = async (name: string, app: ApplicationConfig, limits: ObservationLimits): Promise<Topology> => {
    if (getTrafficRules(app.traffic).isRoutedHome === null) return observeTopology(name, app, limits);
    if (reads.length < MAX_RECORD_READS) {
      const read = observeTopology(name, app, { ...limits, dnsRecordScope: 'moved' });
      reads.push(read);
      return read;
    }
    const [topology, ...samples] = await Promise.all([observeTopology(name, app, limits), ...reads]);
    const [failure, ...others] = samples.flatMap(({ recordSets }) =>
      isFailure(recordSets) && !isDenied(recordSets) && !lacksZoneRole(recordSets) ? recordSets : [],
    );
    return failure && others.length === MAX_RECORD_READS - 1 ? { ...topology, recordSets: failure } : topology;
  };
  return async (name, app, limits = STATUS_LIMITS) => repeatMissedProbe(app, await observe(name, app, limits));
}
