import { describe, expect, test } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import {
  computeCurrentLossBound_s,
  computeLossBound_s,
  computeReportedLoss,
  estimateForcedLoss_s,
  type ForcedMoveFacts,
  findHomeSilentSince,
  getReplicatedUntil,
  type PlanObservation,
  pickLatestReplicatedUntil,
} from '../../../core/plan/loss.ts';
import { later, START } from '../fixture.ts';

const point = (lag_ms: number, age_s: number) => known({ lag_ms, age_s });
const lost: PlanObservation = { verdict: 'lost', lag: point(1_500, 90), observedAt: START };
const impaired: PlanObservation = { ...lost, verdict: 'impaired' };
const second = (
  seconds: number,
  home: 'silent' | 'answered' | 'not-asked',
  lag = unknown('none') as PlanObservation['lag'],
) => ({
  at: later(seconds),
  home,
  lag,
});

describe('the copied data', () => {
  test('is everything from before the data point, less its lag', () => {
    expect(getReplicatedUntil(point(1_500, 40), later(100))).toEqual(known(later(58.5)));
    expect(getReplicatedUntil(unknown('no data point'), START)).toEqual(unknown('no data point'));
  });
  test('stays copied: the latest of several looks, and one that saw nothing takes nothing back', () => {
    expect(pickLatestReplicatedUntil(known(later(10)), known(later(70)), known(later(40)))).toEqual(known(later(70)));
    expect(pickLatestReplicatedUntil(known(later(10)), unknown('silent'))).toEqual(known(later(10)));
    expect(pickLatestReplicatedUntil(unknown('silent'), known(later(10)))).toEqual(known(later(10)));
  });
  test('after the last write leaves no loss, and never less', () => {
    expect(computeLossBound_s(known(later(10)), later(5))).toEqual(known(0));
  });
});

describe('a plan', () => {
  test('of a silent home bounds the loss by lag, age and the look itself', () => {
    expect(estimateForcedLoss_s('lost', point(1_500, 90), START)).toEqual(known(94.5));
  });
  test('of a home that answers leaves the minute until the next data point', () => {
    expect(estimateForcedLoss_s('impaired', point(1_500, 90), START)).toEqual(known(151.5));
  });
  test('of a home that answers and sends no data points any more leaves the time that people take', () => {
    expect(estimateForcedLoss_s('impaired', point(1_500, 181), START)).toEqual(known(482.5));
  });
});

describe('after the approval', () => {
  test('a home that is silent again has written until the first look, however long people thought', () => {
    expect(findHomeSilentSince(lost, second(600, 'silent'))).toBe(later(3));
    expect(computeCurrentLossBound_s(lost, second(600, 'silent'))).toEqual(
      estimateForcedLoss_s('lost', lost.lag, START),
    );
  });
  test.each(['answered', 'not-asked'] as const)('a home that is %s may have written until now', (home) => {
    expect(findHomeSilentSince(lost, second(600, home))).toBeUndefined();
    expect(computeCurrentLossBound_s(lost, second(600, home))).toEqual(known(691.5));
  });
  test('a home that answered at first fixes nothing by being silent later', () => {
    expect(findHomeSilentSince(impaired, second(600, 'silent'))).toBeUndefined();
  });
  test('a data point from after the first look was sent by a home that was back', () => {
    expect(findHomeSilentSince(lost, second(600, 'silent', point(200, 500)))).toBeUndefined();
    expect(computeCurrentLossBound_s(lost, second(600, 'silent', point(200, 500)))).toEqual(known(500.2));
  });
  test('a data point from after it that only says how far behind the copy is by now proves nothing', () => {
    expect(findHomeSilentSince(lost, second(600, 'silent', point(120_000, 500)))).toBe(later(3));
  });
  test('a data point from before it is only late, and shortens the bound', () => {
    expect(findHomeSilentSince(lost, second(60, 'silent', point(200, 90)))).toBe(later(3));
    expect(computeCurrentLossBound_s(lost, second(60, 'silent', point(200, 90)))).toEqual(known(33.2));
  });
  test('while data points come, the bound of a home that answers grows no further than was planned', () => {
    const planned = estimateForcedLoss_s('impaired', point(200, 60), START);
    for (let seconds = 0; seconds < 600; seconds += 7) {
      const now = computeCurrentLossBound_s(
        { ...impaired, lag: point(200, 60) },
        second(seconds, 'not-asked', point(200, 60 + (seconds % 60))),
      );
      expect(now.known && planned.known && now.value <= planned.value).toBe(true);
    }
  });
});

describe('a replica’s lag, which goes on without its source', () => {
  const idle = known({ lag_ms: 0, age_s: 60, newest_ms: 0 });
  test('does not shorten the bound of a home that was lost', () => {
    expect(computeCurrentLossBound_s(lost, second(600, 'silent', idle))).toEqual(known(94.5));
  });
  test('counts for a home that answered', () => {
    expect(computeCurrentLossBound_s(impaired, second(600, 'not-asked', idle))).toEqual(known(60));
  });
});

test('a data point is fresh for 3 minutes', () => {
  expect(estimateForcedLoss_s('impaired', point(0, 180), START)).toEqual(known(240));
});

describe('a home that the watch lost a minute before the plan', () => {
  const watched = { ...lost, lostSince: later(-60) };
  test('has written until the watch’s check', () => {
    expect(estimateForcedLoss_s('lost', lost.lag, START, later(-60))).toEqual(known(34.5));
    expect(findHomeSilentSince(watched, second(600, 'silent'))).toBe(later(-57));
  });
  test('has written until the plan’s check if data came in between', () => {
    expect(findHomeSilentSince(watched, second(600, 'silent', point(0, 630)))).toBe(later(3));
  });
});

describe('a report', () => {
  const move: ForcedMoveFacts = {
    from: 'us-east-1',
    replicatedUntil: known(START),
    silentSince: undefined,
    fencedAt: undefined,
    whyCrossRegionWrites: undefined,
  };
  const across = 'the application writes through the global writer endpoint';
  test('counts until home was silent for good, or until it was seen stopped', () => {
    expect(computeReportedLoss({ ...move, silentSince: later(90) })).toMatchObject({ rpo_s: 90 });
    expect(computeReportedLoss({ ...move, fencedAt: later(40) })).toMatchObject({ rpo_s: 40 });
  });
  test('says of a home that answered and was not seen to stop that nothing bounds it', () => {
    expect(computeReportedLoss(move)).toEqual({
      rpo_s: null,
      isUnbounded: true,
      how: 'not bounded: us-east-1 was alive, and was not seen to stop writing',
    });
  });
  test('does not take a fence at home for an end where the standby may write there', () => {
    const { rpo_s, isUnbounded } = computeReportedLoss({ ...move, fencedAt: later(40), whyCrossRegionWrites: across });
    expect(rpo_s).toBeNull();
    expect(isUnbounded).toBe(true);
  });
  test('of a silent home does not ask who may write to it', () => {
    expect(computeReportedLoss({ ...move, silentSince: later(90), whyCrossRegionWrites: across })).toMatchObject({
      rpo_s: 90,
    });
  });
  test('without a data point has measured nothing, and says why', () => {
    expect(computeReportedLoss({ ...move, replicatedUntil: unknown('no data point'), silentSince: later(9) })).toEqual({
      rpo_s: null,
      how: 'not measured: no data point',
    });
  });
});
