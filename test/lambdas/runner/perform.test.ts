import { describe, expect, test } from 'vitest';
import { ok } from '../../../core/base/result.ts';
import type { LedgerEvent, NewEvent } from '../../../core/events/events.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { promoteDatabase } from '../../../core/steps/promote-database/definition.ts';
import { performChanges } from '../../../lambdas/runner/perform.ts';
import type { RefusalHandling, Step, StepChange, StepContext } from '../../../lambdas/runner/step.ts';
import { ASK_RESULT, requireOperation } from '../../../lambdas/runner/step-events.ts';
import { DETACH, FAILOVER, PUT_FLAG, parseResource } from '../../core/acts.ts';
import { getShop, OPERATION_ID, STANDBY, timeAt } from '../../core/fixture.ts';
import { clientError, serverError, timeoutError } from '../aws.ts';
import { accepted, by, ended, from, STEP, world } from './races-world.ts';

type Change = StepChange<string>;
type World = ReturnType<typeof world>;
const APP = getShop();
const MOVE: Change = { action: 'move', act: FAILOVER, noReturn: true };
const DELETE: Change = { action: 'delete', act: DETACH, destroysResource: true };
const SWITCH: Change = { action: 'switch', act: PUT_FLAG, closesAbort: true };
const SET: Change = { action: 'set', act: PUT_FLAG };
const acting = ({ act }: Change): NewEvent => by({ act }, 'step-acting');

interface Setting {
  /** What the step had written when it observed. */
  readonly before?: readonly NewEvent[];
  /** What happens between its observation and its changes. */
  readonly meanwhile?: (ledger: World['ledger']) => void;
  readonly errors?: Readonly<Record<string, Error>>;
  readonly step?: Partial<Step<null, string>>;
  readonly adjust?: (context: StepContext) => Partial<StepContext>;
}

/** Makes the changes in an approved operation, at second 120. */
async function perform(changes: readonly Change[], { before, meanwhile, errors, step, adjust }: Setting = {}) {
  const { of, ledger, told, aborts } = world(undefined, before);
  const operation = await requireOperation(of, OPERATION_ID);
  const state = operation.steps.get(STEP);
  const context = { ...of, app: APP, configuredApp: APP, operation, state, now_ms: of.getNow_ms(), elapsed_s: 0 };
  const observed = { ...context, token: undefined };
  const calls: string[] = [];
  const pauses: unknown[] = [];
  meanwhile?.(ledger);
  const known = told().length;
  const result = await performChanges(
    {
      definition: promoteDatabase,
      getTimeLimit_s: () => 600,
      atLimit: 'pause',
      observe: async () => null,
      decide: () => ({ do: 'change', changes }),
      replan: async () => ok(from),
      perform: async (action: string) => {
        calls.push(action);
        if (errors?.[action] !== undefined) throw errors[action];
      },
      ...step,
    },
    of,
    { ...observed, ...adjust?.(observed) },
    changes,
    async (why, options) => {
      pauses.push({ why, options });
      return ASK_RESULT;
    },
  );
  const types = told().slice(known);
  const events: readonly LedgerEvent[] = (await ledger.read(ledger.op(OPERATION_ID))).map(({ event }) => event);
  const written = events.slice(events.length - types.length).map(({ data }) => data);
  return { result, calls, pauses, types, written, aborts: aborts() };
}

const forgeVote = (ledger: World['ledger']): void => {
  const votes = ledger.streams.get(ledger.vote(OPERATION_ID)) ?? [];
  ledger.streams.set(
    ledger.vote(OPERATION_ID),
    votes.map((record) => ({ ...record, mac: 'of another key' })),
  );
};
const changeOperation =
  (change: (operation: Operation) => Partial<Operation>) =>
  ({ operation }: StepContext) => ({ operation: { ...operation, ...change(operation) } });

describe('an irreversible call', () => {
  const DESTRUCTIVE = [
    ['a move', [MOVE]],
    ['a deletion', [DELETE]],
    ['a move beside another change', [SET, MOVE]],
    ['a deletion beside another change', [SET, DELETE]],
  ] as const;
  const anHourLater = () => ({ now_ms: Date.parse(timeAt(3600)) });

  test.each(DESTRUCTIVE)('an irreversible call needs a recent approval: %s', async (_, changes) => {
    const { calls, types, aborts } = await perform(changes, { adjust: anHourLater });
    expect([calls, types, aborts]).toEqual([[], ['approval-asked'], []]);
  });
  test.each(DESTRUCTIVE)('an irreversible call needs signed votes: %s', async (_, changes) => {
    const { calls, types, aborts } = await perform(changes, { meanwhile: forgeVote });
    expect([calls, types, aborts]).toEqual([[], ['step-paused'], []]);
  });
  test('a reversible call needs neither a recent approval nor signed votes', async () => {
    expect((await perform([SET], { adjust: anHourLater, meanwhile: forgeVote })).calls).toEqual(['set']);
  });
  test.each([
    ['this call', FAILOVER, []],
    ['another call', DETACH, ['move']],
  ])('an irreversible call is skipped only if it was already made: AWS accepted %s', async (_, act, expected) => {
    const meanwhile = (ledger: World['ledger']) => {
      for (const type of ['step-acting', 'step-accepted'] as const)
        ledger.put(ledger.op(OPERATION_ID), by({ act }, type));
    };
    const { calls, result } = await perform([MOVE], { meanwhile });
    expect([calls, result.status]).toEqual([expected, 'again']);
  });
});

