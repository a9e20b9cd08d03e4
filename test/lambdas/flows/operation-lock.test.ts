import { beforeEach, describe, expect, test } from 'vitest';
import { planDrill } from '../../../core/plan/drill.ts';
import { hashPlan } from '../../../core/plan/plan.ts';
import { acquireLockOrFindHolder } from '../../../lambdas/flows/operation-lock.ts';
import type { RequestContext } from '../../../lambdas/slack/context.ts';
import { FAILOVER } from '../../core/acts.ts';
import {
  buildTestConfig,
  buildTopology,
  getShop,
  hashText,
  listRequestEvents,
  OPERATION_ID,
  TERMS,
  timeAt,
} from '../../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT, type MemoryLedger } from '../memory-ledger.ts';
import { FORCED_PROMOTE } from '../reconciler/operations.ts';

const DRILL = 'drill-shop-20261120-2313-0d11';
const planned = planDrill('shop', getShop(), buildTopology('healthy'));
if (!planned.ok) throw new Error(planned.failure.sentence);
const { plan, facts } = planned.value;

let ledger: MemoryLedger;
beforeEach(() => {
  ledger = createMemoryLedger({ now: () => timeAt(60) });
  const choice = { choice: 'proposed' as const, plan, planHash: hashPlan(plan, hashText), facts };
  const data = {
    kind: 'drill' as const,
    application: 'shop',
    choices: [choice],
    requester: 'dee',
    requesterSlack: 'U0DEE',
  };
  ledger.put(ledger.op(DRILL), {
    type: 'operation-drafted',
    by: 'dee',
    data: { ...data, channel: 'C', viewId: null, terms: TERMS, tool: '1.0.0' },
  });
  for (const { event } of listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts))
    ledger.put(ledger.op(OPERATION_ID), event);
});
const take = (operation: string, by = 'ana') =>
  acquireLockOrFindHolder(
    { config: buildTestConfig(), environment: ENVIRONMENT, ledger } as unknown as RequestContext,
    'shop',
    operation,
    by,
  );
const holder = (): unknown => ledger.streams.get(ledger.app('shop'))?.at(-1)?.event.data;
const endOf = (operation: string) =>
  (ledger.streams.get(ledger.op(operation)) ?? []).find(({ event }) => event.type === 'operation-ended')?.event.data;

test('a promote aborts a running drill and takes over its lock', async () => {
  await take(DRILL);
  expect(await take(OPERATION_ID)).toBeUndefined();
  expect(holder()).toMatchObject({ operation: OPERATION_ID });
  expect(endOf(DRILL)).toMatchObject({ outcome: 'aborted', why: expect.stringContaining(OPERATION_ID) });
});

test('a drill cannot take the lock from another operation', async () => {
  await take(OPERATION_ID);
  expect((await take(DRILL))?.id).toBe(OPERATION_ID);
  expect([holder(), endOf(OPERATION_ID)]).toEqual([{ operation: OPERATION_ID, by: 'ana' }, undefined]);
});

describe('a promote that is paused past its point of no return', () => {
  const FAILBACK = 'failback-shop-20261120-2330-0f0f';
  const pause = { step: 'verify', why: 'no write is served', deadline: timeAt(9_000), nonce: 'n' } as const;
  async function holdLock({ isPaused = true, isPastNoReturn = true } = {}): Promise<void> {
    await take(OPERATION_ID);
    if (isPaused) ledger.put(ledger.op(OPERATION_ID), { type: 'step-paused', by: 'step:verify', data: pause });
    const data = { step: 'promote-database', act: FAILOVER, how: 'called' } as const;
    if (isPastNoReturn)
      ledger.put(ledger.abort(OPERATION_ID), { type: 'no-return', by: 'step:promote-database', data });
  }
  test('a failback replaces a promote that is paused after the point of no return', async () => {
    await holdLock();
    expect(await take(FAILBACK)).toBeUndefined();
    expect(endOf(OPERATION_ID)).toMatchObject({ outcome: 'failed', replacedBy: FAILBACK });
  });
  test('a person who is no approver cannot replace it', async () => {
    await holdLock();
    expect([(await take(FAILBACK, 'dee'))?.id, endOf(OPERATION_ID)]).toEqual([OPERATION_ID, undefined]);
  });
  test.each([
    ['another promote', 'promote-shop-20261120-2330-0f0f', {}],
    ['a rehearsal', DRILL, {}],
    ['a failback while it runs', FAILBACK, { isPaused: false }],
    ['a failback while it can be aborted', FAILBACK, { isPastNoReturn: false }],
  ])('a promote keeps its lock against %s', async (_, operation, state) => {
    await holdLock(state);
    expect([(await take(operation))?.id, endOf(OPERATION_ID)]).toEqual([OPERATION_ID, undefined]);
  });
});
