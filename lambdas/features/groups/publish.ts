import { type Message, packLines, SLACK_LIMITS } from '../../../core/engine/format/block-kit.ts';
import { messageUrl } from '../../../core/engine/format/link.ts';
import type { GroupRequest } from '../../../core/engine/group-request.ts';
import { type LedgerEvent, toEvents } from '../../../core/engine/ledger.ts';
import { foldOperation } from '../../../core/engine/operation.ts';
import { secondsSince } from '../../../core/engine/waiting.ts';
import { getGroupStatus, renderGroupMessage } from '../../../core/features/groups/group-message.ts';
import { formatEndLines, formatMemberLines, toMemberPlan } from '../../../core/features/groups/lines.ts';
import { formatRefusedVotes } from '../../../core/features/groups/refused-votes.ts';
import { findHomeBack } from '../../../core/slack/messages/notices.ts';
import { needsOwnMessage } from '../../../core/slack/messages/own-message.ts';
import { formatMentionPrefix } from '../../../core/slack/messages/state.ts';
import { findChannelProblem } from '../../slack/channel-access.ts';
import { postToRequester, withChannelWarning } from '../../slack/notify/direct.ts';
import { requireOk, waitForUpdateSlot } from '../../slack/notify/publish.ts';
import type { PublishDependencies } from '../../slack/notify/publish-context.ts';
import { isMessageGone, SlackRefusal } from '../../slack/notify/refusal.ts';
import { sendWithFallback } from '../../slack/notify/send-simplified.ts';
import { POST_INTERVAL_MS } from '../../slack/notify/update-thread.ts';
import { findRootMessage } from '../../slack/notify/view.ts';
import type { MessageRef, SlackResult } from '../../slack/slack.ts';
import { finishAll } from './in-turn.ts';

/** The members of a group ask one question within so many seconds. Its first post waits for all: no edit notifies. */
const ALL_ASKED_WITHIN_S = 15;
/** One click writes a vote for each member, usually within this time. The thread then has one line for all. */
const ALL_VOTES_WITHIN_MS = 1_000;

/** Draws the one message of a group and its thread. What people were told is in the view of its first member. */
export async function publishGroup(deps: PublishDependencies, group: GroupRequest): Promise<void> {
  const { config, ledger, slack } = deps;
  await waitForUpdateSlot(deps, group.id);
  const snapshots = await loadSnapshots(deps, group);
  const [first] = snapshots;
  if (first === undefined) return;
  const members = snapshots.map(({ operation }) => operation);
  const view = { group, members, config, now: new Date(deps.now()).toISOString() };
  const before = findGroupMessage(first.view);
  const age_s = Math.max(...members.map(({ request }) => secondsSince(request.requestedAt, deps.now())));
  if (!before && age_s < ALL_ASKED_WITHIN_S && members.some(({ rounds, ended }) => !ended && !rounds.length)) return;
  const status = getGroupStatus(view);
  const message = renderGroupMessage(view, status);
  let root = await drawRoot(deps, group, message, before);
  const notified = first.view.filter((event) => event.type === 'group-notified');
  /** Sends nothing while people know of one of the keys. A key that comes right after the others is the same news. */
  const notify = async (keys: readonly string[], send: (once: string) => Promise<unknown>): Promise<void> => {
    if (keys.every((key) => notified.some(({ data }) => data.keys.includes(key)))) return;
    const earlier = notified.find(({ data }) => data.keys.some((key) => keys.includes(key)));
    if (earlier === undefined) await send(`${group.id}/${keys[0]}`);
    else if (secondsSince(earlier.at, deps.now()) > ALL_ASKED_WITHIN_S) return;
    const data = { keys };
    await ledger.append(ledger.view(first.operation.id), () => ({ type: 'group-notified', by: 'muster', data }));
  };
  const reply = async (lines: readonly string[], once: string, isLoud = false): Promise<void> => {
    for (const [index, text] of packLines(lines, SLACK_LIMITS.text).entries()) {
      await deps.sleep(POST_INTERVAL_MS);
      const post = () =>
        slack.postMessage(
          root.channel,
          { text, blocks: [] },
          { thread: root.ts, isLoud, dedupeKey: `${once}/${index}` },
        );
      let result = await post();
      if (!result.ok && root.channel === config.slack.channel && findChannelProblem(result.failure) !== undefined) {
        root = await postRoot(deps, group, message, root, result);
        result = await post();
      }
      throwIfRetryable(result);
    }
  };
  const plans = members.map((member) => toMemberPlan(member, config));
  await notify(['list'], (once) => reply(formatMemberLines(group, plans), once));
  await notify(status.keys.includes('end') ? ['ends'] : [], (once) =>
    reply(formatEndLines(members, config, view.now), once),
  );
  // The post of the message has notified people of what it showed. An edit does not.
  const isPostedWith = root.channel === config.slack.channel && root.ts !== before?.ts;
  const mentions = formatMentionPrefix(status.people, 8);
  await notify(status.keys, async (dedupeKey) => {
    const call = `${mentions}*${status.headline}: group ${group.name}.* ${status.lines[0]} <${messageUrl(root)}|Open its message>.`;
    if (!isPostedWith) await reply([call], dedupeKey, true);
    if (root.channel === config.slack.channel || status.buttons.length === 0) return;
    const others = status.people.filter(
      ({ id, slack: accounts }) => id !== first.operation.request.requester && accounts[0],
    );
    for (const { slack: accounts } of others)
      throwIfRetryable(await slack.postMessage(accounts[0] ?? '', message, { dedupeKey }));
  });
  const back = snapshots.find(({ operation, op }) => findHomeBack(operation, op) !== undefined)?.operation;
  await notify(back && status.keys.includes('end') ? ['home'] : [], (once) => {
    const text = `${mentions}*${back?.plan.from} is back.* The applications of ${group.name} stay in ${back?.plan.to} until you move each home: \`/dr failback ${back?.application}\`.`;
    return reply([text], once, true);
  });
  const told = notified.flatMap(({ data }) => data.keys);
  if (formatRefusedVotes(snapshots, told, config).keys.length > 0) {
    await deps.sleep(ALL_VOTES_WITHIN_MS);
    const { lines, keys } = formatRefusedVotes(await loadSnapshots(deps, group), told, config);
    await notify(keys, (once) => reply(lines, once));
  }
  await finishAll(snapshots, async ({ operation, op, votes, view: own }) => {
    if (findRootMessage(own.map((event) => ({ event }))) !== undefined || needsOwnMessage(operation)) return;
    const data = { opSeq: op.length, voteSeq: votes.length, isOfGroup: true } as const;
    const last = own.findLast((event) => event.type === 'thread-told')?.data;
    if (last?.opSeq === data.opSeq && last.voteSeq === data.voteSeq) return;
    await ledger.append(ledger.view(operation.id), () => ({ type: 'thread-told', by: 'muster', data }));
  });
}

