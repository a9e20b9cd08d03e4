import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { JobsNote } from '../../../core/events/notes.ts';
import { HOME } from '../../core/fixture.ts';
import { clientError, listInputs } from '../aws.ts';
import { timeAt_ms } from '../reconciler/operations.ts';
import { addJobs, type Options, START_S, setUp } from './set-up-queues.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: timeAt_ms(START_S) });
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const readDeaths = (notes: readonly JobsNote[]) =>
  notes.map(({ dead, isNews }) => ({ ...dead, arn: undefined, isNews }));

test('a move counts the dead letters beyond those of its plan, and keeps the number after a redrive', async () => {
  const { deadLetters, calls, run, listNotes } = await setUp({ earlierDeadLetters: 7 });
  addJobs(deadLetters, 7);
  await run();
  expect(listNotes()).toEqual([]);

  for (const count of [60, 4]) {
    addJobs(deadLetters, count);
    await run();
  }
  while (!deadLetters.isEmpty) for (const { handle } of deadLetters.receive(10)) deadLetters.delete(handle);
  await run(2);

  expect(readDeaths(listNotes())).toEqual([
    { count: 60, isNews: true },
    { count: 64, isNews: false },
    { count: 64, isEmpty: true, isNews: false },
  ]);
  expect(listInputs(calls, 'GetQueueUrl')).toHaveLength(1);
});

test.each<[string, Options, object[]]>([
  [
    'a rescue is not blamed for them',
    { earlierDeadLetters: 'uncounted' },
    [{ count: 7, mayBeOlder: true, isNews: true }],
  ],
  ['a move of an earlier release keeps its report', {}, []],
])('if there are dead letters and no earlier count, %s', async (_, options, expected) => {
  const { deadLetters, run, listNotes } = await setUp(options);
  addJobs(deadLetters, 7);

  await run(2);
  expect(readDeaths(listNotes())).toEqual(expected);
});

test('a dead-letter queue that cannot be read is not taken for empty', async () => {
  const { home, faults, calls, run, listNotes } = await setUp({ earlierDeadLetters: 0 });
  addJobs(home, 1);
  let isDenied = true;
  Object.defineProperty(faults, `${HOME} GetQueueAttributes`, {
    get: () =>
      isDenied && JSON.stringify(calls.at(-1)?.input).includes('/dead-') && { before: clientError('AccessDenied') },
  });

  await run(2);
  isDenied = false;
  await run();
  expect(listNotes().map(({ dead }) => dead)).toEqual([{ arn: expect.any(String), count: undefined }, undefined]);
});
