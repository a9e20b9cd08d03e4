import { type LedgerEvent, toEvents } from '../../core/events/events.ts';
import type { GroupRequest } from '../../core/events/group-request.ts';
import { getGroupStatus, MAX_GROUP_MENTIONS, renderGroupMessage } from '../../core/groups/group-message.ts';
import { formatMemberLines, formatMemberSummaryLines, toMemberPlan } from '../../core/groups/lines.ts';
import { listGroupNotices, listTeamNotices } from '../../core/groups/notices.ts';
import {
  formatGroupNotification,
  isQuestionIncomplete,
  QUESTION_BATCH_WINDOW_S,
} from '../../core/groups/notification.ts';
import { listMoves } from '../../core/groups/own-moves.ts';
import { buildRefusedVotesNotice } from '../../core/groups/refused-votes.ts';
import { foldOperation } from '../../core/operation/operation.ts';
import { secondsSince } from '../../core/operation/waiting.ts';
import { findHomeBackEvent, formatStopByPeopleNote } from '../../core/slack/messages/notices.ts';
import { needsOwnMessage } from '../../core/slack/messages/own-message.ts';
import { formatMentionPrefix } from '../../core/slack/messages/state.ts';
import { type Message, packLines, SLACK_LIMITS } from '../../core/wording/block-kit.ts';
import { formatMessageUrl } from '../../core/wording/link.ts';
import { findChannelProblem } from '../slack/channel-access.ts';
import { dropGuests } from '../slack/guests.ts';
import { isMessageUneditable, SlackCallError } from '../slack/notify/call-errors.ts';
import { postToRequester, withChannelWarning } from '../slack/notify/direct.ts';
import { isFailbackOpenOrDone } from '../slack/notify/failback.ts';
import { requireSlackOk, waitForUpdateSlot } from '../slack/notify/publish.ts';
import type { PublishDependencies } from '../slack/notify/publish-context.ts';
import { sendWithSimplerFallback } from '../slack/notify/send-simplified.ts';
import { POST_INTERVAL_MS } from '../slack/notify/update-thread.ts';
import { findRootMessage } from '../slack/notify/view.ts';
import type { MessageRef, SlackResult } from '../slack/slack.ts';
import { runAllToEnd } from './concurrency.ts';
import { loadOwnMoves } from './own-moves.ts';
import { askInThread, type GroupQuestion, updateGroupQuestions } from './questions.ts';

/** One click writes a vote for each member, usually within this time. Waiting lets one reply cover all of them. */
const VOTE_BATCH_WINDOW_MS = 1_000;

/**
 * Posts or updates a group's Slack message and its thread. Sent notifications are recorded in the first member's view
 * stream.
 */
