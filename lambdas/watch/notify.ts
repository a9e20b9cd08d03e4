import { toCanonicalJson } from '../../core/base/canonical.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { groupBy } from '../../core/base/group-by.ts';
import { listApprovers } from '../../core/base/people.ts';
import type { LedgerEvent } from '../../core/events/events.ts';
import {
  type AlertRef,
  findAlertToJoin,
  findLastAlert,
  findMember,
  getPostedAt_ms,
  getSharingKey,
  isSameAlert,
  type RecordedMember,
  type WatchedApplication,
} from '../../core/watch/alert-members.ts';
import {
  chooseWatchMessageDestination,
  findWorstAvailabilityChange,
  getReportedAvailability,
  hasOnlyWriteWarning,
  isOutageUpdate,
  isRecovery,
  needsMentions,
  type WatchUpdate,
} from '../../core/watch/notifications.ts';
import { formatListReply, hasNewApprovers } from '../../core/watch/region-alert.ts';
import { formatAlertMentions, formatHeadline, renderReplacedAlert } from '../../core/watch/watch-message.ts';
import { type Message, quoteText, stripBold } from '../../core/wording/block-kit.ts';
import { logError } from '../base/log.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import { findChannelProblem } from '../slack/channel-access.ts';
import { connectSlack } from '../slack/connect.ts';
import { dropGuests } from '../slack/guests.ts';
import { withChannelWarning } from '../slack/notify/direct.ts';
import { sendWithSimplerFallback } from '../slack/notify/send-simplified.ts';
import type { MessageRef, Slack, SlackResult } from '../slack/slack.ts';
import { type Batcher, createBatcher } from './batches.ts';
import { type AlertDependencies, loadAlert, loadNeighbours, redrawAlert } from './draw-alert.ts';

/** Slack accepts about one message a second in a channel. */
const BATCH_GAP_MS = 1_200;
/**
 * An alert counts as fresh for this long, because all applications of a lost region fail within two runs. Updates to an
 * older alert also go to the channel, because people may have stopped watching it.
 */
const FRESH_ALERT_MS = 90_000;

/** An update for an application's alert. If `toldSeq` is set, the event was already posted, and only an edit is needed. */
type AlertUpdate = RecordedMember & WatchedApplication;

/** Batches the alert updates of one run by home region. Each batch returns the updates that Slack accepted. */
export type AlertQueue = Batcher<AlertUpdate, readonly AlertUpdate[]>;

/** Creates a Slack client without retries. Until `patientUntil_ms`, its calls use a longer timeout. */
export async function connectToSlack(
  { config, environment, ledger }: Dependencies,
  patientUntil_ms = 0,
): Promise<AlertDependencies> {
  return {
    config,
    ledger,
    slack: await connectSlack(environment, config, { retries: 0, patientUntil_ms }),
  };
}

export const createAlertQueue = (deps: Dependencies, patientUntil_ms: number): AlertQueue =>
  createBatcher(BATCH_GAP_MS, async (home, batch) =>
    sendBatch(await connectToSlack(deps, patientUntil_ms), home, batch),
  );

/** Posts a watch event that is already in the ledger. If Slack does not accept it, the next run retries. */
export async function postWatchMessage(
  { name, app, queueAlert }: Pick<AlertUpdate, 'name' | 'app'> & { readonly queueAlert: AlertQueue },
  event: WatchUpdate,
  history: readonly LedgerEvent[],
  recordedAt: string = new Date().toISOString(),
): Promise<void> {
  if ('movedTo' in event && findLastAlert(history) === undefined) return;
  const worstChange = findWorstAvailabilityChange(history);
  await queueAlert(app.home, { name, app, history, event, recordedAt, worstChange });
}

/**
 * Returns whether an update only edits the alert, without a new post. A move is announced by its own message, but the
 * alert must show it too, so that a later reader does not promote again.
 */
const isOnlyEdit = ({ event, history, toldSeq }: AlertUpdate): boolean =>
  toldSeq !== undefined || 'movedTo' in event || ('isMuteEdit' in event && history.at(-1)?.type === 'watch-told');

const isForChannel = (news: AlertUpdate): boolean =>
  !isOnlyEdit(news) && chooseWatchMessageDestination(news.event, news.history, Date.now()) === 'channel';

const listMembers = (
  applications: readonly WatchedApplication[],
  alert: AlertRef | undefined,
): readonly RecordedMember[] => applications.flatMap((application) => (alert && findMember(application, alert)) ?? []);

/** The key is stable across runs, because Slack may still post a message that timed out, which the next run resends. */
const getDedupeKey = (batch: readonly AlertUpdate[]): string =>
  batch
    .map(({ name, event }) => `watch/${name}/${toCanonicalJson(event)}`)
    .toSorted()
    .join();

