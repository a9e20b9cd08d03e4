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
import { START_TIME, timeAt } from '../fixture.ts';

const point = (lag_ms: number, age_s: number) => known({ lag_ms, age_s });
const lost: PlanObservation = { verdict: 'lost', lag: point(1_500, 90), observedAt: START_TIME };
const impaired: PlanObservation = { ...lost, verdict: 'impaired' };
const second = (
  seconds: number,
  home: 'silent' | 'answered' | 'not-asked',
  lag = unknown('none') as PlanObservation['lag'],
) => ({
  at: timeAt(seconds),
  home,
  lag,
});

describe('the time up to which data is replicated', () => {
  test('data is replicated up to the data point’s time minus its lag', () => {
    expect(getReplicatedUntil(point(1_500, 40), timeAt(100))).toEqual(known(timeAt(58.5)));
    expect(getReplicatedUntil(unknown('no data point'), START_TIME)).toEqual(unknown('no data point'));
  });
  test('uses the latest known replication time of several checks', () => {
    expect(pickLatestReplicatedUntil(known(timeAt(10)), known(timeAt(70)), known(timeAt(40)))).toEqual(
      known(timeAt(70)),
    );
    expect(pickLatestReplicatedUntil(known(timeAt(10)), unknown('silent'))).toEqual(known(timeAt(10)));
    expect(pickLatestReplicatedUntil(unknown('silent'), known(timeAt(10)))).toEqual(known(timeAt(10)));
  });
  test('the loss bound is never negative', () => {
    expect(computeLossBound_s(known(timeAt(10)), timeAt(5))).toEqual(known(0));
  });
});

describe('the loss bound in a plan', () => {
  test('the loss bound for an unreachable home is the lag plus the data point’s age and the check’s duration', () => {
    expect(estimateForcedLoss_s('lost', point(1_500, 90), START_TIME)).toEqual(known(94.5));
  });
  test('the loss bound for a responding home includes the minute until the next data point', () => {
    expect(estimateForcedLoss_s('impaired', point(1_500, 90), START_TIME)).toEqual(known(151.5));
  });
  test('the loss bound for a responding home with stale metrics includes time for the approval', () => {
    expect(estimateForcedLoss_s('impaired', point(1_500, 181), START_TIME)).toEqual(known(482.5));
  });
});

describe('the loss bound after the approval', () => {
  test('the loss bound does not grow during the approval while home stays unreachable', () => {
    expect(findHomeSilentSince(lost, second(600, 'silent'))).toBe(timeAt(3));
    expect(computeCurrentLossBound_s(lost, second(600, 'silent'))).toEqual(
      estimateForcedLoss_s('lost', lost.lag, START_TIME),
    );
  });
  test.each(['answered', 'not-asked'] as const)(
    'the loss bound grows during the approval when home’s recheck result is `%s`',
    (home) => {
      expect(findHomeSilentSince(lost, second(600, home))).toBeUndefined();
      expect(computeCurrentLossBound_s(lost, second(600, home))).toEqual(known(691.5));
    },
  );
  test('one failed recheck does not prove that a previously responding home stopped writing', () => {
    expect(findHomeSilentSince(impaired, second(600, 'silent'))).toBeUndefined();
  });
  test('a lag data point after the first check shows that home had recovered', () => {
    expect(findHomeSilentSince(lost, second(600, 'silent', point(200, 500)))).toBeUndefined();
    expect(computeCurrentLossBound_s(lost, second(600, 'silent', point(200, 500)))).toEqual(known(500.2));
  });
  test('a later data point that only shows a growing lag does not prove that home was back', () => {
    expect(findHomeSilentSince(lost, second(600, 'silent', point(120_000, 500)))).toBe(timeAt(3));
  });
  test('a delayed data point from before the first check lowers the loss bound', () => {
    expect(findHomeSilentSince(lost, second(60, 'silent', point(200, 90)))).toBe(timeAt(3));
    expect(computeCurrentLossBound_s(lost, second(60, 'silent', point(200, 90)))).toEqual(known(33.2));
  });
  test('the loss bound stays within the planned one while lag data points keep arriving', () => {
    const planned = estimateForcedLoss_s('impaired', point(200, 60), START_TIME);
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
  test('a replica’s later lag metric does not lower the loss bound if home was unreachable', () => {
    expect(computeCurrentLossBound_s(lost, second(600, 'silent', idle))).toEqual(known(94.5));
  });
  test('a replica’s later lag metric sets the loss bound if home was responding', () => {
    expect(computeCurrentLossBound_s(impaired, second(600, 'not-asked', idle))).toEqual(known(60));
  });
});

test('a lag data point counts as fresh for 3 minutes', () => {
  expect(estimateForcedLoss_s('impaired', point(0, 180), START_TIME)).toEqual(known(240));
});

describe('a home outage that monitoring detected before the plan', () => {
  const watched = { ...lost, lostSince: timeAt(-60) };
  test('the loss bound ends when monitoring first found home unreachable', () => {
    expect(estimateForcedLoss_s('lost', lost.lag, START_TIME, timeAt(-60))).toEqual(known(34.5));
    expect(findHomeSilentSince(watched, second(600, 'silent'))).toBe(timeAt(-57));
  });
  test('the loss bound extends to planning time if data replicated after monitoring detected the outage', () => {
    expect(findHomeSilentSince(watched, second(600, 'silent', point(0, 630)))).toBe(timeAt(3));
  });
});

describe('the data loss in a report', () => {
  const move: ForcedMoveFacts = {
    from: 'us-east-1',
    replicatedUntil: known(START_TIME),
    silentSince: undefined,
    fencedAt: undefined,
    whyCrossRegionWrites: undefined,
  };
  const across = 'the application writes through the global writer endpoint';
  test('the reported loss ends when home became unreachable or was confirmed stopped', () => {
    expect(computeReportedLoss({ ...move, silentSince: timeAt(90) })).toMatchObject({ rpo_s: 90 });
    expect(computeReportedLoss({ ...move, fencedAt: timeAt(40) })).toMatchObject({ rpo_s: 40 });
  });
  test('the reported loss is unbounded if home responded and was never confirmed stopped', () => {
    expect(computeReportedLoss(move)).toEqual({
      rpo_s: null,
      isUnbounded: true,
      how: 'not bounded: us-east-1 was alive, and was not seen to stop writing',
    });
  });
  test('the reported loss is unbounded if the standby can still write to a fenced home’s database', () => {
    const { rpo_s, isUnbounded } = computeReportedLoss({ ...move, fencedAt: timeAt(40), whyCrossRegionWrites: across });
    expect(rpo_s).toBeNull();
    expect(isUnbounded).toBe(true);
  });
  test('cross-region writes do not affect the reported loss of an unreachable home', () => {
    expect(computeReportedLoss({ ...move, silentSince: timeAt(90), whyCrossRegionWrites: across })).toMatchObject({
      rpo_s: 90,
    });
  });
  test('the report says that the loss was not measured when there is no lag data point', () => {
    expect(computeReportedLoss({ ...move, replicatedUntil: unknown('no data point'), silentSince: timeAt(9) })).toEqual(
      {
        rpo_s: null,
        how: 'not measured: no data point',
      },
    );
  });
});