export async function publishGroup(deps: PublishDependencies, group: GroupRequest): Promise<void> {
  const { config, ledger, slack } = deps;
  await waitForUpdateSlot(deps, group.id);
  const snapshots = await loadMemberSnapshots(deps, group);
  const [firstSnapshot] = snapshots;
  if (firstSnapshot === undefined) return;
  const members = snapshots.map(({ operation }) => operation);
  const ownMoves = await loadOwnMoves(ledger, group, members);
  const view = { group, members, ownMoves, config, now: new Date(deps.getNow_ms()).toISOString() };

  const previousRoot = findGroupMessage(firstSnapshot.viewEvents);
  if (isQuestionIncomplete(members, previousRoot !== undefined, deps.getNow_ms())) return;

  const status = getGroupStatus(view);
  const message = renderGroupMessage(view, status);
  const hasChanged = deps.publishedCache.get(group.id)?.renderedJson !== JSON.stringify(message);
  let root = await postOrUpdateRootMessage(deps, group, message, previousRoot);

  const notifications = firstSnapshot.viewEvents.filter((event) => event.type === 'group-notified');
  await updateGroupQuestions(
    deps,
    firstSnapshot.operation.id,
    firstSnapshot.viewEvents,
    status.openKeys ?? status.notificationKeys,
    hasChanged ? message.blocks : undefined,
  );

  let question: GroupQuestion | undefined;
  /**
   * Sends a notification unless one of its keys has been notified already. Keys that join within the batch window are
   * recorded as part of the earlier notification.
   */
  const notifyOnce = async (keys: readonly string[], send: (dedupeKey: string) => Promise<unknown>): Promise<void> => {
    if (keys.every((key) => notifications.some(({ data }) => data.keys.includes(key)))) return;
    const earlier = notifications.find(({ data }) => data.keys.some((key) => keys.includes(key)));
    if (earlier === undefined) await send(`${group.id}/${keys[0]}`);
    else if (secondsSince(earlier.at, deps.getNow_ms()) > QUESTION_BATCH_WINDOW_S) return;
    const data = { keys, ...(question && { question }) };
    question = undefined;
    await ledger.append(ledger.view(firstSnapshot.operation.id), () => ({
      type: 'group-notified',
      by: 'muster',
      data,
    }));
  };

  const replyInThread = async (lines: readonly string[], dedupeKey: string, isBroadcast = false): Promise<void> => {
    for (const [index, text] of packLines(lines, SLACK_LIMITS.text).entries()) {
      await deps.sleep(POST_INTERVAL_MS);
      const post = () =>
        slack.postMessage(
          root.channel,
          { text, blocks: [] },
          { threadTs: root.ts, isBroadcast, dedupeKey: `${dedupeKey}/${index}` },
        );
      let result = await post();
      if (!result.ok && root.channel === config.slack.channel && findChannelProblem(result.failure) !== undefined) {
        root = await postRootMessage(deps, group, message, root, result);
        result = await post();
      }
      throwIfRetryable(result);
    }
  };

  const plans = members.map((member) => toMemberPlan(member, config));
  await notifyOnce(['list'], (dedupeKey) => replyInThread(formatMemberLines(group, plans), dedupeKey));
  await notifyOnce(status.notificationKeys.includes('end') ? ['ends'] : [], (dedupeKey) =>
    replyInThread(formatMemberSummaryLines(listMoves(view), config, view.now), dedupeKey),
  );

  // A newly posted message has already notified people. After an edit, they need a separate reply.
  const isNewlyPostedInChannel = root.channel === config.slack.channel && root.ts !== previousRoot?.ts;
  const mentions = formatMentionPrefix(status.peopleToNotify, MAX_GROUP_MENTIONS);
  await notifyOnce(status.notificationKeys, async (dedupeKey) => {
    const text = `${mentions}${formatGroupNotification(group, status)} <${formatMessageUrl(root)}|Open its message>.`;
    if (!isNewlyPostedInChannel && status.buttons.length > 0)
      question = await askInThread(deps, root, message.blocks, text, `${dedupeKey}/0`);
    if (!isNewlyPostedInChannel && question === undefined) await replyInThread([text], dedupeKey, true);

    if (root.channel === config.slack.channel || status.buttons.length === 0) return;
    const recipients = status.peopleToNotify.filter(
      ({ id, slack: accounts }) => id !== firstSnapshot.operation.request.requester && accounts[0],
    );
    for (const { slack: accounts } of recipients)
      for (const account of await dropGuests(slack, accounts.slice(0, 1)))
        throwIfRetryable(await slack.postMessage(account, message, { dedupeKey }));
  });

  const firstPost = notifications.find(({ data }) => data.keys.some((key) => status.notificationKeys.includes(key)));
  for (const { keys, lines } of listTeamNotices(view, firstPost?.data.keys ?? status.notificationKeys))
    await notifyOnce(keys, (dedupeKey) => replyInThread(lines, dedupeKey));

  const homeBackMember = snapshots.find(
    ({ operation, op: opEvents }) => findHomeBackEvent(operation, opEvents) !== undefined,
  )?.operation;
  await notifyOnce(homeBackMember && status.notificationKeys.includes('end') ? ['home'] : [], async (dedupeKey) => {
    const haveFailback = await Promise.all(members.map(({ application }) => isFailbackOpenOrDone(ledger, application)));
    if (haveFailback.includes(true)) return;
    const text = `${mentions}*${homeBackMember?.plan.from} is back.*${formatStopByPeopleNote(members)} The applications of ${group.name} stay in ${homeBackMember?.plan.to} until you move them home: \`/dr failback ${group.name}\` lists them in a safe order.`;
    await replyInThread([text], dedupeKey, true);
  });

  const notifiedKeys = notifications.flatMap(({ data }) => data.keys);
  const snapshotsWithoutMessage = snapshots.filter(
    ({ operation, viewEvents }) =>
      findRootMessage(viewEvents.map((event) => ({ event }))) === undefined && !needsOwnMessage(operation),
  );
  // The dedupe key includes the key count, so that a retry with additional lines is not dropped as a duplicate.
  for (const { keys, lines, isBroadcast } of listGroupNotices(group, snapshotsWithoutMessage, notifiedKeys, config))
    await notifyOnce(keys, (dedupeKey) => replyInThread(lines, `${dedupeKey}/${keys.length}`, isBroadcast));

  if (buildRefusedVotesNotice(snapshots, notifiedKeys, config).keys.length > 0) {
    await deps.sleep(VOTE_BATCH_WINDOW_MS);
    const { lines, keys } = buildRefusedVotesNotice(await loadMemberSnapshots(deps, group), notifiedKeys, config);
    await notifyOnce(keys, (dedupeKey) => replyInThread(lines, dedupeKey));
  }

  await runAllToEnd(snapshotsWithoutMessage, async ({ operation, op: opEvents, votes, viewEvents }) => {
    const data = { opSeq: opEvents.length, voteSeq: votes.length, isOfGroup: true } as const;
    const lastCursor = viewEvents.findLast((event) => event.type === 'thread-told')?.data;
    if (lastCursor?.opSeq === data.opSeq && lastCursor.voteSeq === data.voteSeq) return;
    await ledger.append(ledger.view(operation.id), () => ({ type: 'thread-told', by: 'muster', data }));
  });
}

