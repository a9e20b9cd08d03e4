import { READINESS_RUNS_KEY, type Stream } from '../../core/base/streams.ts';
import { chooseEntranceNews, type EntranceNews } from '../../core/watch/entrance-news.ts';
import {
  formatEntrancePage,
  listResolvedPages,
  listStillPaged,
  type PagedEntrance,
} from '../../core/watch/entrance-pages.ts';
import { publishPagerMessage } from '../aws/pager.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import type { Ledger } from '../ledger/ledger.ts';

const getStream = (ledger: Ledger): Stream => ledger.watch(`${READINESS_RUNS_KEY}/entrance-pages`);

export async function readPagedEntrances(ledger: Ledger): Promise<readonly PagedEntrance[]> {
  const [newest] = await ledger.readNewest(getStream(ledger), 1);
  return newest?.event.type === 'entrances-paged' ? newest.event.data.paged : [];
}

const recordPaged = (ledger: Ledger, paged: readonly PagedEntrance[]): Promise<unknown> =>
  ledger.append(getStream(ledger), () => ({ type: 'entrances-paged', by: 'muster', data: { paged } }));

/** Sends one page for the failures that are due, and returns all open incidents. If SNS refuses, the next run retries. */
export async function openEntranceIncident(
  { config, ledger }: Dependencies,
  paged: readonly PagedEntrance[],
  changes: readonly EntranceNews[],
): Promise<readonly PagedEntrance[]> {
  const failures = chooseEntranceNews(changes).filter(({ health }) => health.state === 'fails');
  const page = formatEntrancePage(failures);
  if (page === undefined) return paged;

  await publishPagerMessage(config, page);
  const { incidentName } = page;
  const added = failures.map(({ application, health: { record } }) => ({ application, record, incidentName }));
  await recordPaged(ledger, [...paged, ...added]);
  return [...paged, ...added];
}

/** Closes each incident whose last entrance has recovered. If SNS refuses, the next run retries. */
export async function closeEntranceIncidents(
  { config, ledger }: Dependencies,
  paged: readonly PagedEntrance[],
  changes: readonly EntranceNews[],
): Promise<void> {
  const recoveries = chooseEntranceNews(changes).filter(({ health }) => health.state === 'passes');
  const stillPaged = listStillPaged(config, paged, recoveries);
  if (stillPaged.length === paged.length) return;

  await Promise.all(listResolvedPages(paged, stillPaged).map((page) => publishPagerMessage(config, page)));
  await recordPaged(ledger, stillPaged);
}
