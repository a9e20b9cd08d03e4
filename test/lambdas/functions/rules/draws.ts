import fc from 'fast-check';
import type { VoteChoice } from '../../../../core/events/events.ts';
import { ACCOUNTS, type Actor, type Command } from './world.ts';

/** Who does something at the same time, one such move after the other. */
export type Moves = readonly (readonly Actor[])[];
export const alone = (command: Command): Actor => ({ command, diesAt: undefined });
const says = (account: 'U0BO' | 'U0CHEN', choice: 'approve' | 'retry'): Command => ({
  do: 'press',
  account,
  choice,
  nonce: 'right',
  round: 'current',
});
const pressOf = (usual: VoteChoice): fc.Arbitrary<Command> =>
  fc.record({
    do: fc.constant('press' as const),
    account: fc.constantFrom(...ACCOUNTS),
    choice: fc.oneof(
      { weight: 6, arbitrary: fc.constant(usual) },
      { weight: 5, arbitrary: fc.constantFrom<VoteChoice[]>('approve', 'decline', 'abort', 'extend', 'retry', 'skip') },
    ),
    nonce: fc.oneof(
      { weight: 5, arbitrary: fc.constant('right' as const) },
      { weight: 1, arbitrary: fc.constantFrom('stale', 'none') },
    ),
    round: fc.oneof(
      { weight: 7, arbitrary: fc.constant('current' as const) },
      { weight: 1, arbitrary: fc.constant('first' as const) },
    ),
  });
const machine = fc.constant<Command>({ do: 'machine' });
const commandOf = (usual: VoteChoice): fc.Arbitrary<Command> =>
  fc.oneof(
    { weight: 8, arbitrary: pressOf(usual) },
    { weight: 8, arbitrary: machine },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('again' as const), which: fc.nat(20) }) },
    {
      weight: 3,
      // Around what counts: seconds, an expiry, the age of an approval, a pause.
      arbitrary: fc.record({
        do: fc.constant('pass' as const),
        seconds: fc.constantFrom(1, 20, 300, 880, 901, 1_700, 4 * 3_600),
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        do: fc.constant('aws' as const),
        answers: fc.constantFrom('takes', 'lost', 'throttles', 'refuses'),
      }),
    },
    { weight: 1, arbitrary: fc.constant<Command>({ do: 'replan' }) },
    {
      weight: 2,
      arbitrary: fc.record({
        do: fc.constant('approver' as const),
        person: fc.constantFrom('ana', 'bo', 'chen', 'dee'),
        is: fc.boolean(),
      }),
    },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('account' as const), isBos: fc.boolean() }) },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('needed' as const), people: fc.constantFrom(1, 2, 3) }) },
    {
      weight: 1,
      arbitrary: fc.record({ do: fc.constant('target' as const), target: fc.constantFrom('x.example', 'y.example') }),
    },
  );
/** Mostly one after the other, and often two or three at once; now and then one dies half way. */
const movesOf = (usual: VoteChoice): fc.Arbitrary<Moves> => {
  const diesAt = fc.option(fc.integer({ min: 1, max: 25 }), { nil: undefined, freq: 8 });
  const actor = fc.record({ command: commandOf(usual), diesAt });
  return fc.array(fc.array(actor, { minLength: 1, maxLength: 3 }), { maxLength: 18, size: 'max' });
};
const after = (first: readonly Command[], usual: VoteChoice): fc.Arbitrary<Moves> =>
  movesOf(usual).map((moves) => [...first.map((one) => [alone(one)]), ...moves]);
const APPROVED = says('U0CHEN', 'approve');
const MACHINE: Command = { do: 'machine' };
const REFUSES: Command = { do: 'aws', answers: 'refuses' };
/** Where the moves begin, with what people mostly do there. */
export const STARTS = {
  request: movesOf('approve'),
  waiting: movesOf('extend'),
  declining: movesOf('decline'),
  /** A request expires, and people are asked about another plan. */
  unanswered: after([{ do: 'pass', seconds: 901 }, { do: 'replan' }, MACHINE], 'approve'),
  approved: after([says('U0BO', 'approve')], 'approve'),
  /** On the way home people are asked for the second time. */
  ready: after([APPROVED, MACHINE], 'approve'),
  /** The step runs twice at the same time. */
  twice: movesOf('abort').map((moves) => [[alone(APPROVED)], [alone(MACHINE), alone(MACHINE)], ...moves]),
  paused: after([APPROVED, REFUSES, MACHINE], 'retry'),
  /** A call that was tried once may have had its effect: refused afterwards, it is past the point of no return and paused. */
  tried: after([APPROVED, { do: 'aws', answers: 'throttles' }, MACHINE, REFUSES, MACHINE], 'retry'),
} as const satisfies Record<string, fc.Arbitrary<Moves>>;
export type Start = keyof typeof STARTS;

const WEIGHTS: Readonly<Record<Start, number>> = {
  request: 4,
  waiting: 4,
  declining: 1,
  unanswered: 1,
  approved: 4,
  ready: 2,
  twice: 1,
  paused: 4,
  tried: 1,
};
export const anyMoves: fc.Arbitrary<Moves> = fc.oneof(
  ...Object.entries(STARTS).map(([start, arbitrary]) => ({ weight: WEIGHTS[start as Start], arbitrary })),
);

/** Two approvers who answer whatever they are asked, be they taken out by then or not. */
export const AWAKE: readonly Command[] = [
  says('U0BO', 'approve'),
  says('U0CHEN', 'approve'),
  says('U0BO', 'retry'),
  says('U0CHEN', 'retry'),
];

/** Other draws hardly ever bring a failback this far. */
export const afterSecondApproval = after(
  [APPROVED, MACHINE, says('U0BO', 'approve'), says('U0CHEN', 'approve')],
  'abort',
);
