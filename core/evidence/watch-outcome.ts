import type { LedgerEvent } from '../events/events.ts';

declare module '../events/events.ts' {
  interface EventData {
    /**
     * The watch began to fail for an application, or works again if `failure` is null. Has its own watch# stream. In
     * the stream `_runs/readiness`, it says the same of the hourly checks, and `failure` is a `ReadinessLapse`.
     */
    'watch-ran': { readonly failure: string | null };
  }
}

/** The first of the watch's failed runs for an application, if none has passed since. */
export interface WatchFailure {
  readonly since: string;
  readonly why: string;
}

export const getOutcomeStreamName = (application: string): string => `${application}/runs`;

export function findWatchFailure(events: readonly LedgerEvent[]): WatchFailure | undefined {
  const last = events.findLast((event) => event.type === 'watch-ran');
  return last === undefined || last.data.failure === null ? undefined : { since: last.at, why: last.data.failure };
}
