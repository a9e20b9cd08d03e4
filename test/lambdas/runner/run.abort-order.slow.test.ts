import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { StepId } from '../../../core/base/step-rules.ts';
import { createStreamNames, type Stream } from '../../../core/base/streams.ts';
import type { LedgerRecord, NewEvent } from '../../../core/events/events.ts';
import { foldOperation, type Operation } from '../../../core/operation/operation.ts';
import type { StepInput, StepResult } from '../../../core/runner/protocol.ts';
import { promoteDatabase } from '../../../core/steps/promote-database/definition.ts';
import { switchTraffic } from '../../../core/steps/switch-traffic/definition.ts';
import type { StepDependencies } from '../../../lambdas/runner/dependencies.ts';
import { runStep } from '../../../lambdas/runner/run.ts';
import type { Decision, Step } from '../../../lambdas/runner/step.ts';
import { recordVote as handleVote } from '../../../lambdas/slack/approve/vote.ts';
import { close } from '../../../lambdas/steps/close/step.ts';
import { report } from '../../../lambdas/steps/report/step.ts';
import { FAILOVER } from '../../core/acts.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  listRequestEvents,
  OPERATION_ID,
  timeAt,
} from '../../core/fixture.ts';
import { fakeAws } from '../aws.ts';
import { type Actor, everyInterleaving, type Played, type Shared } from './interleavings.ts';

// AWS answers nothing: what the report reads there decides nothing here.
beforeEach(() => void fakeAws());
afterEach(() => void vi.restoreAllMocks());

/**
 * "Abort" against the point of no return, in every interleaving of the functions that decide it: the runner with a step
 * that makes the irreversible call, the traffic and the end behind it, `close`, and `approve` with an abort.
 */
const CONFIG = buildTestConfig();
const from = buildPlanAndFacts();
const names = createStreamNames('us-west-2');
const events = (list: readonly { readonly event: NewEvent }[]): NewEvent[] => list.map(({ event }) => event);
const started = (step: StepId): NewEvent => ({
  type: 'step-started',
  by: `step:${step}`,
  data: { step, region: 'us-west-2' },
});

