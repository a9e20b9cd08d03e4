import { expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import { findWorstStretch } from '../../../../sandbox/explorer/rules/harm.ts';
import { SAMPLE_EVERY_MS } from '../../../../sandbox/explorer/rules/rule.ts';
import { listSetBackSpans } from '../../../../sandbox/explorer/rules/set-backs.ts';
import { MINUTE_MS } from '../../../../sandbox/explorer/stage.ts';
import { computeAvoided, formatAvoided } from '../../../../sandbox/explorer/truth/avoided.ts';
import { computeLostShares, findKnownUntil_ms } from '../../../../sandbox/explorer/truth/lost-writes.ts';

/** Takes the failing share of each minute. */
const toSamples = (shares: readonly number[]) =>
  shares
    .flatMap((share) => Array<number>(MINUTE_MS / SAMPLE_EVERY_MS).fill(share))
    .map((failingShare, nth) => ({ at_ms: nth * SAMPLE_EVERY_MS, failingShare }));
const promise = (at_min: number, minutes: number) => ({
  approved_ms: at_min * MINUTE_MS,
  promised_ms: minutes * MINUTE_MS,
});
const ALWAYS = [{ from_ms: 0, to_ms: Infinity }];

test.each([
  {
    name: 'failures that also occur in the baseline run do not count',
    run: [1, 1, 0.5],
    twin: [1, 0.5, 0.5],
    harm_min: 0.5,
  },
  {
    name: 'earlier and later gains do not offset extra failures',
    run: [0, 0, 1, 1, 0],
    twin: [1, 1, 0, 0, 1],
    harm_min: 2,
  },
  {
    name: 'approved downtime is used up by elapsed time, however few writes fail',
    run: [0.1, 0.1, 1],
    twin: [0, 0, 0],
    moves: [promise(0, 2)],
    harm_min: 1,
  },
  {
    name: 'approved downtime is used up only while the baseline run does better',
    run: [1, 1, 1],
    twin: [1, 1, 0],
    moves: [promise(0, 1)],
    harm_min: 0,
  },
  {
    name: 'approved downtime does not cover failures before the approval',
    run: [1, 1],
    twin: [0, 0],
    moves: [promise(1, 9)],
    harm_min: 1,
  },
  {
    name: 'the approved downtimes of two operations do not add up',
    run: [0, 1, 1],
    twin: [0, 0, 0],
    moves: [promise(0, 9), promise(1, 1)],
    harm_min: 1,
  },
  {
    name: 'failures count again after an exempt period ends',
    run: [1, 1, 1],
    twin: [0, 0, 0],
    excused: [{ from_ms: 0, to_ms: MINUTE_MS - 1 }],
    harm_min: 2,
  },
  {
    name: 'approved downtime does not cover lost writes',
    run: [0, 0.5, 1],
    lost: [1, 0.5, 0],
    twin: [0, 0, 0],
    moves: [promise(0, 9)],
    harm_min: 1.5,
  },
  { name: 'a lost write is no worse than a failed one', run: [0], lost: [1], twin: [1], harm_min: 0 },
  { name: 'a later fault excuses failed writes', run: [1, 1], twin: [0, 0], laterFaults: ALWAYS, harm_min: 0 },
  {
    name: 'a later fault excuses no unannounced loss',
    run: [0.5, 0, 0],
    lost: [0.5, 0, 1],
    twin: [0, 1, 0],
    laterFaults: ALWAYS,
    harm_min: 1.5,
  },
  {
    name: 'a later fault excuses a loss from its announcement on',
    run: [0, 0],
    lost: [1, 1],
    twin: [0, 0],
    laterFaults: ALWAYS,
    announced: [{ from_ms: MINUTE_MS, to_ms: Infinity }],
    harm_min: 1,
  },
  { name: 'an announcement alone excuses no loss', run: [0], lost: [1], twin: [0], announced: ALWAYS, harm_min: 1 },
])(
  'findWorstStretch: $name',
  ({ run, lost = [], twin, moves = [], excused = [], laterFaults = [], announced = [], harm_min }) => {
    const lostShares = toSamples(lost).map(({ failingShare }) => failingShare);
    const worst = findWorstStretch({
      history: toSamples(run),
      lostShares,
      twinHistory: toSamples(twin),
      moves,
      excused,
      laterFaults,
      announced,
    });
    expect(worst.harm_min).toBeCloseTo(harm_min);
  },
);

test.each([
  ['without an approval', [], [0, 1, 0.5, 0.25]],
  ['beyond the approved seconds', [{ region: 'old', until_ms: 15_000, loss_ms: 5_000 }], [0, 0, 0.5, 0.25]],
  [
    'after the move, if the loss was unknown',
    [{ region: 'old', until_ms: 10_000, loss_ms: Infinity }],
    [0, 0, 0, 0.25],
  ],
  [
    'if another region’s loss was approved',
    [{ region: 'new', until_ms: 15_000, loss_ms: Infinity }],
    [0, 1, 0.5, 0.25],
  ],
])('acknowledged writes count as lost %s', (_, approved, shares) => {
  const history = [
    { at_ms: 0, committedIn: ['old'], failingShare: 0 },
    { at_ms: 5_000, committedIn: ['old'], failingShare: 0 },
    { at_ms: 10_000, committedIn: ['old', 'new'], failingShare: 0 },
    { at_ms: 15_000, committedIn: ['old'], failingShare: 0.75 },
  ];
  expect(computeLostShares(history, (at_ms, region) => at_ms === 0 || region === 'new', approved)).toEqual(shares);
});

test.each([
  ['no later write if users were beside the kept database', 'kept', [], [], 1_000],
  ['later writes if users were in the other region', 'other', [], [], Infinity],
  ['later writes if users wrote across regions', 'kept', ['other'], [], Infinity],
  [
    'later writes if its plan warned of them',
    'kept',
    [],
    ['Users may write to the database that you give up.'],
    Infinity,
  ],
])('a keep gives up %s', (_, routedTo, committedIn, warnings, until_ms) => {
  const keep = {
    facts: { warnings },
    plan: { from: 'other', to: 'kept' },
    request: { draftedAt: new Date(1_000).toISOString() },
  };
  const history = [
    { at_ms: 0, routedTo, committedIn },
    { at_ms: 5_000, routedTo: 'other', committedIn: ['other'] },
  ];
  expect(findKnownUntil_ms(keep as unknown as Operation, history)).toBe(until_ms);
});

test.each([
  [undefined, 0],
  ['switch', Infinity],
])('a keep after a stuck promote gives up users’ writes only if Muster named a risk: %s', (writeRisk, until_ms) => {
  const keep = { facts: { lastWriter: { usersStayed: { writeRisk } } }, plan: { to: 'kept' }, request: {} };
  expect(findKnownUntil_ms(keep as unknown as Operation, [])).toBe(until_ms);
});

test('computeAvoided compares total lost minutes with a baseline run, and can be negative', () => {
  const avoided = computeAvoided([
    { lost_min: 10, twinLost_min: 10, canMoveHelp: true },
    { lost_min: 0, twinLost_min: 30, canMoveHelp: true },
    { lost_min: 45, twinLost_min: 10, canMoveHelp: false },
  ]);
  expect(avoided).toEqual({ all: -0.1, helpable: 0.75 });
  expect(formatAvoided(avoided)).toMatch(/10 % more writes failed.*75 % fewer where/);
  expect(computeAvoided([])).toEqual({ all: null, helpable: null });
});

test.each([
  { name: 'for 8 minutes if no page follows', paged: [5], excused: [11, 17] },
  { name: 'until the page, and until paged people have asked for the repair', paged: [12], excused: [11, 17, 20, 29] },
  { name: 'not while its page is overdue', paged: [25], excused: [11, 17, 29] },
])('another tool’s change at minute 10 excuses harm $name', ({ paged, excused }) => {
  const spans = listSetBackSpans({
    changedAt_ms: [10 * MINUTE_MS],
    pagedAt_ms: paged.map((minute) => minute * MINUTE_MS),
    repairAskedAt_ms: [30 * MINUTE_MS],
  });
  const isExcused = (minute: number) =>
    spans.some(({ from_ms, to_ms }) => from_ms <= minute * MINUTE_MS && minute * MINUTE_MS <= to_ms);
  expect([9, 11, 17, 20, 29, 40].filter(isExcused)).toEqual(excused);
});