async function loadMemberSnapshots({ ledger }: PublishDependencies, { members }: GroupRequest) {
  const streams = members.flatMap(({ operation: id }) => [
    ledger.op(id),
    ledger.vote(id),
    ledger.abort(id),
    ledger.view(id),
  ]);
  const eventsByStream = (await ledger.readAll(streams)).map(toEvents);
  return members.flatMap(({ operation: id }, index) => {
    const [opEvents = [], votes = [], aborts = [], viewEvents = []] = eventsByStream.slice(4 * index, 4 * index + 4);
    const operation = foldOperation(id, opEvents, votes, aborts);
    return operation === undefined ? [] : [{ operation, op: opEvents, votes, viewEvents }];
  });
}

function findGroupMessage(viewEvents: readonly LedgerEvent[]): MessageRef | undefined {
  return viewEvents
    .flatMap((event) => (event.type === 'message-posted' && event.data.isOfGroup ? [event.data] : []))
    .at(-1);
}

/** Skips the Slack call if the rendered message is unchanged, which is the case after most member events. */
async function postOrUpdateRootMessage(
  deps: PublishDependencies,
  group: GroupRequest,
  content: Message,
  previousRoot: MessageRef | undefined,
) {
  const message =
    previousRoot && previousRoot.channel !== deps.config.slack.channel
      ? withChannelWarning(content, deps.config)
      : content;
  const renderedJson = JSON.stringify(message);
  if (previousRoot !== undefined && deps.publishedCache.get(group.id)?.renderedJson === renderedJson)
    return previousRoot;
  const cacheEntry = { opSeq: 0, voteSeq: 0, publishedAt_ms: deps.getNow_ms() };
  deps.publishedCache.set(group.id, cacheEntry);
  const updateResult =
    previousRoot &&
    (await sendWithSimplerFallback(message, (simplified) => deps.slack.updateMessage(previousRoot, simplified)));
  if (updateResult?.ok === false && !isMessageUneditable(updateResult.failure))
    throw new SlackCallError('update the message', updateResult.failure);
  const root =
    previousRoot !== undefined && updateResult?.ok
      ? previousRoot
      : await postRootMessage(deps, group, content, previousRoot);
  deps.publishedCache.set(group.id, { ...cacheEntry, renderedJson });
  return root;
}

/**
 * Posts the group's message in the channel, or to the requester if the channel refuses it. `refusedResult` is a refusal
 * that the caller already got. Records the location in each member's view stream, the first member's last.
 */
async function postRootMessage(
  deps: PublishDependencies,
  { id, members }: GroupRequest,
  message: Message,
  previousRoot: MessageRef | undefined,
  refusedResult?: SlackResult<MessageRef>,
): Promise<MessageRef> {
  const { config, ledger, slack } = deps;
  const dedupeKey = `${id}/${previousRoot?.ts ?? 'first'}`;
  const result =
    refusedResult ??
    (await sendWithSimplerFallback(message, (simplified) =>
      slack.postMessage(config.slack.channel, simplified, { dedupeKey }),
    ));
  const finalResult = result.ok ? result : await postToRequester(deps, members[0]?.operation ?? '', message, result);
  const { channel, ts } = requireSlackOk(finalResult, 'post the message');
  const data = { channel, ts, isOfGroup: true } as const;
  const recordPosted = ({ operation }: GroupRequest['members'][number]) =>
    ledger.append(ledger.view(operation), () => ({ type: 'message-posted', by: 'muster', data }));
  await runAllToEnd(members.slice(1), recordPosted);
  await runAllToEnd(members.slice(0, 1), recordPosted);
  return { channel, ts };
}

/** Throws for a temporary Slack failure. Ignores a rejection: a retry would fail too, and the root message is current. */
function throwIfRetryable(result: SlackResult<MessageRef>): void {
  if (!result.ok && result.failure.kind !== 'rejected') throw new SlackCallError('write in the thread', result.failure);
}
