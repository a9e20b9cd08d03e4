import type { DynamoDBStreamEvent } from 'aws-lambda';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { SlackCallError } from '../../../../lambdas/slack/notify/call-errors.ts';
import { isUpdatePublished } from '../../../../lambdas/slack/notify/publish.ts';
import { listOperationUpdates } from '../../../../lambdas/slack/notify/stream-updates.ts';
import {
  endedPromote,
  OPERATION_ID,
  OperationStreams,
  requestedPromote,
  runningPromote,
} from '../../../core/messages-world.ts';
import { NotifyWorld, shownIn } from '../../notify-world.ts';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

describe('operations affected by a DynamoDB stream batch', () => {
  const record = (
    stream: string,
    eventName: 'INSERT' | 'MODIFY' | 'REMOVE' = 'INSERT',
    seq = 1,
  ): DynamoDBStreamEvent['Records'][number] => ({
    eventName,
    dynamodb: { Keys: { stream: { S: stream }, seq: { N: String(seq) } } },
  });

  test('a stream batch yields one update per operation with new events or votes in this region', () => {
    const Records = [
      record('op#us-west-2#a'),
      record('op#us-west-2#a', 'INSERT', 3),
      record('vote#us-west-2#a', 'INSERT', 2),
      record('vote#us-west-2#b'),
      record('view#us-west-2#c'),
      record('app#us-west-2#shop'),
      record('op#us-west-2#d', 'MODIFY'),
      record('op#us-west-2#e', 'REMOVE'),
      // Replicated here, and drawn by the region that wrote it.
      record('op#us-east-1#f'),
      record('op#g'),
      {},
    ];
    expect(listOperationUpdates({ Records }, 'us-west-2')).toEqual([
      { id: 'a', newestCursor: { opSeq: 3, voteSeq: 2 } },
      { id: 'b', newestCursor: { opSeq: 0, voteSeq: 1 } },
    ]);
  });

  test('finding events trigger a Slack update, and reminder events do not', () => {
    const of = (type: string): DynamoDBStreamEvent['Records'][number] => ({
      eventName: 'INSERT',
      dynamodb: {
        Keys: { stream: { S: 'drill#us-west-2#shop' }, seq: { N: '3' } },
        NewImage: { body: { S: JSON.stringify({ type, data: { operation: 'drill-shop-1' } }) } },
      },
    });
    const Records = [of('finding-closed'), of('finding-opened'), of('findings-drawn'), of('reminder-snoozed')];
    expect(listOperationUpdates({ Records }, 'us-west-2')).toEqual([
      { id: 'drill-shop-1', haveOnlyFindingsChanged: true },
    ]);
  });

  test('an explicit redraw request always updates the operation’s message', () => {
    expect(listOperationUpdates({ redraw: ['a'] }, 'us-west-2')).toEqual([{ id: 'a' }]);
    const memory = new Map([['a', { opSeq: 9, voteSeq: 9, publishedAt_ms: 0 }]]);
    expect(isUpdatePublished(memory, { id: 'a' })).toBe(false);
  });

  test('an event that is already shown in Slack counts as published', () => {
    const memory = new Map([['a', { opSeq: 3, voteSeq: 2, publishedAt_ms: 0 }]]);
    const told = (opSeq: number, voteSeq: number, id = 'a') =>
      isUpdatePublished(memory, { id, newestCursor: { opSeq, voteSeq } });
    expect([told(3, 2), told(2, 0)]).toEqual([true, true]);
    expect([told(4, 2), told(3, 3), told(1, 1, 'b')]).toEqual([false, false, false]);
  });
});

