import { describe, expect, test } from 'vitest';
import type { FenceState } from '../../../../core/events/fence.ts';
import type { Note } from '../../../../core/events/notes.ts';
import {
  findFencedTimeBeforeUnreachable,
  findFenceGap,
  getLatestFenceVerdict,
  lacksConfirmedFence,
  listDoubledWorkers,
  wasFenceBroken,
} from '../../../../core/steps/fence/verdict.ts';
import {
  FORCED_PROMOTE,
  fenceLiftedAt,
  fenceStepDone,
  noReturnAt,
  operationEnded,
} from '../../../lambdas/reconciler/operations.ts';
import type { TimedEvent } from '../../../lambdas/reconciler/set-up-reconciler.ts';
import { forcedLater, stepDone } from '../../../lambdas/steps/fixture.ts';
import { approvedOperation, buildPlanAndFacts, eventAt, HOME, timeAt } from '../../fixture.ts';

const healthy = buildPlanAndFacts('healthy');
const observed = (fence: FenceState, seconds: number) =>
  eventAt({ type: 'fence-observed', by: 'muster:reconciler', data: { fence, detail: fence } }, seconds);
const started = (seconds: number) =>
  eventAt({ type: 'step-started', by: 'step:fence', data: { step: 'fence', region: HOME } }, seconds);
const fenced = fenceStepDone('fenced', 70);
const nightly = [{ worker: 'nightly', why: 'no answer' }];
const workers = (data: object | undefined) => stepDone('switch-workers', 90, 'unconfirmed', data, 'nightly may run');
const stranded = workers({ stranded: nightly });

describe('the newest verdict on the fence', () => {
  test.each<[string, readonly TimedEvent[], FenceState, number, string]>([
    ['what the step saw', [fenced], 'fenced', 70, 'fenced'],
    ['unknown after a skipped step', [stepDone('fence', 70, 'skipped', undefined, 'by bo')], 'unknown', 70, 'by bo'],
    ['unknown if a worker was left at home', [fenced, stranded], 'unknown', 90, 'nightly may run'],
    [
      'unknown if a worker was left behind a blocked listener',
      [fenceStepDone('closed', 70), stranded],
      'unknown',
      90,
      'nightly may run',
    ],
    [
      'unknown if a worker was left and only workers had to stop',
      [stepDone('fence', 70, 'not-needed'), stranded],
      'unknown',
      90,
      'nightly may run',
    ],
    ['unknown if no worker was checked', [fenced, workers(undefined)], 'unknown', 90, 'nightly may run'],
    ['still that of a silent home', [fenceStepDone('unreachable', 70), stranded], 'unreachable', 90, 'unreachable'],
    ['fenced if a worker only did not start', [fenced, workers({ idle: nightly })], 'fenced', 90, 'fenced'],
    ['as old as the stop of the workers', [fenced, stepDone('switch-workers', 90)], 'fenced', 90, 'fenced'],
    ['as old as the stop of the tasks', [stepDone('switch-workers', 65), fenced], 'fenced', 70, 'fenced'],
    [
      'not refreshed when there are no workers',
      [fenced, stepDone('switch-workers', 90, 'not-needed')],
      'fenced',
      70,
      'fenced',
    ],
  ])('the latest fence state is %s', (_, events, fence, seconds, detail) => {
    const expected = { fence, detail, at: timeAt(seconds), isFromReconciler: false };
    expect(getLatestFenceVerdict(approvedOperation(events, FORCED_PROMOTE))).toEqual(expected);
  });

  test('there is no fence state while the `fence` step is unfinished or was not needed', () => {
    for (const events of [[], [started(65)], [stepDone('fence', 70, 'not-needed')]])
      expect(getLatestFenceVerdict(approvedOperation(events, FORCED_PROMOTE))).toBeUndefined();
  });

  test('a worker left running does not change a planned move’s fence state', () => {
    expect(getLatestFenceVerdict(approvedOperation([fenced, stranded], healthy))?.fence).toBe('fenced');
  });

  test.each<[string, readonly TimedEvent[], FenceState, boolean]>([
    ['replaces that of the steps', [stranded, observed('fenced', 100)], 'fenced', true],
    ['is void once home was set back', [observed('fenced', 100), fenceLiftedAt(200)], 'unknown', false],
    ['is void if home was set back in that instant', [observed('fenced', 200), fenceLiftedAt(200)], 'unknown', false],
    ['counts again afterwards', [fenceLiftedAt(200), observed('draining', 201)], 'draining', true],
    ['outlasts a lift that restores nothing', [observed('fenced', 100), fenceLiftedAt(200, false)], 'fenced', true],
  ])('the reconciler’s observation of the fence %s', (_, events, fence, isFromReconciler) => {
    expect(getLatestFenceVerdict(approvedOperation([fenced, ...events], FORCED_PROMOTE))).toMatchObject({
      fence,
      isFromReconciler,
    });
  });
});

