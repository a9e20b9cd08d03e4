import { expect, test } from 'vitest';
import { createStreamNames, type Stream } from '../../../core/base/streams.ts';
import type { LedgerEvent, NewEvent } from '../../../core/events/events.ts';
import { createNextEvent } from '../../../core/ledger/chain.ts';
import { foldOperation } from '../../../core/operation/operation.ts';
import { foldUnlessUnchanged } from '../../../lambdas/ledger/fold-cache.ts';
import { FAILOVER } from '../../core/acts.ts';
import { buildPlanAndFacts, castVote, listRequestEvents, OPERATION_ID, timeAt } from '../../core/fixture.ts';

const { plan, facts } = buildPlanAndFacts();
const names = createStreamNames('us-west-2');
const store = (stream: Stream, event: NewEvent): LedgerEvent =>
  createNextEvent(stream, undefined, event, 'id', timeAt(1));
const events = listRequestEvents(plan, facts).map(({ event }) => store(names.op(OPERATION_ID), event));
const approval = store(names.vote(OPERATION_ID), castVote('bo', 'approve', 59, plan).event);
const noReturn = store(names.abort(OPERATION_ID), {
  type: 'no-return',
  by: 'step:promote-database',
  data: { step: 'promote-database', act: FAILOVER, how: 'called' },
});

test('an operation’s state is reused when its events have not changed', () => {
  const first = foldUnlessUnchanged(OPERATION_ID, events, [], []);
  expect(first).toMatchObject({ id: OPERATION_ID });
  expect(foldUnlessUnchanged(OPERATION_ID, [...events], [], [])).toBe(first);
});

test.each<[string, LedgerEvent[], LedgerEvent[], LedgerEvent[]]>([
  ['fewer events', events.slice(0, -1), [], []],
  ['as many other events', events.map((event, index) => (index === 0 ? event : { ...event, at: timeAt(9) })), [], []],
  ['a new vote', events, [approval], []],
  ['a new point of no return', events, [], [noReturn]],
])('an operation’s state is recomputed after a read with %s', (_, ...streams) => {
  const before = foldUnlessUnchanged(OPERATION_ID, events, [], []);
  const after = foldUnlessUnchanged(OPERATION_ID, ...streams);
  expect(after).not.toEqual(before);
  expect(after).toEqual(foldOperation(OPERATION_ID, ...streams));
});
