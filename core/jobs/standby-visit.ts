import type { ApplicationConfig } from '../base/config/schema.ts';
import type { LedgerEvent } from '../events/events.ts';
import type { RecordedPlacement } from '../evidence/placement-history.ts';
import type { DatedJobsNote, JobsNotes } from './move-jobs.ts';

/** The last time that the watch saw DNS lead users to the standby, with or without a move. */
export interface StandbyVisit {
  readonly since: string;
  readonly lastSeenAt: string;
  readonly isHomeLost: boolean;
}

/** What the reconciler has noted of the jobs of a visit that no move covers. */
export interface VisitJobs {
  /** The start of the visit. */
  readonly since: string;
  /** By each queue's name at home. */
  readonly queues: Readonly<Record<string, JobsNotes>>;
}

declare module '../events/events.ts' {
  interface EventData {
    /** In `shape#<application>/jobs`. Each event has all queues, so that readers need only the newest. */
    'jobs-observed': VisitJobs;
  }
}

export const findStandbyVisit = (
  watched: RecordedPlacement | undefined,
  { home }: ApplicationConfig,
): StandbyVisit | undefined =>
  watched?.standbyVisit && { ...watched.standbyVisit, isHomeLost: home in watched.lostSince };

/** Returns the newest record, or an empty one if that is of an earlier visit. */
export function findVisitJobs(events: readonly LedgerEvent[], { since }: StandbyVisit): VisitJobs {
  const event = events.at(-1);
  return event?.type === 'jobs-observed' && event.data.since === since ? event.data : { since, queues: {} };
}

export function addVisitNote({ since, queues }: VisitJobs, note: DatedJobsNote): VisitJobs {
  const { count = 0, news } = queues[note.queue] ?? {};
  return {
    since,
    queues: { ...queues, [note.queue]: { count: count + 1, last: note, news: note.isNews ? note : news } },
  };
}
