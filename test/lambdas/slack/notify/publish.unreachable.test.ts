import { afterEach, expect, test, vi } from 'vitest';
import { SlackCallError } from '../../../../lambdas/slack/notify/call-errors.ts';
import type { SlackChannel } from '../../../../simulator/slack/model.ts';
import { OperationStreams, requestedPromote, runningPromote } from '../../../core/messages-world.ts';
import { NotifyWorld } from '../../notify-world.ts';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

function changeChannel({ simulated: { workspace } }: NotifyWorld, change: Partial<SlackChannel>) {
  const channels = workspace.spec.channels.map((one) => (one.id === 'C0DR' ? { ...one, ...change } : one));
  workspace.spec = { ...workspace.spec, channels };
}

/** The channel of muster.yaml is archived, or changed in another way. */
function archived(streams: OperationStreams, change: Partial<SlackChannel> = { isArchived: true }) {
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
  const world = new NotifyWorld(streams);
  const { workspace } = world.simulated;
  changeChannel(world, change);
  const [first] = workspace.spec.users;
  if (first === undefined) throw new Error('the workspace has no user');
  workspace.spec = { ...workspace.spec, users: [...workspace.spec.users, { ...first, id: 'U0BO' }] };
  /** Account -> whether each new message has buttons. */
  const asks = new Map<string, boolean[]>();
  const { postMessage } = world.slack;
  world.slack.postMessage = (to, message, how) => {
    const hasButtons = message.blocks.some(({ type }) => type === 'actions');
    if (how?.threadTs === undefined && to !== 'C0DR') asks.set(to, [...(asks.get(to) ?? []), hasButtons]);
    return postMessage(to, message, how);
  };
  return { world, asks };
}

test('each approver gets one direct message per round when the channel is archived', async () => {
  const { world, asks } = archived(requestedPromote());
  await world.draw();
  await world.draw(new Map());
  // The requester has the operation's own message.
  expect([...asks.keys()]).toEqual(['U0ANA', 'U0BO', 'U0CHEN']);
  expect([asks.get('U0BO'), asks.get('U0CHEN')]).toEqual([[true], [true]]);
});

test('approvers are asked directly if the requester has no Slack account', async () => {
  const [draft] = requestedPromote().events();
  if (draft?.type !== 'operation-drafted') throw new Error('it begins with the draft');
  const requester = { requester: 'pat', requesterSlack: 'arn:aws:iam::111122223333:user/pat' };
  const streams = new OperationStreams().op('operation-drafted', { ...draft.data, ...requester });
  const { world, asks } = archived(streams.request().ask());
  await world.draw();
  expect([...asks.keys()]).toEqual(['U0ANA', 'U0BO', 'U0CHEN']);
  expect([asks.get('U0BO'), asks.get('U0CHEN')]).toEqual([[true], [true]]);
});

test('a failed direct message is retried without messaging the other approvers again', async () => {
  const { world } = archived(requestedPromote());
  // The channel, the requester, the thread, and then the approvers.
  world.simulated.faults.onCall('chat.postMessage', 5, 'ratelimited');
  await expect(world.draw()).rejects.toBeInstanceOf(SlackCallError);
  await world.draw();
  const messages = ['D0BO', 'D0CHEN'].map((to) => world.simulated.workspace.messages.in(to).length);
  expect(messages).toEqual([1, 1]);
});

test('direct approval requests lose their buttons once the round is decided', async () => {
  const { world } = archived(requestedPromote());
  await world.draw();
  const updated: number[] = [];
  const { updateMessage: update } = world.slack;
  world.slack.updateMessage = (at, message) => {
    updated.push(message.blocks.length);
    return update(at, message);
  };
  world.streams.vote('bo', 'approve').op('approval-decided', {
    round: 1,
    decision: 'approved',
    by: ['ana', 'bo'],
    votes: { seq: 0, mac: '' },
  });
  await world.draw(new Map());
  expect(updated.filter((blocks) => blocks === 0)).toHaveLength(2);
  await world.draw(new Map());
  expect(updated.filter((blocks) => blocks === 0)).toHaveLength(2);
});

