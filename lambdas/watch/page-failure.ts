import { toEvents } from '../../core/events/events.ts';
import { findMember } from '../../core/watch/alert-members.ts';
import { findPageFailure } from '../aws/pager.ts';
import { getPageFailureStream, readWatchHistory } from './draw-alert.ts';
import type { WatchTarget } from './watch-target.ts';

/**
 * Waits for an outage's page and post, and then shows in the alert whether the page failed. Throws only after that, so
 * that a failed page does not interrupt the post, or the reverse.
 */
export async function awaitPageAndPost(
  target: WatchTarget,
  page: Promise<'sent' | undefined> | undefined,
  post?: Promise<void>,
): Promise<void> {
  const [paged, posted] = await Promise.allSettled([page, post]);
  const error = paged.status === 'rejected' ? findPageFailure(paged.reason) : undefined;
  if (error !== undefined || (paged.status === 'fulfilled' && paged.value === 'sent'))
    await showPageOutcome(target, error);
  for (const result of [paged, posted]) if (result.status === 'rejected') throw result.reason;
}

async function showPageOutcome(target: WatchTarget, error: string | undefined): Promise<void> {
  const { app, ledger, name, queueAlert } = target;
  const stream = getPageFailureStream(ledger, name);
  const [last] = toEvents(await ledger.readNewest(stream, 1));
  const shownSeq = last?.type === 'page-failure-shown' && last.data.error !== null ? last.data.alertSeq : undefined;
  if (error === undefined && shownSeq === undefined) return;
  const history = await readWatchHistory(target);
  const post = history.findLast((event) => event.type === 'watch-told');
  const member = post && findMember({ name, app, history }, post.data);
  if (post === undefined || member === undefined || (error !== undefined && shownSeq === post.seq)) return;
  const news = { ...member, history, pageFailure: error };
  const isShown = (await queueAlert(app.home, news)).includes(news);
  // The next run retries a failed page, and so this edit. After a sent page, any later edit drops the line.
  if (!isShown && error !== undefined) return;
  const data = { alertSeq: post.seq, error: error ?? null };
  await ledger.append(stream, () => ({ type: 'page-failure-shown', by: 'muster', data }));
}
