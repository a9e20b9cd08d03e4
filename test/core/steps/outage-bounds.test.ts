import { describe, expect, test } from 'vitest';
import { createNextPlacementRecord, type RecordedPlacement } from '../../../core/engine/placement-history.ts';
import { shouldCheckUsersBefore } from '../../../core/engine/users.ts';
import { summarizeUsers } from '../../../core/plan/users.ts';
import { getTotalOutage_s, measureOutage } from '../../../core/steps/report/outage.ts';
import { asked, Streams } from '../messages-world.ts';
import { placementOf, type Scene, STANDBY } from '../placements.ts';

const MOVE_WRITER = { kind: 'move-writer', method: 'switchover', globalCluster: 'shop', target: 'west' } as const;

const observe = (streams: Streams, scene: Scene): Streams =>
  streams.op('users-observed', { ...summarizeUsers(placementOf(scene)), at: streams.now });

const callWriter = (streams: Streams, check: { wereUsersServed?: boolean } = {}): Streams =>
  streams.start('promote-database').op('step-acting', { step: 'promote-database', act: MOVE_WRITER, ...check });

function measure(streams: Streams, scenes: readonly Scene[] = [], hasHomeAnswered = false): [string, number] {
  const placements: RecordedPlacement[] = [];
  for (const scene of scenes) placements.push(createNextPlacementRecord(placements.at(-1), placementOf(scene)));
  const data = { writtenAt: streams.now, checks: 3, starting: [], unseen: [], silent: [] };
  const operation = streams.op('step-done', { step: 'verify', outcome: 'done', detail: '', data }).operation();
  const outage = measureOutage(operation, { placements }, hasHomeAnswered ? data.writtenAt : undefined);
  if (outage === null) throw new Error('it was measured');
  return [outage.bound, getTotalOutage_s(outage)];
}

const approvePlannedMove = (): Streams => new Streams().draft({ verdict: 'healthy' }).request().ask().approve();

describe('an upper bound', () => {
  test.each([
    ['at the call if users were served just before it', true, 40, 90],
    ['at the last observation that saw them served if they were not', false, 40, 40 + 90],
    ['no earlier than the observations that left no record', false, 900, 150 + 90],
  ])('begins %s', (_, wereUsersServed, observedBefore_s, expected_s) => {
    const streams = observe(approvePlannedMove().pass(100), {}).pass(observedBefore_s);
    expect(measure(callWriter(streams, { wereUsersServed }).pass(90))).toEqual(['at-most', expected_s]);
  });

  test('includes a failure just before the call also after an earlier outage', () => {
    const getBound_s = (wereUsersServed: boolean): number => {
      const streams = observe(approvePlannedMove().pass(100), { home: 'lost' }).pass(240);
      return measure(callWriter(observe(streams, {}).pass(500), { wereUsersServed }).pass(90))[1];
    };
    expect(getBound_s(false) - getBound_s(true)).toBe(150);
  });

  test('is not claimed if home was lost and users were never seen', () => {
    const streams = callWriter(asked().pass(60).approve()).pass(90);
    const operation = streams.operation();
    const users = summarizeUsers(placementOf({ home: 'lost', dns: 'unknown' }));
    const withUsers = <T extends { facts: object }>(one: T): T => ({ ...one, facts: { ...one.facts, users } });
    const data = { writtenAt: streams.now, checks: 3, starting: [], unseen: [], silent: [] };
    const { steps } = streams.op('step-done', { step: 'verify', outcome: 'done', detail: '', data }).operation();
    const request = { ...operation.request, choices: operation.request.choices.map(withUsers) };
    expect(measureOutage({ ...operation, steps, request, rounds: operation.rounds.map(withUsers) })?.bound).toBe(
      'seen',
    );
  });
});

test('users are checked before the first call that stops them, unless they are known to fail', () => {
  const served = (): Streams => observe(approvePlannedMove().pass(10), {});
  expect(shouldCheckUsersBefore(served().operation(), 'promote-database')).toBe(true);
  // The fence of a switchover stops only workers.
  expect(shouldCheckUsersBefore(served().operation(), 'fence')).toBe(false);
  expect(shouldCheckUsersBefore(callWriter(served()).operation(), 'stop-writes')).toBe(false);
  const failing = observe(served().pass(60), { home: 'failing' });
  expect(shouldCheckUsersBefore(failing.operation(), 'promote-database')).toBe(false);
  expect(shouldCheckUsersBefore(asked().approve().operation(), 'promote-database')).toBe(false);
});

describe('an estimate of an outage that ends during the move', () => {
  /** The outage begins at 0 s, the call is at 88 s, and the watch last sees the outage at 300 s. */
  const measureUntil = (recovery: Scene): [string, number] => {
    const streams = callWriter(asked().pass(60).approve()).pass(600).done('switch-traffic', 'moved').pass(4);
    const down = [0, 60, 120, 180, 240, 300].map((seconds): Scene => ({ seconds, home: 'lost' }));
    return measure(streams, [{ seconds: -60 }, ...down, recovery]);
  };

  test('ends when the watch finds that a woken home serves users', () => {
    expect(measureUntil({ seconds: 360 })).toEqual(['seen', 360]);
  });

  test('becomes a lower bound if the watch missed that time', () => {
    expect(measureUntil({ seconds: 380 })).toEqual(['at-least', 300]);
  });

  test('stays an estimate if Muster has moved users meanwhile', () => {
    expect(measureUntil({ seconds: 460, home: 'lost', writer: STANDBY, dns: [STANDBY] })).toEqual(['seen', 460]);
  });
});

describe('a lower bound', () => {
  /** The call is at 88 s. The outage counts until 682 s. */
  const getBound_s = (scenes: readonly Scene[], hasHomeAnswered = false): number => {
    const streams = callWriter(asked().pass(60).approve()).pass(600).done('switch-traffic', 'moved').pass(4);
    const [bound, total_s] = measure(streams, scenes, hasHomeAnswered);
    expect(bound).toBe('at-least');
    return total_s;
  };
  const at = (seconds: number, home: NonNullable<Scene['home']>): Scene => ({ seconds, home, writer: STANDBY });
  const silent = [at(300, 'lost')];

  test.each<[string, readonly Scene[], number]>([
    ['until it was fenced', [at(360, 'failing'), at(420, 'ok'), at(480, 'fenced')], 180],
    ['although it was fenced when it was next seen', [at(360, 'fenced')], 60],
    ['until it was lost again', [at(360, 'ok'), at(420, 'lost')], 120],
    ['until the end if it was not fenced', [at(360, 'ok')], 382],
  ])('leaves out the time since a woken home was last silent, %s', (_, scenes, leftOut_s) => {
    expect(getBound_s(silent) - getBound_s([...silent, ...scenes])).toBe(leftOut_s);
  });

  test('leaves out the end if only the report finds home awake', () => {
    expect(getBound_s([at(640, 'lost')]) - getBound_s([at(640, 'lost')], true)).toBe(42);
  });

  test('keeps the time if users and the writer had left before home woke', () => {
    const away = (scene: Scene): Scene => ({ ...scene, standby: 'failing', dns: [STANDBY] });
    expect(getBound_s([at(300, 'lost'), at(360, 'ok')].map(away))).toBe(getBound_s(silent.map(away)));
  });

  test('leaves out the time around the first change if home answered, because it may have recovered', () => {
    const around = (home: 'lost' | 'failing'): Scene[] => [{ seconds: 50, home }, at(110, home)];
    expect(getBound_s(around('lost')) - getBound_s(around('failing'))).toBe(60);
  });
});
