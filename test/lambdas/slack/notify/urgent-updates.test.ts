import { afterEach, expect, test, vi } from 'vitest';
import { listUrgentUpdates } from '../../../../lambdas/slack/notify/urgent-updates.ts';
import { offers } from '../../../../sandbox/rehearsal/seen.ts';
import {
  endedPromote,
  OPERATION_ID,
  OperationStreams,
  requestedPromote,
  runningPromote,
  TEAM_CONFIG,
} from '../../../core/messages-world.ts';
import { NotifyWorld } from '../../notify-world.ts';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

let applicationCount = 0;

/** Gives each operation an application of its own, because the search remembers those that have ended. */
function setUp(first: OperationStreams, ...others: readonly OperationStreams[]) {
  const world = new NotifyWorld(first);
  const names = [first, ...others].map(({ id, records }) => {
    const name = `app${applicationCount++}`;
    for (const [stream, streamRecords] of records) first.records.set(stream, streamRecords);
    first.append(world.ledger.app(name), { type: 'operation-started', by: 'ana', data: { operation: id, by: 'ana' } });
    return name;
  });
  const app = TEAM_CONFIG.applications['shop'] ?? expect.unreachable();
  const config = { ...TEAM_CONFIG, applications: Object.fromEntries(names.map((name) => [name, app])) };

  const search = async (publishedCache = world.memory): Promise<readonly string[]> => {
    const deps = { config, ledger: world.ledger, publishedCache, getNow_ms: () => world.clock.now_ms() };
    return (await world.during(listUrgentUpdates(deps))).map(({ id }) => id);
  };
  return { world, search };
}

const request = (id: string, after_s: number): OperationStreams =>
  new OperationStreams(id).pass(after_s).draft().request().ask();
const pause = (streams: OperationStreams, step: 'scale-out' | 'promote-database'): OperationStreams =>
  streams.pass(5).op('step-paused', { step, why: 'no answer', deadline: '2027', nonce: step });

test('a request is urgent until Slack shows it, and its progress is not', async () => {
  const { world, search } = setUp(requestedPromote());
  expect(await search()).toEqual([OPERATION_ID]);

  await world.draw();
  world.streams.start('prewarm');
  expect(await search()).toEqual([]);
  expect(await search(new Map())).toEqual([]);
});

test.each<[string, (streams: OperationStreams) => unknown]>([
  ['a later round', (streams) => streams.pass(5).ask('the plan has changed')],
  ['a pause', (streams) => pause(streams, 'promote-database')],
  ['the result', (streams) => streams.op('operation-ended', { outcome: 'failed', why: 'no' })],
])('%s is urgent until Slack shows it', async (_, happen) => {
  const { world, search } = setUp(runningPromote());
  expect(await search()).toEqual([]);
  await world.draw();

  happen(world.streams);
  expect(await search()).toEqual([OPERATION_ID]);
  expect(await search(new Map())).toEqual([OPERATION_ID]);
  await world.draw();
  expect(await search()).toEqual([]);
});

test('a pause behind another one becomes urgent when its turn comes', async () => {
  const { world, search } = setUp(pause(runningPromote().start('scale-out'), 'scale-out'));
  pause(world.streams, 'promote-database');
  await world.draw();
  expect(await search()).toEqual([]);

  world.streams.op('step-resumed', { step: 'scale-out', choice: 'retry', by: 'bo' });
  expect(await search()).toEqual([OPERATION_ID]);
});

test('a request stays urgent if the edit that adds its buttons is rate-limited', async () => {
  const { world, search } = setUp(requestedPromote());
  world.simulated.faults.onCall('chat.update', 1, 'ratelimited');
  await expect(world.draw()).rejects.toThrow('rate-limited');
  expect(world.roots().map(offers('approve'))).toEqual([false]);
  expect(await search()).toEqual([OPERATION_ID]);

  await world.draw();
  expect(world.roots().map(offers('approve'))).toEqual([true]);
  expect(await search()).toEqual([]);
});

test('questions come oldest first, and before a result', async () => {
  const { search } = setUp(endedPromote(), request('promote-new', 600), request('promote-old', 500));
  expect(await search()).toEqual(['promote-old', 'promote-new', OPERATION_ID]);
});

test('an old result is left to the reconciler, and its operation is not read again', async () => {
  const { world, search } = setUp(endedPromote());
  await world.during(world.clock.sleep(6 * 60_000));
  expect(await search()).toEqual([]);

  world.meanwhile = vi.fn();
  await search();
  expect(world.meanwhile).not.toHaveBeenCalled();
});

test.each([
  ['fails', () => Promise.reject(new Error('no answer'))],
  ['hangs', () => new Promise<never>(() => undefined)],
])('a read that %s hides no other application’s question', async (_, read) => {
  const { world, search } = setUp(requestedPromote(), request('promote-other', 0));
  vi.spyOn(world.ledger, 'readAll').mockImplementationOnce(read);
  expect(await search()).toEqual(['promote-other']);
});
