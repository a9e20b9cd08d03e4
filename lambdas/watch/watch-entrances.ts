import { toCanonicalJson } from '../../core/base/canonical.ts';
import { listEntranceApps, listProbedEntrances } from '../../core/base/config/entrances.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { toEvents } from '../../core/events/events.ts';
import { listEntranceHealth } from '../../core/evidence/watch-findings.ts';
import { COUNTED_CHECKS } from '../../core/plan/health/checks.ts';
import {
  ENTRANCE_PLACES,
  type EntranceHealth,
  type EntrancePlace,
  listFailingEntrances,
} from '../../core/plan/health/entrance-health.ts';
import { listPossibleUserRegions, type Placement } from '../../core/plan/placement/placement.ts';
import { isOutage, summarizeUsers } from '../../core/plan/placement/users.ts';
import {
  chooseEntranceNews,
  type EntranceNews,
  formatEntranceNews,
  listEntranceChanges,
  markExplainedFailures,
  needsReport,
} from '../../core/watch/entrance-news.ts';
import { type PagedEntrance, toPagerHealth } from '../../core/watch/entrance-pages.ts';
import { type EntranceAnswers, updateEntrance } from '../../core/watch/entrances.ts';
import { findCoveringMute } from '../../core/watch/muted-outage.ts';
import { quoteText } from '../../core/wording/block-kit.ts';
import { findPageFailure } from '../aws/pager.ts';
import { startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import { checkEntrance } from './check-entrance.ts';
import { loadMaintenance } from './maintenance.ts';
import { closeEntranceIncidents, openEntranceIncident, readPagedEntrances } from './page-entrances.ts';
import { tryPost } from './raise-alert.ts';
import { loadWatchContext, type WatchTarget } from './watch-target.ts';

/**
 * No check starts later in a run than this, so that the run ends within its minute. An application's checks do not
 * lengthen the run that has confirmed its outage.
 */
const LAST_START_MS = { served: 48_000, down: 30_000 };
/** A message waits so long for SNS, so that it can name a refused page. */
const MAX_PAGE_WAIT_MS = 5_000;

export interface ObservedTarget {
  readonly target: WatchTarget;
  readonly placement: Placement;
}

interface CheckedTarget {
  readonly target: WatchTarget;
  readonly entrances: readonly EntranceHealth[];
  readonly changes: readonly EntranceNews[];
  readonly pagerChanges: readonly EntranceNews[];
}

/**
 * Records the health of all further entrances, posts their lasting changes in one message, and pages once for the
 * public names that fail. Call it after the run's alerts, so that it takes no socket and no CPU time from them.
 */
export async function watchEntrances(
  deps: Dependencies,
  observed: readonly ObservedTarget[],
  runStart_ms: number,
): Promise<readonly PromiseSettledResult<unknown>[]> {
  const watched = observed.filter(({ target }) => listWatchedEntrances(target.app).length > 0);
  if (watched.length === 0 || Date.now() > runStart_ms + LAST_START_MS.served) return [];

  const paged = readPagedEntrances(deps.ledger);
  const [read, ...results] = await Promise.allSettled([
    paged,
    ...watched.map((one) => checkApplication(one, paged, runStart_ms)),
  ]);
  if (read.status === 'rejected') return [read, ...results];

  const checked = results.flatMap((result) => (result.status === 'fulfilled' ? (result.value ?? []) : []));
  const pagerChanges = checked.flatMap((one) => one.pagerChanges);
  const opened = openEntranceIncident(deps, read.value, pagerChanges);
  const closed = opened.then((nowPaged) => closeEntranceIncidents(deps, nowPaged, pagerChanges));
  return [...results, ...(await Promise.allSettled([closed, postEntranceChanges(deps, checked, opened)]))];
}

const listWatchedEntrances = (app: ApplicationConfig): readonly ApplicationConfig[] =>
  listEntranceApps(app).filter(({ hasHealthUrl }) => hasHealthUrl);

async function checkApplication(
  observed: ObservedTarget,
  paged: Promise<readonly PagedEntrance[]>,
  runStart_ms: number,
): Promise<CheckedTarget | undefined> {
  const { target, placement } = observed;
  const { app, ledger, name } = target;
  const earlier = listEntranceHealth(app, toEvents(await ledger.readNewest(ledger.watch(`${name}/entrances`), 1)));
  const results = await Promise.all(
    listWatchedEntrances(app).map(async (entrance) => {
      const last = earlier.filter(({ record }) => record === entrance.traffic.record);
      return { last, next: await observeEntrance(observed, entrance, last, runStart_ms) };
    }),
  );
  const entrances = markExplainedFailures(
    app,
    results.flatMap(({ last, next }) => next ?? last),
    placement,
  );
  if (toCanonicalJson(entrances) !== toCanonicalJson(earlier)) await recordEntrances(target, entrances);

  const current = entrances.filter(({ record }) => results.some(({ next }) => next?.[0]?.record === record));
  const pagerHealth = toPagerHealth(name, current, await paged);
  if (![...current, ...pagerHealth].some(needsReport) || isOutage(summarizeUsers(placement))) return undefined;
  const { intendedRegion, isMoveAffectingUsers } = await loadWatchContext(target);
  if (isMoveAffectingUsers) return undefined;

  const listChanges = (health: readonly EntranceHealth[]): readonly EntranceNews[] =>
    listEntranceChanges(name, app, health, intendedRegion, placement.at);
  const mute = findCoveringMute(await loadMaintenance(target, placement, intendedRegion));
  const unmuted = pagerHealth.filter(({ state }) => mute === undefined || state === 'passes');
  return { target, entrances, changes: listChanges(current), pagerChanges: listChanges(unmuted) };
}

/** Returns an entrance's health, or undefined if a check was not sent. A batch confirms a failure, and its end. */
async function observeEntrance(
  { target: { app }, placement }: ObservedTarget,
  entrance: ApplicationConfig,
  last: readonly EntranceHealth[],
  runStart_ms: number,
): Promise<readonly EntranceHealth[] | undefined> {
  const isDown = isOutage(summarizeUsers(placement));
  const situation = { at: placement.at, isDown, isAtHome: listPossibleUserRegions(placement).join() === app.home };
  const startBy_ms = runStart_ms + LAST_START_MS[isDown ? 'down' : 'served'];
  const check = async (places: readonly EntrancePlace[], count: number): Promise<EntranceAnswers | undefined> => {
    const answers = await Promise.all(
      places.map(async (place) => [place, await checkEntrance(entrance, place, count, startBy_ms)] as const),
    );
    return answers.every(([, answer]) => answer !== undefined) ? Object.fromEntries(answers) : undefined;
  };
  const isProbed = listProbedEntrances(app).some(({ traffic }) => traffic.record === entrance.traffic.record);
  // No failure begins during an outage, so only those that could end need a request.
  const places = ENTRANCE_PLACES.filter(
    (place) => (place === 'users' || isProbed) && (!isDown || failsAt(last, place)),
  );
  const first = await check(places, 1);
  if (first === undefined) return undefined;
  const unconfirmed = updateEntrance(entrance, first, last, situation);
  const changedPlaces = places.filter((place) => failsAt(unconfirmed, place) !== failsAt(last, place));
  const confirming = await check(changedPlaces, COUNTED_CHECKS);
  return confirming && updateEntrance(entrance, { ...first, ...confirming }, last, situation);
}

const failsAt = (entrances: readonly EntranceHealth[], place: EntrancePlace): boolean =>
  listFailingEntrances(entrances, place).length > 0;

const recordEntrances = ({ ledger, name }: WatchTarget, entrances: readonly EntranceHealth[]): Promise<unknown> =>
  ledger.append(ledger.watch(`${name}/entrances`), () => ({
    type: 'entrances-seen',
    by: 'muster',
    data: { entrances },
  }));

/** If Slack does not accept the message, the next run retries. */
async function postEntranceChanges(
  deps: Dependencies,
  checked: readonly CheckedTarget[],
  page: Promise<unknown>,
): Promise<void> {
  const news = chooseEntranceNews(checked.flatMap(({ changes }) => changes));
  if (news.length === 0) return;

  const refusal = page.then(() => undefined, findPageFailure);
  const pageFailure = await withWaitBudget(startWaitBudget(MAX_PAGE_WAIT_MS), refusal, 'SNS does not answer');
  const pageLine = pageFailure
    ? `\n*No one has been paged yet* (${quoteText(pageFailure, 120)}). Muster keeps trying.`
    : '';

  const posted = news.map(({ health }) => health);
  const concerned = checked.filter(({ entrances }) => entrances.some((one) => posted.includes(one)));
  const audience = { ...deps, name: concerned.map(({ target }) => target.name) };
  if (!(await tryPost(audience, formatEntranceNews(news) + pageLine, `watch/entrances/${toCanonicalJson(posted)}`)))
    return;

  const markPosted = (one: EntranceHealth): EntranceHealth =>
    posted.includes(one) ? { ...one, isReported: one.state === 'fails' } : one;
  await Promise.all(concerned.map(({ target, entrances }) => recordEntrances(target, entrances.map(markPosted))));
}
