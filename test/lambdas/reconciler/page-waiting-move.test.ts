import { expect, test } from 'vitest';
import type { NewEvent } from '../../../core/events/events.ts';
import { findDueMovePage } from '../../../core/reconciler/waiting-move.ts';
import { listPageFailureLines } from '../../../core/slack/messages/page-failure.ts';
import { loadRecentOperations } from '../../../lambdas/ledger/recent-operations.ts';
import { pageWaitingMove } from '../../../lambdas/reconciler/page-waiting-move.ts';
import { eventAt, HOME, OPERATION_ID, timeAt } from '../../core/fixture.ts';
import { type FakeAwsAnswer, fakeAws, listInputs, serverError } from '../aws.ts';
import { createMemoryLedger } from '../memory-ledger.ts';
import { approvedAt, operationEnded, timeAt_ms } from './operations.ts';
import { setUpReconciler } from './set-up-reconciler.ts';

const step = 'promote-database';
const by = `step:${step}`;
const QUESTION = { why: 'no answer', deadline: timeAt(9_999), nonce: 'n' };
const PAUSED: NewEvent = { type: 'step-paused', by, data: { step, ...QUESTION } };
const STALLED: NewEvent = { type: 'step-paused', by, data: { step, ...QUESTION, isStalled: true } };
const ASKED: NewEvent = { type: 'approval-asked', by, data: { round: 2, planHash: 'x', ...QUESTION } };
const DONE: NewEvent = { type: 'step-done', by, data: { step, outcome: 'done', detail: '' } };

/** Returns a move whose step has run since minute 1, with `events` at minute 2. */
async function createMove(canWrite: 'all' | 'some' | 'none' | 'unknown', ...events: readonly NewEvent[]) {
  const users = { at: timeAt(60), canWrite, regions: canWrite === 'all' ? [HOME] : [], routedTo: [HOME], writer: HOME };
  const {
    world,
    watch,
    ledger: { streams },
  } = await setUpReconciler(
    [
      ...approvedAt(60),
      eventAt({ type: 'step-done', by, data: { step: 'preflight', outcome: 'done', detail: '' } }, 60),
      eventAt({ type: 'step-started', by, data: { step, region: HOME } }, 60),
      eventAt({ type: 'users-observed', by, data: users }, 60),
      ...events.map((event) => eventAt(event, 120)),
    ],
    120,
  );
  let now_s = 120;
  const ledger = createMemoryLedger({ now: () => timeAt(now_s), streams });
  const config = { ...world.config, paging: { topicArn: 'arn:aws:sns:us-west-2:111122223333:pages' } };
  /** Runs the duty at these minutes, and returns each page as `3 ALARM`. */
  async function page(minutes: readonly number[], Publish: FakeAwsAnswer = {}): Promise<string[]> {
    const pages: string[] = [];
    for (const minute of minutes) {
      now_s = minute * 60;
      const calls = fakeAws({ Publish });
      const history = { ...watch, ...(await loadRecentOperations(ledger, 'shop')) };
      await pageWaitingMove(history, { ...world, config, ledger, now_ms: timeAt_ms(now_s) });
      pages.push(...listInputs(calls, 'Publish').map(({ Subject }) => `${minute} ${String(Subject).split(':')[0]}`));
    }
    return pages;
  }
  return { ledger, page };
}

test.each([
  ['a pause while users are down pages and repeats', 'none', [PAUSED], [3, 18, 33]],
  ['a pause while some users are down pages', 'some', [PAUSED], [3, 18, 33]],
  ['a pause of a forced move pages if users cannot be seen', 'unknown', [PAUSED], [3, 18, 33]],
  ['a question in the middle of a move pages', 'none', [ASKED], [3, 18, 33]],
  ['a pause while users are served does not page', 'all', [PAUSED], []],
  ['a stall while users are served pages once', 'all', [STALLED], [3]],
  ['a running step pages only at a standstill', 'none', [], [18, 33]],
  [
    'a page of the step itself is only repeated',
    'none',
    [STALLED, { type: 'step-noted', by, data: { step, note: { kind: 'stall-paged' } } }],
    [18, 33],
  ],
] as const)('%s', async (_, canWrite, events, minutes) => {
  const { page } = await createMove(canWrite, ...events);
  expect(await page([3, 4, 15, 18, 19, 33])).toEqual(minutes.map((minute) => `${minute} ALARM`));
});

test.each([
  [{}, false],
  [{ isOutageUntested: true }, true],
] as const)('a pause of a planned move that no user has noticed, with %j, pages: %s', async (doubt, isPaged) => {
  const users = {
    at: timeAt(120),
    canWrite: 'unknown',
    regions: [],
    routedTo: [HOME],
    writer: HOME,
    ...doubt,
  } as const;
  const { ledger } = await createMove('all', { type: 'users-observed', by, data: users }, PAUSED);
  const [move = expect.unreachable()] = (await loadRecentOperations(ledger, 'shop')).operations;

  const page = findDueMovePage({ ...move, plan: { ...move.plan, forced: false } }, undefined, timeAt_ms(180));
  expect(page !== undefined).toBe(isPaged);
});

test('a lock stops the repeats, but not the first page', async () => {
  const { ledger, page } = await createMove('none', PAUSED);
  ledger.put(ledger.lock('shop'), { type: 'lock-set', by: 'ana', data: { reason: 'we wait', command: 'c' } });
  expect(await page([3, 18])).toEqual(['3 ALARM']);
});

test.each([DONE, operationEnded('aborted', 0).event])('$type resolves the incident once', async (event) => {
  const { ledger, page } = await createMove('none', PAUSED);
  await page([3]);
  ledger.put(ledger.op(OPERATION_ID), event);
  expect(await page([4, 5])).toEqual(['4 OK']);
});

test('a page that SNS refuses is sent by the next run', async () => {
  const { page } = await createMove('none', PAUSED);
  await expect(page([3], serverError())).rejects.toThrow();
  expect(await page([4])).toEqual(['4 ALARM']);
});

test('Retry does not delay the next page', async () => {
  const { ledger, page } = await createMove('none', PAUSED);
  await page([3, 16]);
  ledger.put(ledger.op(OPERATION_ID), { type: 'step-resumed', by, data: { step, choice: 'retry', by: 'ana' } });
  expect(await page([16, 18, 19])).toEqual(['18 ALARM']);
});

test.each(['sent', 'needless'])('a failed page is recorded once, and shown until it is %s', async (ending) => {
  const { ledger, page } = await createMove('none', PAUSED);
  const listLines = async () => (await loadRecentOperations(ledger, 'shop')).operations.flatMap(listPageFailureLines);
  for (const minute of [3, 4]) await expect(page([minute], serverError())).rejects.toThrow();
  expect((await ledger.read(ledger.op(OPERATION_ID))).filter(({ event }) => event.type === 'page-failed')).toHaveLength(
    1,
  );
  expect(await listLines()).toEqual([expect.stringContaining('No one was paged')]);
  if (ending === 'sent') await page([5]);
  else ledger.put(ledger.op(OPERATION_ID), DONE);
  expect(await listLines()).toEqual([]);
});