async function loadSnapshots({ ledger }: PublishDependencies, { members }: GroupRequest) {
  const streams = members.flatMap(({ operation: id }) => [
    ledger.op(id),
    ledger.vote(id),
    ledger.abort(id),
    ledger.view(id),
  ]);
  const all = (await ledger.readAll(streams)).map(toEvents);
  return members.flatMap(({ operation: id }, index) => {
    const [op = [], votes = [], aborts = [], view = []] = all.slice(4 * index, 4 * index + 4);
    const operation = foldOperation(id, op, votes, aborts);
    return operation === undefined ? [] : [{ operation, op, votes, view }];
  });
}

function findGroupMessage(view: readonly LedgerEvent[]): MessageRef | undefined {
  return view.flatMap((event) => (event.type === 'message-posted' && event.data.isOfGroup ? [event.data] : [])).at(-1);
}

/** Most events of most members change no count, and then cost no call of Slack. */
async function drawRoot(deps: PublishDependencies, group: GroupRequest, content: Message, at: MessageRef | undefined) {
  const message = at && at.channel !== deps.config.slack.channel ? withChannelWarning(content, deps.config) : content;
  const renderedJson = JSON.stringify(message);
  if (at !== undefined && deps.publishedCache.get(group.id)?.renderedJson === renderedJson) return at;
  const state = { opSeq: 0, voteSeq: 0, at_ms: deps.now() };
  deps.publishedCache.set(group.id, state);
  const updated = at && (await sendWithFallback(message, (simplified) => deps.slack.update(at, simplified)));
  if (updated?.ok === false && !isMessageGone(updated.failure))
    throw new SlackRefusal('update the message', updated.failure);
  const root = at !== undefined && updated?.ok ? at : await postRoot(deps, group, content, at);
  deps.publishedCache.set(group.id, { ...state, renderedJson });
  return root;
}

/** Posts in the channel, or to the requester if that is `refused`. Each member's view records where, the first one last. */
async function postRoot(
  deps: PublishDependencies,
  { id, members }: GroupRequest,
  message: Message,
  previous: MessageRef | undefined,
  refused?: SlackResult<MessageRef>,
): Promise<MessageRef> {
  const { config, ledger, slack } = deps;
  const dedupeKey = `${id}/${previous?.ts ?? 'first'}`;
  const result =
    refused ??
    (await sendWithFallback(message, (sent) => slack.postMessage(config.slack.channel, sent, { dedupeKey })));
  const posted = result.ok ? result : await postToRequester(deps, members[0]?.operation ?? '', message, result);
  const { channel, ts } = requireOk(posted, 'post the message');
  const data = { channel, ts, isOfGroup: true } as const;
  const record = ({ operation }: GroupRequest['members'][number]) =>
    ledger.append(ledger.view(operation), () => ({ type: 'message-posted', by: 'muster', data }));
  await finishAll(members.slice(1), record);
  await finishAll(members.slice(0, 1), record);
  return { channel, ts };
}

/** Slack will not accept later what it rejects now, and the message itself is up to date. */
function throwIfRetryable(result: SlackResult<MessageRef>): void {
  if (!result.ok && result.failure.kind !== 'rejected') throw new SlackRefusal('write in the thread', result.failure);
}
