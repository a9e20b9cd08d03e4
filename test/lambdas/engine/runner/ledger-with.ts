import { createStreamNames } from '../../../../core/base/streams.ts';
import type { EventType, LedgerRecord } from '../../../../core/engine/ledger/ledger.ts';
import type { Ledger } from '../../../../lambdas/engine/ledger.ts';
import type { StepDependencies } from '../../../../lambdas/engine/runner/dependencies.ts';
import { abortsOf, chain, config, ID, later, opening, planned, timed, vote } from '../../../core/fixture.ts';

type Timed = ReturnType<typeof timed>;
const from = planned();
const yes: Timed = timed(
  {
    type: 'approval-decided',
    by: 'muster',
    data: { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
  },
  60,
);

/** A ledger in memory with an approved operation and `more` events; what is appended carries the time `seconds`. */
export function ledgerWith(
  more: readonly Timed[],
  seconds: number,
  votes = [vote('bo', 'approve', 59, from.plan)],
  begin = opening(from.plan, from.facts),
) {
  const streams = new Map<string, Timed[]>([
    [`op#us-west-2#${ID}`, [...begin, yes, ...more]],
    [`vote#us-west-2#${ID}`, votes],
    [`abort#us-west-2#${ID}`, [...abortsOf(more, votes)]],
  ]);
  const read = async (stream: LedgerRecord['event']['stream']) => chain(stream, streams.get(stream) ?? []);
  const ledger: Ledger = {
    ...createStreamNames('us-west-2'),
    read,
    readAll: (all) => Promise.all(all.map(read)),
    testSigning: async () => undefined,
    hasValidMac: async () => true,
    readNewest: async (stream, count) => (await read(stream)).slice(-count),
    append: async (stream, decide) => {
      const event = await decide(await read(stream));
      if (event !== undefined) streams.set(stream, [...(streams.get(stream) ?? []), timed(event, seconds)]);
      const records = await read(stream);
      return { records, appended: event === undefined ? undefined : records.at(-1) };
    },
  };
  const environment = {
    prefix: '',
    region: '',
    ledgerTableName: '',
    macKeyId: '',
    secretIds: { signing: '', botToken: '', selfTest: '' },
    stateMachineArnPrefix: '',
  };
  const now_ms = (): number => Date.parse(later(seconds));
  const world = {
    config: config(),
    environment,
    ledger,
    getNow_ms: now_ms,
    createNonce: () => 'n0nce',
  } as StepDependencies;
  const told = (): EventType[] =>
    (streams.get(`op#us-west-2#${ID}`) ?? []).slice(4 + more.length).map(({ event }) => event.type);
  const outcome = (): unknown => streams.get(`op#us-west-2#${ID}`)?.at(-1)?.event.data;
  const aborts = (): EventType[] => (streams.get(`abort#us-west-2#${ID}`) ?? []).map(({ event }) => event.type);
  return { world, told, outcome, aborts };
}
