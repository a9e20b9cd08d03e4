import type { EventType, LedgerRecord, NewEvent } from '../../../core/events/events.ts';
import { promoteDatabase } from '../../../core/steps/promote-database/definition.ts';
import type { StepDependencies } from '../../../lambdas/runner/dependencies.ts';
import { END_OPERATION, FAILOVER } from '../../core/acts.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  listRequestEvents,
  OPERATION_ID,
  timeAt,
} from '../../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT, type MemoryLedger } from '../memory-ledger.ts';

const CONFIG = buildTestConfig();
export const from = buildPlanAndFacts();
export const STEP = promoteDatabase.id;
export const CALL = FAILOVER;
export type Point = (point: 'read' | 'append' | 'appended', ledger: MemoryLedger, record?: LedgerRecord) => void;

export const by = (data: object, type: EventType): NewEvent =>
  ({ type, by: `step:${STEP}`, data: { step: STEP, ...data } }) as NewEvent;
const decided: NewEvent = {
  type: 'approval-decided',
  by: 'muster',
  data: { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
};
export const accepted: NewEvent = {
  type: 'abort-accepted',
  by: 'chen',
  data: { identity: 'chen', slackUser: 'U0CHEN', click: 'c' },
};
export const ended: NewEvent = {
  type: 'operation-ended',
  by: 'muster:reconciler',
  data: { outcome: 'failed', why: 'its execution died' },
};
export const overNow: NewEvent = {
  type: 'no-return',
  by: 'step:close',
  data: { step: 'close', act: END_OPERATION, how: 'ended' },
};

/** An approved operation whose step has begun; `at` comes in between, `more` was there before. */
export function world(at: Point = () => undefined, more: readonly NewEvent[] = [], seconds = 120) {
  const ledger: MemoryLedger = createMemoryLedger({
    now: () => timeAt(seconds),
    at: (point, record) => at(point, ledger, record),
  });
  for (const { event } of listRequestEvents(from.plan, from.facts)) ledger.put(ledger.op(OPERATION_ID), event);
  ledger.put(ledger.vote(OPERATION_ID), castVote('bo', 'approve', 59, from.plan).event);
  for (const event of [decided, by({ region: 'us-west-2' }, 'step-started'), ...more])
    ledger.put(ledger.op(OPERATION_ID), event);
  const of = {
    config: CONFIG,
    environment: ENVIRONMENT,
    ledger,
    getNow_ms: () => Date.parse(timeAt(seconds)),
    createNonce: () => 'n0nce',
  } satisfies StepDependencies;
  const types = (stream: 'op' | 'abort'): EventType[] =>
    (ledger.streams.get(ledger[stream](OPERATION_ID)) ?? []).map(({ event }) => event.type);
  const before = types('op').length;
  return { ledger, of, told: () => types('op').slice(before), aborts: () => types('abort') };
}
