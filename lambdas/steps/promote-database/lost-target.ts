import type { DatabaseObserved } from '../../../core/aws/topology.ts';
import { known, type Observed, unknown } from '../../../core/base/observed.ts';
import { isIdle } from '../../../core/data/database-state.ts';
import { needsWritesStopped } from '../../../core/data/kinds.ts';
import { getClientOptions } from '../../base/client-options.ts';
import { STANDARD_RETRY } from '../../base/clients.ts';
import { getDatabaseClient } from '../../data/kinds.ts';
import type { StepContext } from '../../engine/runner/step.ts';

/** Returns whether the target of a switchover is lost. AWS demotes the old writer first, so that one knows how it ended. */
export const hasLostTarget = ({ operation: { lostRegion, plan } }: StepContext): boolean =>
  lostRegion?.region === plan.to && plan.database.method === 'switchover' && !needsWritesStopped(plan);

/** Returns the database as the old region has it, if AWS has given up the switchover. People can then abort. */
export async function observeOldWriter({ app, operation }: StepContext): Promise<Observed<DatabaseObserved>> {
  const { database, from, to } = operation.plan;
  const membership = await getDatabaseClient(app).observeMembers(from, getClientOptions(app, STANDARD_RETRY));
  const unobserved = unknown(`${to} does not answer`);
  const isWriter = membership?.members.some((member) => member.region === from && member.isWriter) === true;
  if (membership === undefined || !isWriter || !isIdle(membership) || database.method === 'none') return unobserved;
  const { globalCluster } = database;
  return known({ ...membership, globalCluster, standbyCluster: unobserved, homeVersion: unobserved, lag: unobserved });
}