test.each<[string, readonly TimedEvent[], number | undefined]>([
  ['when the step saw it stopped', [fenced, observed('unreachable', 200)], 70],
  ['when the reconciler did', [fenced, observed('fenced', 100), observed('unreachable', 200)], 100],
  ['no time if it worked in between', [fenced, observed('draining', 100), observed('unreachable', 200)], undefined],
  ['no time if it was only closed', [fenceStepDone('closed', 70), observed('unreachable', 200)], undefined],
  ['no time if it never answered', [fenceStepDone('unreachable', 70)], undefined],
  ['no time if it still answers', [fenced, observed('draining', 200)], undefined],
])('finds when a now unreachable home was last confirmed stopped: %s', (_, events, seconds) => {
  expect(findFencedTimeBeforeUnreachable(approvedOperation(events, FORCED_PROMOTE))).toBe(seconds && timeAt(seconds));
});

describe('the step `fence`', () => {
  const notFenced = `the move was forced after a planned start: ${HOME} was not fenced`;
  const setBack = `${HOME} was restored while the request waited for approval`;
  const declined = eventAt(
    {
      type: 'approval-decided',
      by: 'muster',
      data: { round: 2, decision: 'declined', by: ['bo'], votes: { seq: 0, mac: '' } },
    },
    150,
  );
  const declinedSwitchover = forcedLater(150).map((one) =>
    one.event.type === 'approval-asked'
      ? eventAt({ ...one.event, data: { ...one.event.data, ...healthy } }, 120)
      : declined,
  );

  test.each<[string, typeof FORCED_PROMOTE, readonly TimedEvent[], string | undefined]>([
    ['is sufficient for a forced move', FORCED_PROMOTE, [fenced], undefined],
    ['is sufficient for a move that stays planned', healthy, [fenced, fenceLiftedAt(100)], undefined],
    ['is insufficient for a move that was forced later', healthy, [fenced, ...forcedLater(200)], notFenced],
    [
      'is insufficient if it began before the move was forced',
      healthy,
      [started(65), ...forcedLater(200), stepDone('fence', 210)],
      notFenced,
    ],
    [
      'is sufficient if it began with the forced plan',
      healthy,
      [...forcedLater(200), fenceStepDone('fenced', 200)],
      undefined,
    ],
    [
      'is sufficient although a planned move was declined',
      FORCED_PROMOTE,
      [...declinedSwitchover, stepDone('fence', 200)],
      undefined,
    ],
    ['is not judged before it begins', healthy, forcedLater(200), undefined],
    ['is insufficient if home was set back since', FORCED_PROMOTE, [fenced, fenceLiftedAt(100)], setBack],
  ])('the `fence` step %s', (_, from, events, gap) => {
    expect(findFenceGap(approvedOperation(events, from))).toBe(gap);
  });

  test('a skipped fence becomes unknown once the move is forced', () => {
    const operation = approvedOperation([stepDone('fence', 70, 'not-needed'), ...forcedLater(200)], healthy);
    const expected = { fence: 'unknown', detail: notFenced, at: timeAt(70), isFromReconciler: false };
    expect(getLatestFenceVerdict(operation)).toEqual(expected);
  });
});

test.each<[FenceState, boolean]>([
  ['fenced', false],
  ['closed', false],
  ['draining', true],
  ['unreachable', true],
  ['unknown', true],
])(
  'decides whether the fence state `%s` counts as unconfirmed after the point of no return: %s',
  (fence, isLacking) => {
    expect(lacksConfirmedFence(approvedOperation([fenceStepDone(fence, 70), noReturnAt(80)], FORCED_PROMOTE))).toBe(
      isLacking,
    );
    expect(lacksConfirmedFence(approvedOperation([fenceStepDone(fence, 70)], FORCED_PROMOTE))).toBe(false);
  },
);

test('a fence counts as broken if the operation has a `fence-broken` note', () => {
  const wasBrokenWith = (...notes: Note[]) =>
    wasFenceBroken(
      approvedOperation(
        notes.map((note) =>
          eventAt({ type: 'step-noted', by: 'muster', data: { step: 'promote-database', note } }, 90),
        ),
        healthy,
      ),
    );
  expect(wasBrokenWith()).toBe(false);
  expect(wasBrokenWith({ kind: 'records-moved' })).toBe(false);
  expect(wasBrokenWith({ kind: 'fence-broken' }, { kind: 'records-moved' })).toBe(true);
});

test.each<[FenceState, readonly string[]]>([
  ['unreachable', ['nightly']],
  ['fenced', []],
])('if a worker’s API fails at a returned home that was %s, the doubled workers are %j', (before, names) => {
  const data = { fence: 'unknown', detail: '', atWork: ['nightly'] } as const;
  const returned = eventAt({ type: 'fence-observed', by: 'muster:reconciler', data }, 600);
  const events = [
    fenceStepDone('unreachable', 70),
    stranded,
    operationEnded('succeeded', 400),
    observed(before, 500),
    returned,
  ];
  expect(listDoubledWorkers(approvedOperation(events))).toEqual(names);
});
