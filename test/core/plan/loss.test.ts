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

describe('the time up to which data is replicated', () => {
  test('is the time of the data point minus its lag', () => {
    expect(getReplicatedUntil(point(1_500, 40), later(100))).toEqual(known(later(58.5)));
    expect(getReplicatedUntil(unknown('no data point'), START)).toEqual(unknown('no data point'));
  });
  test('is the latest of several checks, and a failed check does not reset it', () => {
    expect(pickLatestReplicatedUntil(known(later(10)), known(later(70)), known(later(40)))).toEqual(known(later(70)));
    expect(pickLatestReplicatedUntil(known(later(10)), unknown('silent'))).toEqual(known(later(10)));
    expect(pickLatestReplicatedUntil(unknown('silent'), known(later(10)))).toEqual(known(later(10)));
  });
  test('gives a loss of zero, never a negative one, if it is after the last write', () => {
    expect(computeLossBound_s(known(later(10)), later(5))).toEqual(known(0));
  });
});

describe('the loss bound in a plan', () => {
  test('for a silent home adds the lag, the data point’s age and the duration of the check', () => {
    expect(estimateForcedLoss_s('lost', point(1_500, 90), START)).toEqual(known(94.5));
  });
  test('for a home that answers adds the minute until the next data point', () => {
    expect(estimateForcedLoss_s('impaired', point(1_500, 90), START)).toEqual(known(151.5));
  });
  test('for a home that answers but sends no data points adds time for the approval', () => {
    expect(estimateForcedLoss_s('impaired', point(1_500, 181), START)).toEqual(known(482.5));
  });
});

describe('after the approval', () => {
  test('a home that is still silent counts as writing only until the first check, however long the approval took', () => {
    expect(findHomeSilentSince(lost, second(600, 'silent'))).toBe(later(3));
    expect(computeCurrentLossBound_s(lost, second(600, 'silent'))).toEqual(
      estimateForcedLoss_s('lost', lost.lag, START),
    );
  });
  test.each(['answered', 'not-asked'] as const)('a home that is %s may have written until now', (home) => {
    expect(findHomeSilentSince(lost, second(600, home))).toBeUndefined();
    expect(computeCurrentLossBound_s(lost, second(600, home))).toEqual(known(691.5));
  });
  test('a home that answered at first gets no start of silence from a later silent check', () => {
    expect(findHomeSilentSince(impaired, second(600, 'silent'))).toBeUndefined();
  });
  test('a data point after the first check shows that home was back', () => {
    expect(findHomeSilentSince(lost, second(600, 'silent', point(200, 500)))).toBeUndefined();
    expect(computeCurrentLossBound_s(lost, second(600, 'silent', point(200, 500)))).toEqual(known(500.2));
  });
  test('a later data point that only shows a growing lag does not prove that home was back', () => {
    expect(findHomeSilentSince(lost, second(600, 'silent', point(120_000, 500)))).toBe(later(3));
  });
  test('a late data point from before the first check shortens the bound', () => {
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

describe('a replica’s lag metric, which continues after its source is lost', () => {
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

describe('the data loss in a report', () => {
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
  test('has no bound if home answered and was not seen to stop', () => {
    expect(computeReportedLoss(move)).toEqual({
      rpo_s: null,
      isUnbounded: true,
      how: 'not bounded: us-east-1 was alive, and was not seen to stop writing',
    });
  });
  test('does not end at home’s fence if the standby can still write to home’s database', () => {
    const { rpo_s, isUnbounded } = computeReportedLoss({ ...move, fencedAt: later(40), whyCrossRegionWrites: across });
    expect(rpo_s).toBeNull();
    expect(isUnbounded).toBe(true);
  });
  test('of a silent home does not depend on which clients can write to it', () => {
    expect(computeReportedLoss({ ...move, silentSince: later(90), whyCrossRegionWrites: across })).toMatchObject({
      rpo_s: 90,
    });
  });
  test('is not measured without a data point, and the report says why', () => {
    expect(computeReportedLoss({ ...move, replicatedUntil: unknown('no data point'), silentSince: later(9) })).toEqual({
      rpo_s: null,
      how: 'not measured: no data point',
    });
  });
});
