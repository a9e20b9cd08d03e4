import { getDatabaseRules } from '../../../core/data/kinds.ts';
import { listStores } from '../../../core/data/stores.ts';
import { toEvents } from '../../../core/engine/ledger.ts';
import { getReportedAvailability } from '../../../core/features/watch/notifications.ts';
import {
  findReplicationUpdate,
  listReportedReplicas,
  REPLICATION_CHECK_MINUTES,
  REPLICATION_HISTORY_LENGTH,
} from '../../../core/features/watch/replication.ts';
import { renderReplicationMessage } from '../../../core/features/watch/replication-message.ts';
import { WATCH_HISTORY_LENGTH } from '../../../core/steps/report/detected-outage.ts';
import { logError } from '../../base/log.ts';
import { readBotToken } from '../../base/secrets.ts';
import { isMessageGone } from '../../slack/notify/refusal.ts';
import { createSlack } from '../../slack/slack.ts';
import { hasMissedCopyFaults, recordCopyFaults } from './bucket-faults.ts';
import { findLaggingReplicas } from './replication.ts';
import { loadWatchContext, type WatchTarget } from './watch-target.ts';

const isReplicationCheckDue = (): boolean => Math.floor(Date.now() / 60_000) % REPLICATION_CHECK_MINUTES === 0;

/** Reports once that the standby does not follow home, and edits that message when it follows again. */
export async function watchReplication(target: WatchTarget): Promise<void> {
  const { config, environment, ledger, name, app } = target;
  if (!isReplicationCheckDue()) {
    if (hasMissedCopyFaults(name)) await recordCopyFaults(target, name, app);
    return;
  }
  if (getDatabaseRules(app).parts.length + listStores(app).length === 0) return;
  const stream = ledger.watch(`${name}/copies`);
  const history = toEvents(await ledger.readNewest(stream, REPLICATION_HISTORY_LENGTH));
  const results = await Promise.all([
    recordCopyFaults(target, name, app),
    findLaggingReplicas(app, Date.now(), listReportedReplicas(history)),
  ]);
  const behind = results.flat();
  const { isChanged, notification } = findReplicationUpdate(history, behind, Date.now());
  // After a move home resynchronises, and an operation's own messages tell about its data.
  if ((!isChanged && notification === undefined) || !(await isAtRest(target))) return;
  // A lost region copies nothing. Beside the alert of the outage, that would only confuse people.
  const watchRecords = await ledger.readNewest(ledger.watch(name), WATCH_HISTORY_LENGTH);
  if (getReportedAvailability(toEvents(watchRecords)) === 'not-served') return;
  if (isChanged) await ledger.append(stream, () => ({ type: 'copies-read', by: 'muster', data: { behind } }));
  if (notification === undefined) return;
  const slack = createSlack(await readBotToken(environment), config.slack.command, { retries: 0 });
  const message = renderReplicationMessage(name, app, notification.behind);
  const { edits } = notification;
  const edited = edits === undefined ? undefined : await slack.update(edits, message);
  const isNew = edited === undefined || (!edited.ok && isMessageGone(edited.failure));
  const posted = isNew ? await slack.postMessage(config.slack.channel, message) : edited;
  if (!posted.ok) {
    logError('Slack did not take the message about the standby', { application: name, failure: posted.failure });
    return;
  }
  const { channel, ts } = posted.value;
  const data = { channel, ts, isOver: notification.behind.length === 0 };
  await ledger.append(stream, () => ({ type: 'copies-told', by: 'muster', data }));
}

async function isAtRest(target: WatchTarget): Promise<boolean> {
  const { region, isMoving } = await loadWatchContext(target);
  return region === target.app.home && !isMoving;
}
