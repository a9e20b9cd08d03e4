import { truncateText } from '../../core/base/shorten.ts';
import type { Alert } from '../../core/watch/alerts.ts';
import { collectWatchEvidence } from '../../core/watch/availability.ts';
import { findCoveringMute } from '../../core/watch/muted-outage.ts';
import { shouldAnnounceAlert } from '../../core/watch/notifications.ts';
import { markOpenFailback } from '../../core/watch/watch-context.ts';
import type { ObservationClients } from '../plan/fleet.ts';
import { readWatchHistory } from './draw-alert.ts';
import { loadMaintenance } from './maintenance.ts';
import { postWatchMessage } from './notify.ts';
import { observeDataAdvice } from './watch-databases.ts';
import { loadWatchContext, observeWatchTarget, type WatchTarget } from './watch-target.ts';

/** Limits text from other tools' alerts in the ledger. */
const MAX_ALERT_LENGTH = 500;

/**
 * Checks an application and reports an alert from another tool. Most alerts during an outage are dropped at once,
 * because the outage was already reported.
 */
export async function handleAlert(
  target: WatchTarget,
  { by, says, sentAt }: Alert,
  clients: ObservationClients,
): Promise<void> {
  const { ledger, name, app } = target;
  const history = await readWatchHistory(target);
  if (!shouldAnnounceAlert(sentAt, history)) return;
  const { intendedRegion, isMoveAffectingUsers, newestOperation } = await loadWatchContext(target);
  if (isMoveAffectingUsers) return;
  const placement = await observeWatchTarget(target, clients);
  const maintenance = await loadMaintenance(target, placement, intendedRegion);
  const [mute, lock] = [findCoveringMute(maintenance), maintenance.lock];
  const evidence = {
    ...(mute && { mute }),
    ...(lock && { lock }),
    ...collectWatchEvidence(placement, app, intendedRegion),
    ...(await observeDataAdvice(target, placement)),
    ...markOpenFailback(newestOperation),
  };
  const receivedAlert = { by, says: truncateText(says, MAX_ALERT_LENGTH), sentAt, ...evidence, looked: '1 check' };
  await ledger.append(ledger.watch(name), () => ({ type: 'alert-heard', by: 'muster', data: receivedAlert }));
  await postWatchMessage(target, receivedAlert, history);
}
