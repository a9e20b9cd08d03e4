import { afterEach, describe, expect, test, vi } from 'vitest';
import { renderRootMessage } from '../../../../core/slack/messages/root.ts';
import { createSelfTestPlan } from '../../../../core/status/self-test/self-test.ts';
import { toFallbackMessage } from '../../../../core/wording/block-kit.ts';
import { SlackCallError } from '../../../../lambdas/slack/notify/call-errors.ts';
import { withChannelWarning } from '../../../../lambdas/slack/notify/direct.ts';
import { shownBy } from '../../../../sandbox/rehearsal/seen.ts';
import {
  endedPromote,
  OPERATION_ID,
  OperationStreams,
  requestedPromote,
  runningPromote,
  TEAM_CONFIG,
} from '../../../core/messages-world.ts';
import { NotifyWorld, shownIn } from '../../notify-world.ts';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

describe('notify during Slack failures', () => {
  test('notify throws while Slack is down and posts the message on retry', async () => {
    const world = new NotifyWorld(requestedPromote());
    const start_ms = world.clock.now_ms();
    world.simulated.faults.down(start_ms, start_ms + 60_000, '503');
    await expect(world.draw()).rejects.toThrow(/slack-down/);
    expect(world.roots()).toEqual([]);
    await world.during(world.clock.sleep(60_000));
    await world.draw();
    expect(world.roots()).toHaveLength(1);
  });

  test('notify gives up on an unresponsive Slack within ten seconds', async () => {
    const world = new NotifyWorld(requestedPromote());
    const start_ms = world.clock.now_ms();
    world.simulated.faults.down(start_ms, start_ms + 3_600_000, 'hang');
    await expect(world.draw()).rejects.toBeInstanceOf(SlackCallError);
    expect(world.clock.now_ms() - start_ms).toBeLessThan(10_000);
  });

  test('notify throws with the retry delay instead of waiting out a long rate limit', async () => {
    const world = new NotifyWorld(requestedPromote());
    world.simulated.faults.onCall('chat.postMessage', 1, 'ratelimited');
    await expect(world.draw()).rejects.toMatchObject({ failure: { kind: 'rate-limited', retry_s: 30 } });
    expect(world.calls('chat.postMessage')).toHaveLength(1);
  });

  test('a rate-limited final message is posted exactly once on retry', async () => {
    const well = new NotifyWorld(endedPromote());
    await well.draw();
    const nth = well.calls('chat.postMessage').length;
    const world = new NotifyWorld(endedPromote());
    world.simulated.faults.onCall('chat.postMessage', nth, 'ratelimited');
    await expect(world.draw()).rejects.toBeInstanceOf(SlackCallError);
    const before = world.replies().length;
    expect(before).toBe(nth - 2);
    await world.draw();
    expect(world.replies()[before]?.text).toMatch(/^DONE: /);
    expect(world.calls('files.completeUploadExternal')).toHaveLength(1);
    expect(world.replies().filter(({ text }) => text.startsWith('DONE: '))).toHaveLength(1);
  });

  test('a failed update of a message is retried later, and no new message is posted', async () => {
    const world = new NotifyWorld(requestedPromote());
    await world.draw();
    world.streams.vote('bo', 'approve');
    world.simulated.faults.onCall('chat.update', 1, 'ratelimited');
    await expect(world.draw()).rejects.toBeInstanceOf(SlackCallError);
    await world.draw();
    expect(world.roots().map(shownBy)).toMatchObject([{ what: 'approved' }]);
  });

  test('a self-test counts as delivered only after Slack has accepted an edit of its message', async () => {
    const streams = new OperationStreams();
    const choices = [{ choice: 'proposed', planHash: 'hash', ...createSelfTestPlan('us-west-2') }] as const;
    for (const event of requestedPromote().events(`op#us-west-2#${OPERATION_ID}`))
      streams.op(event.type, event.type === 'operation-drafted' ? { ...event.data, choices } : event.data);
    const world = new NotifyWorld(streams);
    const listViewTypes = (): string[] => streams.events(world.ledger.view(OPERATION_ID)).map(({ type }) => type);
    world.simulated.faults.onCall('chat.update', 1, 'ratelimited');
    await expect(world.draw()).rejects.toBeInstanceOf(SlackCallError);
    expect(listViewTypes()).toEqual(['message-posted']);
    await world.draw();
    expect(listViewTypes()).toEqual(['message-posted', 'thread-told']);
    expect(world.roots()).toMatchObject([{ text: expect.stringMatching(/^Self-test/) }]);
  });

  test('a failed thread reply is posted on retry', async () => {
    const world = new NotifyWorld(requestedPromote());
    world.simulated.faults.onCall('chat.postMessage', 2, 'ratelimited');
    await expect(world.draw()).rejects.toBeInstanceOf(SlackCallError);
    expect(world.replies()).toEqual([]);
    await world.draw();
    expect(world.roots()).toHaveLength(1);
    expect(world.replies()).toHaveLength(1);
  });

  test('a thread message is sent once, even if recording it in the ledger failed', async () => {
    const world = new NotifyWorld(requestedPromote());
    const { append } = world.ledger;
    const throttled = vi.spyOn(world.ledger, 'append').mockImplementation(async (stream, decide) => {
      if (world.replies().length > 0) throw new Error('ThrottlingException');
      return append(stream, decide);
    });
    await expect(world.draw()).rejects.toThrow('Throttling');
    const told = world.replies().length;
    throttled.mockRestore();
    await world.draw();
    expect([told, world.replies().length]).toEqual([1, 1]);
    expect(world.view().at(-1)).toHaveProperty('opSeq');
  });

  describe('deduplication after a lost Slack response', () => {
    const texts = (world: NotifyWorld) => [...world.roots(), ...world.replies()].map(({ text }) => text);

    test.each([1, 2, 3])('message %i is not posted twice when Slack’s response is lost', async (nth) => {
      const undisturbed = new NotifyWorld(requestedPromote());
      await undisturbed.draw();
      const world = new NotifyWorld(requestedPromote());
      // The client itself tries again once.
      for (const lost of [nth, nth + 1]) world.simulated.faults.onCall('chat.postMessage', lost, 'effect-then-hang');
      await world.draw().catch(() => world.draw());
      expect(texts(world)).toEqual(texts(undisturbed));
    });

    test('a retry posts no duplicate lines when new events arrived in between', async () => {
      const world = new NotifyWorld(runningPromote());
      for (const lost of [2, 3]) world.simulated.faults.onCall('chat.postMessage', lost, 'effect-then-hang');
      await expect(world.draw()).rejects.toBeInstanceOf(SlackCallError);
      const told = world.replies().map(({ text }) => text);
      expect(told).toHaveLength(1);
      world.streams.vote('bo', 'abort', { reason: 'wrong application' });
      await world.draw();
      const lines = world.replies().flatMap(({ text }) => text.split('\n'));
      expect(lines.filter((line, index) => lines.indexOf(line) !== index)).toEqual([]);
      expect(lines.join('\n')).toContain('wrong application');
    });
  });

  test('the main message is still updated when Slack permanently rejects thread replies', async () => {
    const log = vi.spyOn(console, 'error').mockImplementation(() => undefined);
    const world = new NotifyWorld(requestedPromote());
    const post = world.slack.postMessage;
    world.slack.postMessage = (channel, message, how) =>
      how?.threadTs === undefined
        ? post(channel, message, how)
        : Promise.resolve({ ok: false, failure: { kind: 'rejected', code: 'cannot_reply_to_message', why: 'no' } });
    await world.draw();
    world.streams.vote('bo', 'approve');
    await world.draw();
    expect(shownIn(world)).toMatchObject({ what: 'approved' });
    expect(log).toHaveBeenCalledWith({
      operation: expect.any(String),
      text: expect.stringContaining('cannot_reply_to_message'),
    });
  });

  test('a message falls back to simpler blocks when Slack rejects its layout', async () => {
    vi.spyOn(console, 'error').mockImplementation(() => undefined);
    const world = new NotifyWorld(requestedPromote());
    const post = world.slack.postMessage;
    const sent: number[] = [];
    world.slack.postMessage = (channel, message, thread) => {
      sent.push(message.blocks.length);
      const broken = message.blocks.map((block) =>
        sent.length === 1 ? { ...block, type: 'plan' as 'divider' } : block,
      );
      return post(channel, { ...message, blocks: broken }, thread);
    };
    const { updateMessage: update } = world.slack;
    let updates = 0;
    world.slack.updateMessage = (at, message) => {
      updates += 1;
      const broken = message.blocks.map((block) => ({ ...block, type: 'plan' as 'divider' }));
      return update(at, updates === 1 ? { ...message, blocks: broken } : message);
    };
    await world.draw();
    expect(sent[0]).toBeGreaterThan(sent[1] ?? 99);
    const [root] = world.roots();
    expect(root?.blocks.map((block) => block['type'])).toEqual(['section', 'actions']);
    expect(toFallbackMessage({ text: 'x', blocks: [] }).blocks).toHaveLength(1);
  });

  test('notify fails with `not_in_channel` when Muster is not in the channel', async () => {
    const world = new NotifyWorld(runningPromote());
    world.slack.postMessage = () =>
      Promise.resolve({ ok: false, failure: { kind: 'rejected', code: 'not_in_channel', why: 'not_in_channel' } });
    await expect(world.draw()).rejects.toMatchObject({ failure: { code: 'not_in_channel' } });
  });
});

