import type { ApplicationConfig } from '../base/config/schema.ts';
import { servesBoth } from '../base/config/serves.ts';
import { mayMove } from '../base/mode.ts';
import { getSide, type Side } from '../base/side.ts';
import { formatCount } from '../base/units.ts';
import { hasDatabase } from '../data/kinds.ts';
import { listStores } from '../data/stores.ts';
import type { Topology } from './placement/topology.ts';

interface Way {
  readonly from: string;
  readonly to: string;
  readonly forced: boolean;
}

/** Returns whether a side runs its own jobs although a move has left it, as a standby that serves users may. */
export const keepsOwnJobs = (app: ApplicationConfig, side: Side): boolean =>
  side === 'standby' &&
  servesBoth(app) &&
  !app.services.some((service) => 'worker' in service && service.worker) &&
  app.workers.every(({ kind }) => kind !== 'event-source-mapping');

/** Returns whether Muster sends the jobs on when the application has left this side. */
export const doJobsFollow = (app: ApplicationConfig, side: Side): boolean =>
  (app.queues ?? []).length > 0 && mayMove(app) && !keepsOwnJobs(app, side);

/** Returns the warning of a forced move, because no one is asked when its region returns. */
export function listJobWarnings({ forced, from, to }: Way, app: ApplicationConfig): readonly string[] {
  if (!forced || !doJobsFollow(app, getSide(app, from))) return [];
  const orphans = hasDatabase(app) || listStores(app).length > 0 ? ', also those whose rows were lost' : '';
  return [`Jobs in ${from} will run in ${to} when ${from} answers${orphans}.`];
}

export function listJobNotices(
  { forced, from, to }: Way,
  app: ApplicationConfig,
  { waitingJobs }: Topology,
): readonly string[] {
  if (forced || !doJobsFollow(app, getSide(app, from))) return [];
  const jobs =
    waitingJobs?.region === from ? formatCount(waitingJobs.count, 'job waits', 'jobs wait') : 'Jobs may wait';
  return [`${jobs} in ${from}. Those that are left after the move follow to ${to} within minutes.`];
}