describe('ledger records of changes', () => {
  test.each([
    [MOVE, ['step-acting', 'step-accepted'], ['no-return']],
    [SWITCH, ['step-acting'], ['no-return']],
    [DELETE, ['step-acting'], []],
    [SET, ['step-acting'], []],
  ])('the change $action blocks an abort only if it moves the writer or traffic', async (change, types, aborts) => {
    const outcome = await perform([change]);
    expect(outcome).toMatchObject({ calls: [change.action], types, aborts, result: { status: 'again', wait_s: 1 } });
  });
  test('the ledger records a change’s previous state and whether it is irreversible', async () => {
    const change = { resource: parseResource('ecs web'), region: STANDBY, before: 'old', after: 'new' };
    expect((await perform([SET, { ...MOVE, change }])).written).toStrictEqual([
      { step: STEP, act: PUT_FLAG },
      { step: STEP, act: FAILOVER, change, noReturn: true },
      { step: STEP, act: FAILOVER, before: 'old' },
    ]);
  });
  test.each([
    [SET, 120, []],
    [SET, 121, ['step-acting']],
    [SWITCH, 121, []],
  ])(
    'a repeated change is recorded again only if it is reversible and follows a Retry: %#',
    async (change, resumed_s, types) => {
      const adjust = ({ state }: StepContext) => ({ state: state && { ...state, resumedAt: timeAt(resumed_s) } });
      expect(await perform([change], { before: [acting(change)], adjust })).toMatchObject({
        calls: [change.action],
        types,
      });
    },
  );
  test.each([
    ['a first attempt records a third', [], 3],
    ['a retry records no third', [acting(MOVE)], 2],
  ])('with two points of no return already recorded for a call, %s', async (_, before, places) => {
    const place = by({ act: FAILOVER, how: 'called' }, 'no-return');
    const meanwhile = (ledger: World['ledger']) =>
      [place, place].map((event) => ledger.put(ledger.abort(OPERATION_ID), event));
    expect((await perform([MOVE], { before, meanwhile })).aborts).toHaveLength(places);
  });
  test('a change is recorded although a different change is already in the ledger', async () => {
    expect((await perform([SET], { before: [acting(DELETE)] })).types).toEqual(['step-acting']);
  });
  test.each([
    ['healthy', false],
    ['lost', undefined],
  ] as const)(
    'a change records whether users were served, unless the home region is lost: %s',
    async (verdict, wereUsersServed) => {
      const users = [{ at: timeAt(100), canWrite: 'all', regions: [], routedTo: [], writer: null }] as const;
      const adjust = changeOperation(({ facts }) => ({ users, facts: { ...facts, verdict } }));
      const { written } = await perform([SET], { adjust, step: { checkUsersServed: async () => false } });
      expect(written).toEqual([{ step: STEP, act: PUT_FLAG, wereUsersServed }]);
    },
  );
});

describe('changes after an abort', () => {
  const abort = (ledger: World['ledger']) => ledger.put(ledger.abort(OPERATION_ID), accepted);

  test.each([MOVE, SET])('after an abort, the change $action is skipped and recorded as not called', async (change) => {
    const { result, calls, types, written } = await perform([change], { meanwhile: abort });
    expect([result.status, calls, types]).toEqual(['stop', [], ['step-acting', 'step-refused']]);
    expect(written[1]).toMatchObject({ act: change.act, called: false });
  });
  test('an abort keeps the record of an earlier attempt so that it can be rolled back', async () => {
    expect(await perform([SET], { before: [acting(SET)], meanwhile: abort })).toMatchObject({ calls: [], types: [] });
  });
  test.each([
    [SET, SET, ['step-acting']],
    [SET, DELETE, ['step-acting', 'step-refused']],
    [SWITCH, SWITCH, ['step-acting', 'step-refused']],
  ])('an abort keeps the record of a change that another invocation may have made: %#', async (own, other, types) => {
    const meanwhile = (ledger: World['ledger']) => [ledger.put(ledger.op(OPERATION_ID), acting(other)), abort(ledger)];
    expect(await perform([own], { meanwhile })).toMatchObject({ calls: [], types });
  });
  test('no change is made after the operation has ended', async () => {
    const { result, calls } = await perform([SET], {
      meanwhile: (ledger) => ledger.put(ledger.op(OPERATION_ID), ended),
    });
    expect([result.status, calls]).toEqual(['stop', []]);
  });
});

