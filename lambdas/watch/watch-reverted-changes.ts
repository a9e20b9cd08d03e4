import { withManualAdvice } from '../../core/base/manual-advice.ts';
import type { Mute } from '../../core/evidence/mute.ts';
import type { Placement } from '../../core/plan/placement/placement.ts';
import { formatMuteLine } from '../../core/slack/messages/mute.ts';
import { findCoveringMute } from '../../core/watch/muted-outage.ts';
import {
  describeLoweredCounts,
  describeRecordSetBack,
  listLowCounts,
  mayRecordBeSetBack,
} from '../../core/watch/reverted-changes.ts';
import { escapeEntities, formatBold } from '../../core/wording/block-kit.ts';
import { loadMaintenance } from './maintenance.ts';
import { type AlertProgress, type AlertText, raiseAlert, tryPost } from './raise-alert.ts';
import { loadWatchContext, type WatchTarget } from './watch-target.ts';

interface SetBackProgress extends AlertProgress {
  readonly operation: string;
  /** The start of the mute under which the alert was posted without mentions. That post does not set `isPosted`. */
  readonly mutedAt?: string;
}

declare module '../../core/events/events.ts' {
  interface EventData {
    /**
     * Records whether the alert about a promote's reverted capacity or DNS record was posted and paged. Each of the two
     * alerts has its own `watch#` stream.
     */
    'set-back-told': SetBackProgress;
  }
}

/** Alerts once for each promote if its capacity or DNS change is reverted, even while users are still served. */
export async function watchSetBack(target: WatchTarget, placement: Placement): Promise<void> {
  const { app, name } = target;
  const lowCounts = listLowCounts(placement, app);
  if (lowCounts.length === 0 && !mayRecordBeSetBack(placement, app)) return;
  const { endedMove: move, intendedRegion } = await loadWatchContext(target);
  if (move === undefined) return;
  const start = { operation: move.id, since: placement.at, isPosted: false, isPaged: false };
  const body = describeLoweredCounts(lowCounts, move, placement.at);
  if (body !== undefined) {
    const mute = findCoveringMute(await loadMaintenance(target, placement, intendedRegion));
    return alertOnce(target, { name: 'count-set-back', headline: `${name} has lost capacity`, body }, start, mute);
  }
  const record = describeRecordSetBack(placement, app, move);
  if (record === undefined) return;
  const alert = { name: 'record-set-back', headline: `${name} has users in ${app.home} again`, body: record.says };
  // Page only if a known tool reverted the record. Otherwise people may be moving the application home by hand.
  await alertOnce(target, alert, { ...start, isPaged: !record.isToolKnown });
}

async function alertOnce(target: WatchTarget, alert: AlertText, start: SetBackProgress, mute?: Mute): Promise<void> {
  const { app, config, ledger, name } = target;
  const stream = ledger.watch(`${name}/${alert.name}`);
  const event = (await ledger.readNewest(stream, 1))[0]?.event;
  const progress = event?.type === 'set-back-told' && event.data.operation === start.operation ? event.data : start;
  if (progress.isPosted && progress.isPaged) return;
  const record = (data: SetBackProgress): Promise<unknown> =>
    ledger.append(stream, () => ({ type: 'set-back-told', by: 'muster', data }));
  if (mute === undefined) return raiseAlert(target, alert, progress, record);
  if (progress.isPosted || progress.mutedAt === mute.at) return;
  const { body, headline } = withManualAdvice(alert, name, app);
  const text = `${formatBold(`${headline}.`)} ${escapeEntities(body)}\n${formatMuteLine(config, mute)}`;
  if (await tryPost(target, text, `${stream}/muted/${mute.at}`)) await record({ ...progress, mutedAt: mute.at });
}
