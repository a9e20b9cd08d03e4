import { expect, test } from 'vitest';
import type { NewEvent } from '../../../core/events/events.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { loadOperation } from '../../../lambdas/ledger/ledger.ts';
import type { MinutelyRunDependencies } from '../../../lambdas/ledger/recent-operations.ts';
import { isInFlight, recordInFlightCount } from '../../../lambdas/reconciler/in-flight.ts';
import { buildPlanAndFacts, listRequestEvents, OPERATION_ID, timeAt } from '../../core/fixture.ts';
import { createMemoryLedger } from '../memory-ledger.ts';

const from = buildPlanAndFacts();
const ENDED: NewEvent = {
  type: 'operation-ended',
  by: 'step:close',
  data: { outcome: 'succeeded', why: 'it is there' },
};

/** The operation's stream with its request, or without; and what the reconciler makes of `inFlight`. */
function minutes({ isRequested = true } = {}) {
  const ledger = createMemoryLedger({ now: () => timeAt(0) });
  const stream = ledger.op(OPERATION_ID);
  for (const { event } of listRequestEvents(from.plan, from.facts).slice(0, isRequested ? 2 : 1))
    ledger.put(stream, event);
  const load = async (): Promise<Operation> => {
    const operation = await loadOperation(ledger, OPERATION_ID);
    if (operation === undefined) throw new Error('nothing was drafted');
    return operation;
  };
  const minute = async (inFlight: number): Promise<number> => {
    await recordInFlightCount({ operations: [await load()], lockedAt: timeAt(0) }, {
      ledger,
      inFlightCount: inFlight,
    } as unknown as MinutelyRunDependencies);
    return (await load()).inFlight;
  };
  return { ledger, stream, load, minute, size: () => (ledger.streams.get(stream) ?? []).length };
}

test('does not record the number of running operations when only one runs', async () => {
  const { minute, size } = minutes();
  const before = size();
  expect([await minute(1), size()]).toEqual([1, before]);
});

test('records the number of running operations only when its rounded value changes', async () => {
  const { minute, size } = minutes();
  const before = size();
  expect([await minute(100), await minute(99), await minute(70), size()]).toEqual([128, 128, 128, before + 1]);
  expect([await minute(3), size()]).toEqual([4, before + 2]);
});

test('drafts and ended operations do not count as running', async () => {
  const drafted = minutes({ isRequested: false });
  expect(isInFlight(await drafted.load())).toBe(false);
  expect(await drafted.minute(100)).toBe(1);
  const over = minutes();
  expect(isInFlight(await over.load())).toBe(true);
  over.ledger.put(over.stream, ENDED);
  expect(isInFlight(await over.load())).toBe(false);
  expect(await over.minute(100)).toBe(1);
});