describe('rendering an operation in Slack', () => {
  test('a draft shows nothing in the channel', async () => {
    const world = new NotifyWorld(new OperationStreams().draft());
    await world.draw();
    expect(world.roots()).toEqual([]);
  });

  test('an operation gets one channel message, with its events in the thread', async () => {
    const world = new NotifyWorld(requestedPromote());
    await world.draw();
    await world.draw();
    expect(world.roots()).toHaveLength(1);
    expect(world.calls('chat.postMessage')).toHaveLength(2);
    // With its buttons, once the plan is in the thread.
    expect(world.calls('chat.update')).toHaveLength(1);
    expect(world.view()).toEqual([
      { channel: 'C0DR', ts: world.roots()[0]?.ts },
      { opSeq: 3, voteSeq: 0 },
    ]);
    expect(world.replies()[0]?.thread_ts).toBe(world.roots()[0]?.ts);
    expect(world.replies()[0]?.text).toContain(world.streams.operation().planHash.slice(0, 12));
  });

  test('approval buttons appear only after Muster has tried to post the plan', async () => {
    const world = new NotifyWorld(requestedPromote());
    const post = world.slack.postMessage;
    const shown: string[] = [];
    world.slack.postMessage = (channel, message, how) => {
      if (how?.threadTs === undefined) return post(channel, message, how);
      shown.push(message.text, JSON.stringify(world.roots()[0]?.blocks));
      return Promise.resolve({ ok: false, failure: { kind: 'slack-down', why: 'it hangs' } as const });
    };
    await expect(world.draw()).rejects.toBeInstanceOf(SlackCallError);
    expect(shown[0]).toContain(world.streams.operation().planHash.slice(0, 12));
    expect(shown[1]).not.toContain('"approve"');
    expect(JSON.stringify(world.roots()[0]?.blocks)).toContain('"approve"');
  });

  test('a vote cast while the plan is being posted appears in the first message update', async () => {
    const world = new NotifyWorld(requestedPromote());
    const { postMessage, updateMessage: update } = world.slack;
    const phases: (string | undefined)[] = [];
    world.slack.postMessage = (channel, message, how) => {
      if (how?.threadTs !== undefined) world.streams.vote('bo', 'approve');
      return postMessage(channel, message, how);
    };
    world.slack.updateMessage = async (at, message) => {
      const updated = await update(at, message);
      phases.push(shownIn(world)?.phase);
      return updated;
    };
    await world.draw();
    expect(phases[0]).toBe('decided');
  });

  test('a different Lambda instance updates the operation’s existing message', async () => {
    const world = new NotifyWorld(requestedPromote());
    await world.draw();
    world.streams.pass(30).vote('bo', 'approve');
    await world.draw(new Map());
    expect(world.roots()).toHaveLength(1);
    expect(shownIn(world)).toMatchObject({ phase: 'decided', what: 'approved' });
    expect(JSON.stringify(world.roots()[0]?.blocks)).not.toContain('"approve"');
    expect(world.replies()).toHaveLength(2);
  });

  test('rapid changes are combined into one message update every 2.5 s', async () => {
    const world = new NotifyWorld(requestedPromote());
    await world.draw();
    const first_ms = world.calls('chat.postMessage')[0]?.at_ms ?? 0;
    world.streams.approve().start('preflight').done('preflight', 'holds');
    const second = world.draw();
    await second;
    world.streams.start('fence').done('fence', 'no answer', 'unconfirmed').start('promote-database');
    for (let n = 0; n < 5; n += 1) await world.draw();
    const [, ...updates] = world.calls('chat.update').map((call) => call.at_ms);
    expect(updates).toHaveLength(2);
    expect((updates[0] ?? 0) - first_ms).toBeGreaterThanOrEqual(2_400);
    expect((updates[1] ?? 0) - (updates[0] ?? 0)).toBeGreaterThanOrEqual(2_400);
    expect(shownIn(world)?.phase).toBe('running');
  });

  test('a delayed message update includes events that arrived during the delay', async () => {
    const world = new NotifyWorld(requestedPromote());
    await world.draw();
    world.streams.vote('bo', 'approve');
    world.clock.after(1_000, () =>
      world.streams
        .op('approval-decided', { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } })
        .start('promote-database'),
    );
    await world.draw();
    expect(world.calls('chat.update')).toHaveLength(2);
    expect(shownIn(world)?.phase).toBe('running');
  });

  test('an operation’s message is corrected after a stale update overwrites it', async () => {
    const world = new NotifyWorld(requestedPromote());
    await world.draw();
    let late = 0;
    // The state changes after the slow environment has read and before it draws; its update takes its time.
    world.meanwhile = (stream) => {
      if (stream === `op#us-west-2#${OPERATION_ID}` && late++ === 0)
        world.clock.after(1, () =>
          world.streams.op('operation-ended', { outcome: 'aborted', why: 'Chen Wei aborted it' }),
        );
    };
    world.streams.vote('bo', 'approve');
    await world.draw(new Map());
    expect(world.calls('chat.update').length).toBeGreaterThan(1);
    expect(shownIn(world)).toMatchObject({ phase: 'ended', what: 'aborted' });
  });

  test('a redraw after the backup’s deadline says that it has passed', async () => {
    const world = new NotifyWorld(endedPromote());
    await world.draw();
    for (let hour = 0; hour < 30; hour += 1) await world.during(world.clock.sleep(3_500_000));
    await world.redraw();
    expect(world.roots()[0]?.text).toContain('The backup for the lost rows may have expired');
  });

  test('two concurrent Lambda instances post only one message', async () => {
    const world = new NotifyWorld(requestedPromote());
    await world.drawTwice();
    expect(world.roots()).toHaveLength(1);
    expect(world.view().filter((data) => 'ts' in data)).toHaveLength(1);
  });

  test('if Slack posts two root messages, one is used, and the other links to it', async () => {
    const world = new NotifyWorld(requestedPromote());
    const post = world.slack.postMessage;
    world.slack.postMessage = (channel, message, { dedupeKey: _, ...how } = {}) => post(channel, message, how);
    await world.drawTwice();
    const posted = world.view().filter((data) => 'ts' in data);
    expect(posted).toHaveLength(1);
    expect(world.roots()).toHaveLength(2);
    const other = world.roots().find((message) => message.ts !== (posted[0] as { ts: string }).ts);
    expect(other?.text).toContain(OPERATION_ID);
    expect(other?.blocks).toEqual([]);
  });

  test('a deleted message is replaced by a new one that refers to it', async () => {
    const world = new NotifyWorld(requestedPromote());
    await world.draw();
    const [first] = world.roots();
    if (first === undefined) throw new Error('nothing was posted');
    world.simulated.workspace.messages.remove(first, 'an administrator');
    world.streams.vote('bo', 'approve');
    await world.draw();
    expect(world.roots()).toHaveLength(1);
    expect(JSON.stringify(world.roots()[0]?.blocks)).toContain(`/p${first.ts.replace('.', '')}`);
    expect(world.view().filter((data) => 'ts' in data)).toHaveLength(2);
    world.streams.op('approval-decided', {
      round: 1,
      decision: 'approved',
      by: ['ana', 'bo'],
      votes: { seq: 0, mac: '' },
    });
    await world.draw();
    expect(world.roots()).toHaveLength(1);
  });

  test('the report is attached below the final message within a minute', async () => {
    const world = new NotifyWorld(endedPromote());
    await world.draw();
    await world.during(world.clock.sleep(2_000));
    const [end, report, ...more] = world.replies().slice(-2);
    expect([end?.text.slice(0, 6), report?.text, more]).toEqual(['DONE: ', '', []]);
    expect(report?.files).toHaveLength(2);
    const files = world.replies().flatMap((message) => message.files);
    expect(files.map(({ name }) => name)).toEqual([`${OPERATION_ID}.html`, `${OPERATION_ID}.md`]);
    const [page = '', markdown = ''] = files.map(({ content }) => new TextDecoder().decode(content));
    expect(page).toMatch(/^<!doctype html>.*<\/html>\n$/s);
    expect(markdown).toContain('| Bo Larsen | approver |');
    expect(world.clock.now_ms() - Date.parse(world.streams.now)).toBeLessThan(60_000);
    await world.draw();
    expect(world.replies().flatMap((message) => message.files)).toHaveLength(2);
  });

  test('a permanently rejected report upload is recorded as refused', async () => {
    vi.spyOn(console, 'error').mockImplementation(() => undefined);
    const world = new NotifyWorld(endedPromote());
    world.slack.attachFiles = async () => ({
      ok: false,
      failure: { kind: 'rejected', code: 'file_uploads_disabled', why: 'file_uploads_disabled' },
    });
    await world.draw();
    const said = world.streams.events(`view#us-west-2#${OPERATION_ID}`).find(({ type }) => type === 'report-attached');
    expect(said?.data).toEqual({ refused: 'file_uploads_disabled' });
  });

  test('a failed report upload is retried', async () => {
    const world = new NotifyWorld(endedPromote());
    for (const nth of [1, 2]) world.simulated.faults.onCall('files.completeUploadExternal', nth, '503');
    await expect(world.draw()).rejects.toBeInstanceOf(SlackCallError);
    expect(
      world
        .replies()
        .map((message) => message.text)
        .join('\n'),
    ).toContain('DONE: ');
    await world.draw();
    await world.during(world.clock.sleep(2_000));
    expect(world.replies().flatMap((message) => message.files)).toHaveLength(2);
    expect(world.replies().filter(({ text }) => text.startsWith('DONE: '))).toHaveLength(1);
  });
});

