import type { DatabaseObserved } from '../../core/aws/topology.ts';
import { known } from '../../core/base/observed.ts';
import { orientAppForMove } from '../../core/plan/direction.ts';
import { planFailback } from '../../core/plan/failback.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import { hashTerms } from '../../core/plan/terms.ts';
import {
  buildTerms,
  buildTopology,
  getShop,
  HOME,
  HOME_CLUSTER,
  hashText,
  listMembers,
  observedDatabase,
  observedService,
  STANDBY,
} from './fixture.ts';

/** Builds the global cluster after a promote: the writer is in the standby, and home's cluster follows it. */
export const moved = (change: Partial<DatabaseObserved> = {}): DatabaseObserved =>
  observedDatabase({ members: listMembers('standby'), ...change });

/** Builds the same global cluster as RDS reports it at home. `standbyCluster` is home's, because it takes over. */
export const movedAtHome = (change: Partial<DatabaseObserved> = {}): DatabaseObserved =>
  moved({
    standbyCluster: known({
      arn: HOME_CLUSTER,
      status: 'available',
      engineVersion: '16.4',
      instances: [{ id: 'shop-use1-1', status: 'available' }],
    }),
    ...change,
  });

/** Builds what Muster observes before a failback: the standby serves, and home is healthy and follows it. */
export const buildFailbackTopology = (change: Partial<Topology> = {}): Topology =>
  buildTopology('healthy', {
    database: known(moved()),
    homeDatabase: known(movedAtHome()),
    standbyServices: [
      known(observedService({ running: 6, desired: 6 })),
      known(observedService({ name: 'orders', running: 3, desired: 3 })),
    ],
    homeServices: [
      known(observedService({ region: HOME, running: 0, desired: 0 })),
      known(observedService({ name: 'orders', region: HOME, running: 0, desired: 0 })),
    ],
    traffic: known({ answer: 'standby', addresses: ['192.0.2.2'] }),
    ...change,
  });

/** Plans a failback of `shop` with the real planner. */
export function buildFailbackPlanAndFacts(change: Partial<Topology> = {}, app = getShop(), terms = buildTerms(app)) {
  const result = planFailback('shop', app, buildFailbackTopology(change), hashTerms(terms, hashText));
  if (!result.ok) throw new Error(`${result.failure.sentence} ${result.failure.next}`);
  return result.value;
}

/** Returns the application as the steps of a failback see it, with `home` and `standby` swapped. */
export const shopHome = (app = getShop()) => orientAppForMove(app, { from: STANDBY });