/** Approved, and every step begun, so that only what matters here is played. */
const seed = new Map<Stream, readonly NewEvent[]>([
  [
    names.op(OPERATION_ID),
    [
      ...events(listRequestEvents(from.plan, from.facts)),
      {
        type: 'approval-decided',
        by: 'muster',
        data: { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
      },
      started('promote-database'),
      started('switch-traffic'),
      { type: 'step-done', by: 'step:verify', data: { step: 'verify', outcome: 'done', detail: 'seen' } },
      started('report'),
    ],
  ],
  [names.vote(OPERATION_ID), events([castVote('bo', 'approve', 59, from.plan)])],
]);

type Answer = 'takes' | 'refuses';

/** Moves the writer by one call, as often as AWS refuses it. */
function moving(at: Shared, aws: Answer): Step<null, string> {
  let isMoved = false;
  return {
    definition: promoteDatabase,
    getTimeLimit_s: () => 3600,
    atLimit: 'pause',
    observe: async () => null,
    decide: (_, { state }): Decision<string> => {
      const called = state?.acts.some((one) => one.acceptedAt !== undefined) === true;
      return isMoved || called
        ? { do: 'done', outcome: 'done', detail: 'there' }
        : { do: 'change', changes: [{ action: 'x', act: FAILOVER, noReturn: true }] };
    },
    perform: async () => {
      await at.effect('move the writer', () => undefined);
      if (aws === 'refuses') {
        throw Object.assign(new Error('no'), { name: 'InvalidFault', $metadata: { httpStatusCode: 400, attempts: 1 } });
      }
      isMoved = true;
    },
  };
}

/** A step that is done at its first look. */
const quick = (at: Shared, definition: typeof switchTraffic): Step<null, never> => ({
  definition,
  getTimeLimit_s: () => 900,
  atLimit: 'pause',
  observe: async () => at.effect(definition.id, () => null),
  decide: () => ({ do: 'done', outcome: 'done', detail: 'seen' }),
  perform: () => Promise.resolve(),
});

/** The state machine: each step until it is done, or waits for people; where one stops, `close`; then `report`, if `isWhole`. */
function machine(
  steps: (at: Shared) => readonly Step<null, string>[],
  { mayDie = false, isWhole = false }: { readonly mayDie?: boolean; readonly isWhole?: boolean } = {},
): Actor {
  return {
    name: 'machine',
    writes: ['op', 'abort'],
    mayDie,
    run: async (at) => {
      const world = { config: CONFIG, environment: {}, ledger: at.ledger, getNow_ms: () => Date.parse(timeAt(120)) };
      const of = (step: StepId): StepInput => ({ operation: OPERATION_ID, step });
      const called: [StepId, (input: StepInput) => Promise<StepResult>][] = steps(at).map((step) => [
        step.definition.id,
        (input) => runStep(step, input, { ...world, createNonce: () => 'n0nce' } as StepDependencies),
      ]);
      if (isWhole)
        called.push(['report', (input) => report(input, { ...world, createNonce: () => 'n0nce' } as StepDependencies)]);
      for (const [id, call] of called) {
        let result = await call(of(id));
        // A second look: an abort that came meanwhile is found there.
        at.forget(`${id} looks again`);
        if (result.status === 'again') result = await call(of(id));
        at.forget(`${id} ${result.status}`);
        if (result.status === 'again') return 'waits';
        if (result.status !== 'stop') continue;
        await close(of('close'), { ...world, createNonce: () => 'n0nce' } as StepDependencies);
        return 'closed';
      }
      return isWhole ? 'ended' : 'goes on';
    },
  };
}

/** A listed approver who types `/dr abort`. */
const aborting = (who: 'bo' | 'chen'): Actor => ({
  name: who,
  writes: ['vote', 'abort'],
  run: async ({ ledger, onlyReads }) => {
    const told: typeof ledger = {
      ...ledger,
      append: async (stream, decide) => {
        const result = await ledger.append(stream, decide);
        // The vote is its last write. Then it checks whether a waiting step must be woken.
        if (stream === ledger.vote(OPERATION_ID)) onlyReads();
        return result;
      },
    };
    const refusal = await handleVote(
      { config: CONFIG, environment: {}, ledger: told, slack: {} } as Parameters<typeof handleVote>[0],
      {
        operation: OPERATION_ID,
        slackUser: CONFIG.people[who]?.slack[0] ?? '',
        choice: 'abort',
        round: 0,
        step: undefined,
        reason: 'home is back',
        click: `typed by ${who}`,
        nonce: undefined,
        typedConfirmation: undefined,
      },
      async () => undefined,
    );
    return refusal?.code ?? 'accepted';
  },
});

function fold(streams: Played['streams']): Operation {
  const of = (stream: Stream) => (streams.get(stream) ?? []).map(({ event }: LedgerRecord) => event);
  const operation = foldOperation(
    OPERATION_ID,
    of(names.op(OPERATION_ID)),
    of(names.vote(OPERATION_ID)),
    of(names.abort(OPERATION_ID)),
  );
  if (operation === undefined) throw new Error('the ledger lost the operation');
  return operation;
}

// Thousands of states each; what bounds them is their number, not a clock.
vi.setConfig({ testTimeout: 600_000 });

/** What must hold at every end; the words say which end it was. */
function judge({ streams, effects, answers, path }: Played, people: readonly string[]): string {
  const where = path.join('\n');
  const operation = fold(streams);
  const accepted = people.some((name) => answers[name] === 'accepted');
  const isMoved = [...streams.values()].flat().some(({ event }) => event.type === 'step-accepted');
  const isLed = effects.includes('switch-traffic');
  for (const name of people) {
    expect(['accepted', 'past-no-return', 'operation-over'], where).toContain(answers[name]);
  }
  expect(operation.abort !== undefined, where).toBe(accepted);
  if (accepted) {
    // It stands for ever: nothing irreversible is open, nothing was moved, and nothing goes on.
    expect([operation.standingNoReturns, isMoved, isLed], where).toEqual([[], false, false]);
    return operation.ended?.outcome ?? String(answers['machine']);
  }
  if (isMoved) expect(answers['machine'], where).toMatch(/^(ended|goes on)$/);
  if (answers['machine'] === 'ended') {
    expect([isMoved, isLed, operation.ended?.outcome], where).toEqual([true, true, 'succeeded']);
  }
  return operation.ended?.outcome ?? String(answers['machine']);
}

async function endsOf(actors: readonly Actor[]): Promise<Record<string, number>> {
  const people = actors.filter(({ name }) => name !== 'machine').map(({ name }) => name);
  const ends: Record<string, number> = {};
  await everyInterleaving(actors, seed, (played) => {
    const end = judge(played, people);
    ends[end] = (ends[end] ?? 0) + 1;
  });
  return ends;
}

/** Where every end is alike: one of them. */
async function lastOf(actors: readonly Actor[]): Promise<Played> {
  const ends: Played[] = [];
  await everyInterleaving(actors, seed, (played) => {
    judge(played, ['bo', 'chen']);
    ends.push(played);
  });
  const [one, ...others] = ends;
  if (one === undefined) throw new Error('nothing came to an end');
  for (const { answers } of others) expect(answers).toEqual(one.answers);
  return one;
}

test('an abort that races with a promote either prevents the move or lets it finish', async () => {
  const promote = (at: Shared) => [moving(at, 'takes'), quick(at, switchTraffic)];
  const ends = await endsOf([machine(promote, { isWhole: true }), aborting('bo')]);
  expect(Object.keys(ends).toSorted()).toEqual(['aborted', 'succeeded']);
});

test('aborts and calls stay ordered if the step’s function crashes after any write or call', async () => {
  const ends = await endsOf([machine((at) => [moving(at, 'takes')], { mayDie: true }), aborting('bo')]);
  expect(Object.keys(ends).toSorted()).toEqual(['aborted', 'goes on']);
});

test('an abort is still possible after AWS definitively rejects the call', async () => {
  const ends = await endsOf([machine((at) => [moving(at, 'refuses')]), aborting('bo')]);
  expect(Object.keys(ends).toSorted()).toEqual(['aborted', 'waits']);
});

test('two people who abort at once are both accepted', async () => {
  const { streams, answers } = await lastOf([aborting('bo'), aborting('chen')]);
  expect(answers).toEqual({ bo: 'accepted', chen: 'accepted' });
  expect(streams.get(names.abort(OPERATION_ID))?.map(({ event }) => event.type)).toEqual(['abort-accepted']);
});

test('an abort is ordered consistently with a database failover made outside Muster', async () => {
  const seen = (at: Shared): Step<null, string> => ({
    ...moving(at, 'takes'),
    listEventsToRecord: (_, { operation }) =>
      operation.database === undefined
        ? [
            {
              type: 'database-observed',
              by: 'step:promote-database',
              data: { step: 'promote-database', writer: 'us-west-2', movement: 'settled', says: 'moved by hand' },
            },
          ]
        : [],
    decide: () => ({ do: 'done', outcome: 'adopted', detail: 'it was there' }),
  });
  const ends = await endsOf([machine((at) => [seen(at), quick(at, switchTraffic)]), aborting('bo')]);
  expect(Object.keys(ends).toSorted()).toEqual(['aborted', 'goes on']);
});

test('the interleaving explorer detects a deliberate read-then-write race', async () => {
  const racer = (name: string): Actor => ({
    name,
    writes: ['app'],
    run: async ({ ledger, effect }) => {
      const before = await ledger.read(ledger.app('shop'));
      if (before.length > 0) return 'late';
      await ledger.append(ledger.app('shop'), () => ({
        type: 'operation-started',
        by: name,
        data: { operation: name, by: name },
      }));
      await effect(name, () => undefined);
      return 'won';
    },
  });
  const won = new Set<number>();
  await everyInterleaving([racer('one'), racer('two')], new Map(), ({ answers }) =>
    won.add(Object.values(answers).filter((answer) => answer === 'won').length),
  );
  expect([...won].toSorted()).toEqual([1, 2]);
});
