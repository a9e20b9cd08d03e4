import { expect, test } from 'vitest';
import { tryRecordObservedWriterMove, withdrawNoReturn } from '../../../lambdas/runner/no-return.ts';
import { requireOperation } from '../../../lambdas/runner/step-events.ts';
import { FAILOVER } from '../../core/acts.ts';
import { HOME, OPERATION_ID } from '../../core/fixture.ts';
import { databaseObservedAt } from '../steps/promotion.ts';
import { databaseCalledAt, noted } from '../steps/promotion-events.ts';
import { setUpLedger } from './set-up-ledger.ts';

const STEP = 'promote-database';

test.each([
  ['moving', ['no-return']],
  ['settled', []],
] as const)('a call that Muster gave up closes Abort again only if its move shows: %s', async (movement, types) => {
  const { world, aborts } = setUpLedger(
    [noted({ kind: 'call-given-up' }, 300), databaseObservedAt(HOME, movement, 400)],
    400,
  );
  await tryRecordObservedWriterMove(world, await requireOperation(world, OPERATION_ID), STEP);
  expect(aborts()).toEqual(types);
});

test.each([
  ['moving', undefined],
  ['settled', 'bo'],
] as const)('a pending abort is void once the move has shown: %s', async (movement, abortedBy) => {
  const { world } = setUpLedger([databaseCalledAt(FAILOVER, 100), databaseObservedAt(HOME, movement, 400)], 400);
  const data = { identity: 'bo', slackUser: 'U0BO', click: 'c', isPending: true } as const;
  await world.ledger.append(world.ledger.abort(OPERATION_ID), () => ({ type: 'abort-accepted', by: 'bo', data }));
  const operation = await requireOperation(world, OPERATION_ID);

  await tryRecordObservedWriterMove(world, operation, STEP);
  await withdrawNoReturn(world, operation, STEP, FAILOVER, 'it had no effect');
  expect((await requireOperation(world, OPERATION_ID)).abort?.identity).toBe(abortedBy);
});