describe('changes during an automatic failover', () => {
  const armed = (more: Partial<Operation>, answeredAt?: string) =>
    changeOperation(({ rounds, home }) => ({
      rounds: rounds.map((round) => ({ ...round, votes: round.votes.map((vote) => ({ ...vote, choice: 'armed' })) })),
      home: { ...home, answeredAt },
      ...more,
    }));

  test('an automatic failover does not switch traffic once the home region answers', async () => {
    const { result, calls, written } = await perform([SET, SWITCH], { adjust: armed({}, timeAt(110)) });
    expect([result.status, calls, written]).toMatchObject(['stop', [], [{ outcome: 'failed' }]]);
  });
  test.each([
    ['home is still silent', SWITCH, armed({})],
    ['the change moves no user', SET, armed({}, timeAt(110))],
    [
      'the writer has moved',
      SWITCH,
      armed({ noReturn: { how: 'called', act: FAILOVER, at: timeAt(90) } }, timeAt(110)),
    ],
  ])('an automatic failover makes its change if %s', async (_, change, adjust) => {
    expect((await perform([change], { adjust })).calls).toEqual([change.action]);
  });
});

describe('a call that fails', () => {
  const PLACE = ['no-return'];
  const WITHDRAWN = ['no-return', 'no-return-withdrawn'];
  const REFUSED = [acting(MOVE), by({ note: { kind: 'deletion-waits' }, refused: FAILOVER }, 'step-noted')];
  const refuse = (
    handling: RefusalHandling | undefined,
    before: readonly NewEvent[] = [],
    error = clientError('Denied'),
  ) => perform([MOVE], { before, errors: { move: error }, step: { handleRefusal: () => handling } });

  test.each([
    ['no answer', timeoutError()],
    ['a failure of AWS', serverError()],
    ['throttling', clientError('Throttling')],
    ['a refusal that the SDK has retried', clientError('Denied', 2)],
  ])('a call that fails with %s is assumed to have possibly taken effect', async (_, error) => {
    expect(await refuse(undefined, [], error)).toMatchObject({ types: ['step-acting'], aborts: PLACE, pauses: [] });
  });
  test.each([
    ['an error after a refusal', REFUSED, serverError()],
    ['a refusal after an error', [acting(MOVE)], clientError('InvalidDBClusterStateFault')],
  ])('%s is recorded as a failing call at once', async (_, before, error) => {
    const { written, aborts } = await refuse({ do: 'retry', note: { kind: 'deletion-waits' } }, before, error);
    expect([written[0], aborts]).toMatchObject([{ isChangeFailing: true }, PLACE]);
  });
  test('a long-running step backs off after a failed call but not after a successful one', async () => {
    const adjust = () => ({ elapsed_s: 600 });
    expect((await perform([SET, MOVE], { adjust, errors: { set: timeoutError() } })).result.wait_s).toBeGreaterThan(1);
    expect((await perform([SET, MOVE], { adjust })).result.wait_s).toBe(1);
  });
  test('a permanent AWS error pauses the step and allows an abort again', async () => {
    expect(await refuse(undefined)).toMatchObject({
      result: ASK_RESULT,
      types: ['step-acting', 'step-refused'],
      aborts: WITHDRAWN,
      pauses: [{ why: expect.stringContaining('AWS says Denied') }],
    });
  });
  test.each([
    [[], WITHDRAWN],
    [[acting(MOVE)], PLACE],
  ])('a busy error from AWS allows an abort again only on the first attempt: %#', async (before, aborts) => {
    expect(await refuse(undefined, before, clientError('InvalidDBClusterStateFault'))).toMatchObject({
      aborts,
      pauses: [],
    });
  });
  test.each([
    [true, ['step-refused'], WITHDRAWN],
    [false, [], PLACE],
  ])(
    'a rejected retry allows an abort only if the step is sure it had no effect: %s',
    async (surelyHadNoEffect, types, aborts) => {
      const pause = { why: 'the step knows why', options: { canSkip: true } } as const;
      const outcome = await refuse(
        { do: 'pause', ...pause, surelyHadNoEffect },
        REFUSED,
        clientError('UpdateInProgress'),
      );
      expect(outcome).toMatchObject({ types, aborts, pauses: [pause] });
    },
  );
  test.each([
    [[], {}, FAILOVER, PLACE],
    [[], { allowsAbortUntilRetry: true } as const, FAILOVER, WITHDRAWN],
    [[acting(MOVE)], {}, undefined, PLACE],
  ])(
    'a retryable rejection is recorded as having no effect only on the first attempt: %#',
    async (before, more, refused, aborts) => {
      const note = { kind: 'deletion-waits' } as const;
      const outcome = await refuse({ do: 'retry', note, ...more }, before);
      expect(outcome).toMatchObject({ aborts, pauses: [] });
      expect(outcome.written.at(-1)).toEqual({ step: STEP, note, refused });
    },
  );
  test('a rejected call requests a new approval when the step has an alternative plan', async () => {
    const outcome = await refuse({ do: 'ask', why: 'only a detach is left', ...from, surelyHadNoEffect: true });
    expect(outcome).toMatchObject({ types: ['step-acting', 'step-refused', 'approval-asked'], pauses: [] });
  });
});
