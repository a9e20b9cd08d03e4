import { mayMove } from '../../core/base/mode.ts';
import { listApprovers } from '../../core/base/people.ts';
import type { RecordedPlacement } from '../../core/evidence/placement-history.ts';
import { findJobsVisit, findVisitUpdate } from '../../core/jobs/visit-jobs.ts';
import { formatMention } from '../../core/reminders/reminder-message.ts';
import { escapeEntities, formatBold } from '../../core/wording/block-kit.ts';
import { readVisitJobs } from '../jobs/standby-visit.ts';
import { tryPost } from './raise-alert.ts';
import type { WatchTarget } from './watch-target.ts';

declare module '../../core/events/events.ts' {
  interface EventData {
    /** In `watch#<application>/jobs`: the channel has the news about a visit's jobs up to this time. */
    'jobs-told': { readonly through: string };
  }
}

/** Posts what becomes of the jobs of users whom DNS alone has led to the standby, because no move has a thread for it. */
export async function watchJobs(target: WatchTarget, watched: RecordedPlacement): Promise<void> {
  const { app, config, ledger, name } = target;
  const visit = findJobsVisit(watched, app, Date.now());
  if (visit === undefined) return;

  const stream = ledger.watch(`${name}/jobs`);
  const [jobs, [told]] = await Promise.all([
    mayMove(app) ? readVisitJobs(ledger, name, visit) : undefined,
    ledger.readNewest(stream, 1),
  ]);
  const news = findVisitUpdate(app, watched, jobs, told?.event.type === 'jobs-told' ? told.event.data.through : '');
  if (news === undefined) return;

  const mentions = news.needsPeople ? listApprovers(config, name).map(({ id }) => `${formatMention(config, id)} `) : [];
  const headline = formatBold(`DNS has sent users of ${name} to ${app.standby}.`);
  const text = `${mentions.join('')}${headline} ${escapeEntities(news.text)}`;
  const isPosted = await tryPost(target, text, `${stream}/${news.through}`);
  if (isPosted)
    await ledger.append(stream, () => ({ type: 'jobs-told', by: 'muster', data: { through: news.through } }));
}
