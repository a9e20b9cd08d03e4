import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Stream } from '../../core/base/streams.ts';
import { toEvents } from '../../core/events/events.ts';
import { findStandbyVisit, findVisitJobs, type StandbyVisit, type VisitJobs } from '../../core/jobs/standby-visit.ts';
import { doJobsFollow } from '../../core/plan/job-notices.ts';
import { tryCall } from '../base/errors.ts';
import { readPlacements } from '../evidence/placement-history.ts';
import type { Ledger } from '../ledger/ledger.ts';

/** Returns the last visit, if its jobs would follow and the ledger answers. */
export async function readStandbyVisit(
  ledger: Ledger,
  application: string,
  app: ApplicationConfig,
): Promise<StandbyVisit | undefined> {
  if (!doJobsFollow(app, 'standby')) return undefined;
  const records = await tryCall(readPlacements(ledger, application, 1));
  return records.ok ? findStandbyVisit(records.value[0], app) : undefined;
}

export const getVisitJobsStream = (ledger: Ledger, application: string): Stream => ledger.shape(`${application}/jobs`);

export const readVisitJobs = async (ledger: Ledger, application: string, visit: StandbyVisit): Promise<VisitJobs> =>
  findVisitJobs(toEvents(await ledger.readNewest(getVisitJobsStream(ledger, application), 1)), visit);
