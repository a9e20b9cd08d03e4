import { listFurtherEntrances } from '../base/config/entrances.ts';
import type { Config } from '../base/config/schema.ts';
import type { EntranceHealth } from '../plan/health/entrance-health.ts';
import { formatList } from '../wording/block-kit.ts';
import type { EntranceNews } from './entrance-news.ts';

/** A further entrance that has paged, and has not recovered since. Those that fail together share the incident. */
export interface PagedEntrance {
  readonly application: string;
  readonly record: string;
  readonly incidentName: string;
}

declare module '../events/events.ts' {
  interface EventData {
    /** The open incidents of all applications' further entrances. It has its own `watch#` stream. */
    'entrances-paged': { readonly paged: readonly PagedEntrance[] };
  }
}

interface EntrancePage {
  readonly incidentName: string;
  readonly subject: string;
  readonly text: string;
  readonly isResolved?: true;
}

const MAX_LINE_COUNT = 20;

/**
 * Returns the health of the public names as the pager knows it: a failure counts as reported while its incident is open.
 * A name that Muster can no longer check has not recovered, so it keeps its incident. Pure.
 */
export const toPagerHealth = (
  application: string,
  entrances: readonly EntranceHealth[],
  paged: readonly PagedEntrance[],
): readonly EntranceHealth[] =>
  entrances
    .filter(({ place, state }) => place === 'users' && state !== 'unseen')
    .map((health) => ({
      ...health,
      isReported: paged.some((one) => one.application === application && one.record === health.record),
    }));

/** Returns the entrances that keep their incident: they have not recovered, and muster.yaml still has them watched. Pure. */
export const listStillPaged = (
  { applications }: Config,
  paged: readonly PagedEntrance[],
  recoveries: readonly EntranceNews[],
): readonly PagedEntrance[] =>
  paged.filter(({ application, record }) => {
    const app = applications[application];
    const entrances = app?.watch ? listFurtherEntrances(app.traffic) : [];
    const isWatched = entrances.some((one) => one.record === record && one.healthUrl !== undefined);
    return isWatched && !recoveries.some((one) => one.application === application && one.health.record === record);
  });

/** Returns one page for all failures, or undefined without any. A repeat has the same incident, so it does not ring again. */
export function formatEntrancePage(failures: readonly EntranceNews[]): EntrancePage | undefined {
  const [first] = failures;
  if (first === undefined) return undefined;

  const names = [...new Set(failures.map(({ application }) => application))];
  const subject =
    failures.length === 1
      ? `Muster: an entrance of ${first.application} fails: ${first.health.record}`
      : `Muster: ${failures.length} entrances of ${formatList(names, 3)} fail`;
  const lines = failures.map(({ application, health }) => `${application}: ${health.record} fails (${health.detail})`);
  const text = [
    `${formatList(lines, MAX_LINE_COUNT)}.`,
    'These users are not served. Check the service behind each name first: a move takes a whole application along.',
    `In a terminal: npx --no-install muster status${names.length === 1 ? ` ${first.application}` : ''}`,
  ].join('\n');
  return { incidentName: `entrance-${first.health.record}-${first.health.since}`, subject, text };
}

/** Returns a page that closes each incident of `paged` that has no entrance left in `stillPaged`. Pure. */
export const listResolvedPages = (
  paged: readonly PagedEntrance[],
  stillPaged: readonly PagedEntrance[],
): readonly EntrancePage[] =>
  [...new Map(paged.map((one) => [one.incidentName, one])).values()]
    .filter(({ incidentName }) => !stillPaged.some((one) => one.incidentName === incidentName))
    .map(({ application, incidentName }) => ({
      incidentName,
      subject: `Muster: the incident about an entrance of ${application} is over`,
      text: 'Each entrance of this incident passes its check again, unless it was removed from the watch in muster.yaml.',
      isResolved: true,
    }));
