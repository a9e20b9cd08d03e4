import type { DatabaseObserved } from '../../core/aws/topology.ts';
import { known } from '../../core/base/observed.ts';
import { hashTerms } from '../../core/engine/approvals/terms.ts';
import { orientAppForMove } from '../../core/plan/direction.ts';
import { planFailback } from '../../core/plan/failback.ts';
import type { Topology } from '../../core/plan/placement/topology.ts';
import {
  database,
  digest,
  HOME,
  HOME_CLUSTER,
  members,
  STANDBY,
  service,
  shop,
  termsWith,
  topology,
} from './fixture.ts';

/** The application after a promote: it runs in the standby region, and home's cluster follows the writer there. */
export const moved = (change: Partial<DatabaseObserved> = {}): DatabaseObserved =>
  database({ members: members('standby'), ...change });

/** The same as home's RDS has it: home's cluster is the one that takes over. */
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

/** What is observed for the way home. */
export const seenForHome = (change: Partial<Topology> = {}): Topology =>
  topology('healthy', {
    database: known(moved()),
    homeDatabase: known(movedAtHome()),
    standbyServices: [
      known(service({ running: 6, desired: 6 })),
      known(service({ name: 'orders', running: 3, desired: 3 })),
    ],
    homeServices: [
      known(service({ region: HOME, running: 0, desired: 0 })),
      known(service({ name: 'orders', region: HOME, running: 0, desired: 0 })),
    ],
    traffic: known({ answer: 'standby', addresses: ['192.0.2.2'] }),
    ...change,
  });

/** The plan of the way home, as people are asked about it. */
export function plannedHome(change: Partial<Topology> = {}, app = shop(), terms = termsWith(app)) {
  const result = planFailback('shop', app, seenForHome(change), hashTerms(terms, digest));
  if (!result.ok) throw new Error(`${result.failure.sentence} ${result.failure.next}`);
  return result.value;
}

/** The application as a step sees it on the way home. */
export const shopHome = (app = shop()) => orientAppForMove(app, { from: STANDBY });