test.each([
  ['restricted_action', /posting permissions/],
  ['restricted_action_read_only_channel', /posting permissions/],
  ['restricted_action_thread_only_channel', /posting permissions/],
  ['restricted_action_non_threadable_channel', /threads/],
  ['restricted_action_thread_locked', /threads/],
  ['ekm_access_denied', /encryption key/],
  ['an_error_of_next_year', /an_error_of_next_year/],
])('the Slack error %s sends the request by direct message and tells the requester why', async (restriction, fix) => {
  const { world, asks } = archived(requestedPromote(), { restriction } as Partial<SlackChannel>);
  await world.draw();
  expect([asks.get('U0BO'), asks.get('U0CHEN')]).toEqual([[true], [true]]);
  const { messages } = world.simulated.workspace;
  expect(JSON.stringify(messages.in('D0ANA')[0])).toMatch(fix);
  // A message that stays in the channel must not show a state that is no longer updated.
  expect(messages.in('C0DR').flatMap(({ blocks }) => blocks)).toEqual([]);
});

test.each<Partial<SlackChannel>>([
  { isArchived: true },
  { restriction: 'ekm_access_denied' },
  { restriction: 'restricted_action_read_only_channel' },
])('an operation switches to direct messages when the channel changes to %o', async (change) => {
  const { world } = archived(requestedPromote(), {});
  await world.draw();
  changeChannel(world, change);
  world.streams.vote('bo', 'approve');
  await world.draw();
  const [root, ...thread] = world.simulated.workspace.messages.in('D0ANA');
  expect(JSON.stringify(root)).toContain('Muster cannot write in');
  expect(thread.map(({ text }) => text).join()).toContain('Bo Larsen: *approve*');
});

test('each approver gets one direct message per pause when the channel is archived', async () => {
  const { world, asks } = archived(runningPromote());
  const pause = (nonce: string) =>
    world.streams.pass(60).op('step-paused', { step: 'scale-out', why: 'no task starts', deadline: '2027', nonce });
  await world.draw();
  expect(asks.get('U0BO')).toBeUndefined();
  pause('first');
  await world.draw(new Map());
  await world.draw(new Map());
  expect([asks.get('U0BO'), asks.get('U0CHEN')]).toEqual([[true], [true]]);
  world.streams.op('step-resumed', { step: 'scale-out', choice: 'retry', by: 'bo' });
  pause('second');
  await world.draw(new Map());
  expect(asks.get('U0BO')).toEqual([true, true]);
});

test('approvers are asked directly about a pause that outlasts a round', async () => {
  const pause = { step: 'scale-out', why: 'no task starts', deadline: '2027', nonce: 'n' } as const;
  const { world, asks } = archived(runningPromote().op('step-paused', pause).pass(60).ask('the failover is stuck'));
  await world.draw();
  expect(asks.get('U0BO')).toEqual([true]);
  world.streams.op('approval-decided', { round: 2, decision: 'approved', by: ['bo'], votes: { seq: 0, mac: '' } });
  await world.draw(new Map());
  expect(asks.get('U0BO')).toEqual([true, true]);
});

test('a pause that just missed the first direct message is announced in its thread', async () => {
  const { world } = archived(runningPromote());
  await world.draw();
  // The ledger's clock has not moved, so the pause is older than the message.
  world.streams.op('step-paused', { step: 'scale-out', why: 'no task starts', deadline: '2027', nonce: 'n' });
  await world.draw();
  const thread = world.simulated.workspace.messages.in('D0ANA').filter(({ thread_ts }) => thread_ts !== undefined);
  expect(thread.map(({ text }) => text).join()).toContain('<@U0BO>');
});