test('two paused steps request a decision one after the other, once each', async () => {
  const world = new NotifyWorld(runningPromote().start('scale-out'));
  const listCalls = async () => {
    await world.draw();
    return world
      .replies()
      .flatMap(
        ({ revisions }) => /^DECISION NEEDED.*"(.*)" in \S+ is paused/.exec(revisions[0]?.text ?? '')?.[1] ?? [],
      );
  };
  const pause = (step: 'scale-out' | 'promote-database') =>
    world.streams.pass(60).op('step-paused', { step, why: 'no answer', deadline: '2027', nonce: step });
  await world.draw();
  pause('scale-out');
  expect(await listCalls()).toEqual(['Scale out']);
  pause('promote-database');
  expect(await listCalls()).toEqual(['Scale out']);
  world.streams.pass(60).op('step-resumed', { step: 'scale-out', choice: 'retry', by: 'bo' });
  expect(await listCalls()).toEqual(['Scale out', 'Promote the database']);
  pause('scale-out');
  expect(await listCalls()).toEqual(['Scale out', 'Promote the database']);
});

test('a pause notification has buttons until the step resumes', async () => {
  const world = new NotifyWorld(runningPromote().start('scale-out'));
  await world.draw();
  world.streams.pass(60).op('step-paused', { step: 'scale-out', why: 'no task', deadline: '2027', nonce: 'n' });
  const readQuestion = async (): Promise<string> => {
    await world.draw();
    return JSON.stringify(world.replies().find(({ broadcast }) => broadcast)?.blocks);
  };
  expect(await readQuestion()).toMatch(/"retry".*"skip".*us-west-2\.console\.aws\.amazon\.com\/ecs/);
  expect(await readQuestion()).toContain('"retry"');
  world.streams.pass(60).op('step-resumed', { step: 'scale-out', choice: 'retry', by: 'bo' });
  const closed = await readQuestion();
  expect([closed.includes('CLOSED'), closed.includes('"button"')]).toEqual([true, false]);
});
