import type { EventType, NewEvent } from '../../../core/events/events.ts';
import type { StepInput, StepResult } from '../../../core/runner/protocol.ts';
import { PAGE_FORMATTERS } from '../../../core/slack/messages/page.ts';
import type { PagingDependencies } from '../../../lambdas/runner/paging.ts';
import { buildTestConfig, type eventAt, OPERATION_ID, timeAt } from '../../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT, type MemoryLedger } from '../memory-ledger.ts';
import { observer } from '../stub-placement.ts';

type Timed = ReturnType<typeof eventAt>;

/** Sets up the steps that only read and write the ledger, so many seconds after the draft. */
export function setUpSteps(
  seconds: number,
  events: readonly Timed[],
  votes: readonly Timed[] = [],
  aborts: readonly Timed[] = [],
) {
  let now = timeAt(0);
  const ledger: MemoryLedger = createMemoryLedger({ now: () => now });
  const put = (stream: ReturnType<MemoryLedger['op']>, list: readonly Timed[]): void => {
    for (const one of list) {
      now = one.at;
      ledger.put(stream, one.event);
    }
  };
  put(ledger.op(OPERATION_ID), events);
  put(ledger.vote(OPERATION_ID), votes);
  put(ledger.abort(OPERATION_ID), aborts);
  now = timeAt(seconds);
  const environment = { ...ENVIRONMENT, stateMachineArnPrefix: 'arn:aws:states:us-west-2:1:stateMachine:muster' };
  const world: PagingDependencies = {
    config: buildTestConfig(),
    environment,
    ledger,
    observer,
    getNow_ms: () => Date.parse(timeAt(seconds)),
    createNonce: () => 'n0nce',
    pageFormatter: PAGE_FORMATTERS,
  };
  const told = (): NewEvent[] =>
    (ledger.streams.get(ledger.op(OPERATION_ID)) ?? []).slice(events.length).map(({ event }) => event as NewEvent);
  const run = (step: (input: StepInput, world: PagingDependencies) => Promise<StepResult>, token?: string) =>
    step({ operation: OPERATION_ID, step: 'close', ...(token === undefined ? {} : { token }) }, world).then(
      ({ status }) => status,
    );
  return { ledger, world, run, told, types: (): EventType[] => told().map(({ type }) => type) };
}
