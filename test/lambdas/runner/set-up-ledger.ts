import { createStreamNames } from '../../../core/base/streams.ts';
import type { EventType, LedgerRecord } from '../../../core/events/events.ts';
import type { Ledger } from '../../../lambdas/ledger/ledger.ts';
import type { StepDependencies } from '../../../lambdas/runner/dependencies.ts';
import {
  abortsOf,
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  chainEvents,
  eventAt,
  listRequestEvents,
  OPERATION_ID,
  timeAt,
} from '../../core/fixture.ts';

type Timed = ReturnType<typeof eventAt>;
const from = buildPlanAndFacts();
const yes: Timed = eventAt(
  {
    type: 'approval-decided',
    by: 'muster',
    data: { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
  },
  60,
);

/**
 * Sets up the runner's dependencies, with an approved operation and the events in `more`. The clock stands at
 * `seconds`.
 */
export function setUpLedger(
  more: readonly Timed[],
  seconds: number,
  votes = [castVote('bo', 'approve', 59, from.plan)],
  begin = listRequestEvents(from.plan, from.facts),
) {
  const streams = new Map<string, Timed[]>([
    [`op#us-west-2#${OPERATION_ID}`, [...begin, yes, ...more]],
    [`vote#us-west-2#${OPERATION_ID}`, votes],
    [`abort#us-west-2#${OPERATION_ID}`, [...abortsOf(more, votes)]],
  ]);
  const read = async (stream: LedgerRecord['event']['stream']) => chainEvents(stream, streams.get(stream) ?? []);
  const ledger: Ledger = {
    ...createStreamNames('us-west-2'),
    read,
    readAll: (all) => Promise.all(all.map(read)),
    testSigning: async () => undefined,
    hasValidMac: async () => true,
    readNewest: async (stream, count) => (await read(stream)).slice(-count),
    append: async (stream, decide) => {
      const event = await decide(await read(stream));
      if (event !== undefined) streams.set(stream, [...(streams.get(stream) ?? []), eventAt(event, seconds)]);
      const records = await read(stream);
      return { records, appended: event === undefined ? undefined : records.at(-1) };
    },
  };
  const environment = {
    region: '',
    ledgerTableName: '',
    macKeyId: '',
    secretIds: { signing: '', botToken: '', selfTest: '' },
    stateMachineArnPrefix: '',
  };
  const now_ms = (): number => Date.parse(timeAt(seconds));
  const world = {
    config: buildTestConfig(),
    environment,
    ledger,
    getNow_ms: now_ms,
    createNonce: () => 'n0nce',
  } as StepDependencies;
  const listNewEventTypes = (): EventType[] =>
    (streams.get(`op#us-west-2#${OPERATION_ID}`) ?? []).slice(4 + more.length).map(({ event }) => event.type);
  const outcome = (): unknown => streams.get(`op#us-west-2#${OPERATION_ID}`)?.at(-1)?.event.data;
  const aborts = (): EventType[] =>
    (streams.get(`abort#us-west-2#${OPERATION_ID}`) ?? []).map(({ event }) => event.type);
  return { world, listNewEventTypes, outcome, aborts };
}