test('final thread replies are not repeated when their ledger record was lost', async () => {
  const world = new NotifyWorld(endedPromote());
  await world.draw();
  const view = world.ledger.view(world.streams.id);
  const records = world.streams.records.get(view) ?? [];
  world.streams.records.set(
    view,
    records.slice(
      0,
      records.findIndex(({ event }) => event.type === 'thread-told'),
    ),
  );
  world.streams.pass(5_400).op('fence-lifted', { cause: 'home-writes', why: 'it has the writer', restores: false });
  await world.draw(new Map());
  const count = (words: string) => world.replies().filter(({ text }) => text.includes(words)).length;
  expect(['Verify from outside, done', 'DONE: ', 'no longer fenced'].map(count)).toEqual([1, 1, 1]);
});

test('the warning about an unusable channel omits the fix beside buttons', () => {
  const streams = runningPromote().op('step-paused', {
    step: 'scale-out',
    why: 'no task starts',
    deadline: '2027',
    nonce: 'n',
  });
  const message = renderRootMessage(streams.operation(), TEAM_CONFIG, streams.now);
  expect(JSON.stringify(withChannelWarning(message, TEAM_CONFIG))).toMatch(/Muster cannot write in <#\w+>\./);
  expect(JSON.stringify(withChannelWarning({ ...message, blocks: [] }, TEAM_CONFIG))).toContain('unarchive it');
});