async function sendBatch(
  deps: AlertDependencies,
  home: string,
  batch: readonly AlertUpdate[],
): Promise<readonly AlertUpdate[]> {
  // If the other applications cannot be read, go on without them. A duplicate alert is better than none.
  const others = await loadNeighbours(deps, home, batch).catch(() => []);
  const applications = [...others, ...batch];

  const chooseAlert = (news: AlertUpdate): AlertRef | undefined => {
    const lastAlert = findLastAlert(news.history);
    if (!isForChannel(news) || (isRecovery(news.event) && listMembers(applications, lastAlert).length > 1))
      return lastAlert;
    return findAlertToJoin(
      news,
      [...others, ...batch.filter(({ toldSeq }) => toldSeq !== undefined)],
      deps.config.slack.channel,
      Date.now(),
    );
  };
  const routes = batch.map((news) => ({ news, alert: chooseAlert(news) }));

  const accepted: AlertUpdate[] = [];
  for (const sameRoutes of groupBy(routes, ({ news, alert }) => alert?.ts ?? getSharingKey(news)).values()) {
    const [alert, part] = [sameRoutes[0]?.alert, sameRoutes.map(({ news }) => news)];
    const update = alert && (await updateAlert(deps, home, alert, part, applications));
    // If Slack rejects the update, post a new alert. The old one may be deleted, or its channel archived.
    const isRejected = update?.ok === false && update.failure.kind === 'rejected' && !part.every(isOnlyEdit);
    const result = update === undefined || isRejected ? await postAlert(deps, part) : update;
    if (!result.ok) {
      logError('Slack did not take the watch’s message', { application: part[0]?.name, failure: result.failure });
      continue;
    }

    await Promise.all(
      part.filter(({ toldSeq }) => toldSeq === undefined).map((news) => recordPost(deps, news, result.value)),
    );
    accepted.push(...part);
    const newcomers = part.filter(({ history }) => alert === undefined || !isSameAlert(alert, findLastAlert(history)));
    await closeEarlierAlerts(deps, newcomers, result.value, applications);
  }
  return accepted;
}

async function recordPost(
  { ledger }: AlertDependencies,
  { name, event, history }: AlertUpdate,
  { channel, ts }: AlertRef,
): Promise<void> {
  const data = { channel, ts, service: 'service' in event ? event.service : getReportedAvailability(history) };
  await ledger.append(ledger.watch(name), () => ({ type: 'watch-told', by: 'muster', data }));
}

async function postAlert(deps: AlertDependencies, batch: readonly AlertUpdate[]): Promise<SlackResult<MessageRef>> {
  const names = batch.map(({ name }) => name);
  return sendWithSimplerFallback(await loadAlert(deps, batch), (message) =>
    postToChannelOrApprovers({ config: deps.config, name: names }, deps.slack, message, getDedupeKey(batch)),
  );
}

/** Edits the alert, and adds a reply unless the alert has just notified the same people. */
async function updateAlert(
  deps: AlertDependencies,
  home: string,
  alert: AlertRef,
  batch: readonly AlertUpdate[],
  applications: readonly WatchedApplication[],
): Promise<SlackResult<MessageRef>> {
  const { config, slack } = deps;
  const edit = await redrawAlert(deps, home, alert, batch);
  const news = batch.filter((member) => !isOnlyEdit(member));
  const [first] = news;
  if (!edit.ok || first === undefined) return edit;
  const members = listMembers(applications, alert);
  const isFresh = Date.now() - getPostedAt_ms(applications, alert) < FRESH_ALERT_MS;
  if (isFresh && news.every(isForChannel) && !hasNewApprovers(config, news, members)) return edit;
  const { name, app, event } = first;
  const text =
    [...members, ...news].every((member) => member.name === name) && 'service' in event
      ? `${formatAlertMentions(config, needsMentions(event) ? [name] : [])}${stripBold(formatHeadline(name, app, event))} ${quoteText(event.fails[0] ?? '')}`.trimEnd()
      : formatListReply(config, news, alert, first.recordedAt);
  const isBroadcast = !isFresh && news.some(isForChannel);
  // Broadcast replies are reserved for calls to action. Other channel updates, such as a recovery, are plain messages.
  const isReply = !isBroadcast || news.some((member) => isOutageUpdate(member.event));
  const options = { ...(isReply && { threadTs: alert.ts, isBroadcast }), dedupeKey: getDedupeKey(news) };
  const reply = await slack.postMessage(alert.channel, { text, blocks: [] }, options);
  return reply.ok ? edit : reply;
}

/** Updates earlier alerts of the same outage, which would otherwise keep offering a promote further up in the channel. */
async function closeEarlierAlerts(
  deps: AlertDependencies,
  batch: readonly AlertUpdate[],
  newerAlert: AlertRef,
  applications: readonly WatchedApplication[],
): Promise<void> {
  const continued = batch.filter(({ history }) => getReportedAvailability(history) !== 'served');
  for (const [news] of groupBy(continued, ({ history }) => findLastAlert(history)?.ts ?? '').values()) {
    const alert = news && findLastAlert(news.history);
    if (news === undefined || alert === undefined) continue;
    const { name, app, event } = news;
    if (listMembers(applications, alert).length > 1) await redrawAlert(deps, app.home, alert);
    else if (isRecovery(event)) await deps.slack.updateMessage(alert, await loadAlert(deps, [news]));
    else if ('service' in event && (event.isLasting || hasOnlyWriteWarning(event)))
      await deps.slack.updateMessage(alert, renderReplacedAlert(name, event, newerAlert));
  }
}

/** Posts in the channel. If the channel is unusable, sends a direct message to each approver of the applications. */
export async function postToChannelOrApprovers(
  { config, name }: { readonly config: Config; readonly name: string | readonly string[] },
  slack: Pick<Slack, 'postMessage' | 'readAccount'>,
  message: Message,
  dedupeKey: string,
): Promise<SlackResult<MessageRef>> {
  const postResult = await slack.postMessage(config.slack.channel, message, { dedupeKey });
  const channelProblem = postResult.ok ? undefined : findChannelProblem(postResult.failure);
  if (channelProblem === undefined) return postResult;
  const approvers = [name].flat().flatMap((application) => listApprovers(config, application));
  const slackIds = [...new Set(approvers.flatMap((person) => person.slack.slice(0, 1)))];
  const results = await Promise.all(
    (await dropGuests(slack, slackIds)).map((id) =>
      slack.postMessage(id, withChannelWarning(message, config, channelProblem), { dedupeKey }),
    ),
  );
  return results.find(({ ok }) => ok) ?? postResult;
}
