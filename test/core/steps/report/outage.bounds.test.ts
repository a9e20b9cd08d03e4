import { describe, expect, test } from 'vitest';
import type { Outage } from '../../../../core/events/report.ts';
import { createNextPlacementRecord, type RecordedPlacement } from '../../../../core/evidence/placement-history.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { shouldCheckUsersBefore } from '../../../../core/operation/users.ts';
import { summarizeUsers } from '../../../../core/plan/placement/users.ts';
import { getMilestones } from '../../../../core/steps/diagnosis/milestones.ts';
import { measureOutage } from '../../../../core/steps/report/outage.ts';
import { PUT_FLAG } from '../../acts.ts';
import { OperationStreams, requestedPromote } from '../../messages-world.ts';
import { buildPlacement, type PlacementScene, STANDBY } from '../../placements.ts';
import { noteNewAnswer } from './new-answer.ts';

const MOVE_WRITER = { kind: 'move-writer', method: 'switchover', globalCluster: 'shop', target: 'west' } as const;

const observe = (streams: OperationStreams, scene: PlacementScene): OperationStreams =>
  streams.op('users-observed', { ...summarizeUsers(buildPlacement(scene)), at: streams.now });

const callWriter = (streams: OperationStreams, check: { wereUsersServed?: boolean } = {}): OperationStreams =>
  streams.start('promote-database').op('step-acting', { step: 'promote-database', act: MOVE_WRITER, ...check });

function measure(streams: OperationStreams, scenes: readonly PlacementScene[] = [], hasHomeAnswered = false): Outage {
  const placements: RecordedPlacement[] = [];
  for (const scene of scenes) placements.push(createNextPlacementRecord(placements.at(-1), buildPlacement(scene)));
  noteNewAnswer(streams);
  const data = { writtenAt: streams.now, checks: 3, starting: [], unseen: [], silent: [] };
  const operation = streams.op('step-done', { step: 'verify', outcome: 'done', detail: '', data }).operation();
  const outage = measureOutage(operation, { placements, homeAnsweredAt: hasHomeAnswered ? data.writtenAt : undefined });
  if (outage === null) throw new Error('it was measured');
  return outage;
}

const approvePlannedMove = (): OperationStreams =>
  new OperationStreams().draft({ verdict: 'healthy' }).request().ask().approve();

test('if Route 53 moves users first, the lower bound ends before the last lookups of the old region', () => {
  const getLeast_s = (isSwitchedFirst: boolean): number | undefined => {
    const [down, arrived] = [
      { home: 'failing', writer: 'none' },
      { dns: [STANDBY], home: 'failing', writer: 'none' },
    ] as const;
    const streams = observe(observe(approvePlannedMove().pass(10), down).pass(120), down).pass(5);
    if (isSwitchedFirst) streams.start('switch-traffic');
    observe(streams.pass(10), arrived).pass(10);
    if (!isSwitchedFirst) streams.start('switch-traffic');
    return measure(streams.pass(10)).least_s;
  };
  expect([getLeast_s(true), getLeast_s(false)]).toEqual([120, 90]);
});

describe('the upper bound of the downtime', () => {
  test.each([
    ['at the call if users were served just before it', true, 40, 90],
    ['at the last observation that saw them served if they were not', false, 40, 40 + 90],
    ['no earlier than the observations that left no record', false, 900, 150 + 90],
  ])('the upper bound of the users’ downtime begins %s', (_, wereUsersServed, observedBefore_s, expected_s) => {
    const streams = observe(approvePlannedMove().pass(100), {}).pass(observedBefore_s);
    expect(measure(callWriter(streams, { wereUsersServed }).pass(90))).toMatchObject({
      bound: 'at-most',
      most_s: expected_s,
    });
  });

  test('the downtime’s upper bound begins at the last observation if users are in both regions', () => {
    const scene = { dns: ['us-east-1', 'us-west-2'], takesRemoteWrites: true };
    const streams = observe(approvePlannedMove().pass(100), scene).pass(40);
    expect(measure(callWriter(streams, { wereUsersServed: true }).pass(90)).most_s).toBe(40 + 90);
  });

  test('the downtime’s upper bound includes a second outage just before the database move', () => {
    const getBound_s = (wereUsersServed: boolean): number => {
      const streams = observe(approvePlannedMove().pass(100), { home: 'lost' }).pass(240);
      return measure(callWriter(observe(streams, {}).pass(500), { wereUsersServed }).pass(90)).most_s ?? 0;
    };
    expect(getBound_s(false) - getBound_s(true)).toBe(150);
  });

  test('the downtime does not begin at the fence of a planned move that is forced later', () => {
    const streams = approvePlannedMove().pass(10).start('fence').done('fence', 'no workers', 'not-needed').pass(600);
    const { plan, planHash } = requestedPromote().operation();
    streams.op('approval-asked', { round: 2, planHash, deadline: '2027', why: 'lost', nonce: 'n', plan });
    streams.op('approval-decided', { round: 2, decision: 'approved', by: ['bo'], votes: { seq: 0, mac: '' } });
    expect(measure(callWriter(observe(streams, {}).pass(1), { wereUsersServed: true }).pass(90)).most_s).toBe(90);
  });

  test('the downtime’s upper bound includes a switchover that AWS gave up', () => {
    const streams = callWriter(approvePlannedMove().pass(100), { wereUsersServed: true });
    const since = streams.now;
    streams.pass(300).op('step-cancelled', { step: 'promote-database', act: MOVE_WRITER, why: 'AWS gave it up' });
    streams.pass(60).op('step-acting', { step: 'promote-database', act: MOVE_WRITER, wereUsersServed: true });
    expect(measure(streams.pass(90))).toMatchObject({ since, most_s: 300 + 60 + 90 });
  });

  test('the downtime’s upper bound excludes an outage that ended before the plan', () => {
    const streams = callWriter(observe(approvePlannedMove().pass(30), { home: 'lost' }).pass(60)).pass(90);
    expect(measure(streams, [{ seconds: -180 }, { home: 'lost', seconds: -120 }, { seconds: -60 }]).most_s).toBe(
      5 + 30 + 60 + 90,
    );
  });

  test('the downtime’s upper bound begins before the traffic switch if home is found failing just after it', () => {
    const streams = observe(approvePlannedMove().pass(100), { writer: 'none' }).pass(50);
    streams.start('switch-traffic').op('step-acting', { step: 'switch-traffic', act: PUT_FLAG });
    expect(measure(observe(streams.pass(10), { home: 'failing', writer: 'none' }).pass(90)).most_s).toBe(50 + 10 + 90);
  });

  test('the downtime’s upper bound includes the time in which no resolver answered before a forced move', () => {
    const streams = new OperationStreams().draft({ verdict: 'healthy' }).request('errors', 'failover').ask().approve();
    const scenes: readonly PlacementScene[] = [{ seconds: 65 }, { dns: 'unknown', seconds: 125 }];
    expect(measure(callWriter(streams.pass(300)).pass(90), scenes).most_s).toBe(240 + 90);
  });

  test('the downtime has no upper bound if home was down and users were never observed', () => {
    const streams = callWriter(requestedPromote().pass(60).approve()).pass(90);
    const operation = streams.operation();
    const users = summarizeUsers(buildPlacement({ home: 'lost', dns: 'unknown' }));
    const withUsers = <T extends { facts: object }>(one: T): T => ({ ...one, facts: { ...one.facts, users } });
    const data = { writtenAt: streams.now, checks: 3, starting: [], unseen: [], silent: [] };
    const { steps } = streams.op('step-done', { step: 'verify', outcome: 'done', detail: '', data }).operation();
    const request = { ...operation.request, choices: operation.request.choices.map(withUsers) };
    expect(measureOutage({ ...operation, steps, request, rounds: operation.rounds.map(withUsers) })).toBeNull();
  });
});

describe('the end of the downtime', () => {
  /** The writer is called at 0 s, and users are rerouted at 60 s. `verify` starts at 100 s, and writes after `took_s`. */
  function measureMove(
    meanwhile: (streams: OperationStreams) => unknown,
    took_s = 4,
    change = (move: Operation) => move,
  ): Outage | null {
    const streams = callWriter(observe(approvePlannedMove().pass(100), {}), { wereUsersServed: true }).pass(60);
    streams.done('promote-database', 'moved');
    streams.start('switch-traffic').op('step-acting', { step: 'switch-traffic', act: PUT_FLAG }).pass(10);
    meanwhile(streams);
    streams.pass(30).done('switch-traffic', 'moved').start('verify').pass(took_s);
    const data = { writtenAt: streams.now, checks: 3, starting: [], unseen: [], silent: [] };
    streams.op('step-done', { step: 'verify', outcome: 'done', detail: '', data });
    return measureOutage(change(streams.operation()));
  }
  const strayAfter = (after_s: number, dns: PlacementScene['dns'] & {}) => (streams: OperationStreams) =>
    observe(noteNewAnswer(streams, 0).pass(after_s), { home: 'lost', dns });
  const noteTtl = (ttl_s: number) => (streams: OperationStreams) =>
    streams.op('step-noted', {
      step: 'switch-traffic',
      note: { kind: 'new-answer', entrance: 'shop.example.com', ttl_s, words: '' },
    });
  const changeRecord = (streams: OperationStreams): OperationStreams => {
    const set = { Name: 'shop.example.com.', Type: 'CNAME', TTL: 900 } as const;
    const resource = { kind: 'record', name: 'shop.example.com' } as const;
    const change = { resource, region: 'global', before: 'a', after: 'b', sets: [{ before: set, after: set }] };
    return noteNewAnswer(streams.op('step-acting', { step: 'switch-traffic', act: PUT_FLAG, change }), 0);
  };
  /** Adds the last check of the further entrances, this long after the test write. */
  const withEntranceCheck =
    (after_s: number, failing: readonly string[]) =>
    (move: Operation): Operation => {
      const at = new Date(getMilestones(move).writeVerified_ms + after_s * 1000).toISOString();
      const note = { kind: 'entrances-checked', failing, unconfirmed: [], main: null } as const;
      return { ...move, notes: [...move.notes, { at, step: 'verify', note }] };
    };
  const writeInBoth = (streams: OperationStreams): OperationStreams =>
    streams.op('step-noted', { step: 'switch-traffic', note: { kind: 'both-regions-write', words: '' } });

  test.each<[string, Parameters<typeof measureMove>, number]>([
    ['one TTL after DNS first gave the new answer', [(streams) => noteNewAnswer(streams, 0)], 70 + 60],
    ['at the test write if that is later', [(streams) => noteNewAnswer(streams, 0), 50], 150],
    ['one TTL after the resolvers agreed if no earlier answer was noted', [() => undefined], 100 + 60],
    ['as late if the answer is older than the change', [(streams) => noteNewAnswer(streams, 20)], 100 + 60],
    ['as late if the answer is another entrance’s', [(streams) => noteNewAnswer(streams, 0, 'a.example')], 100 + 60],
    ['no later if a cache explains the old answer', [strayAfter(20, ['us-east-1'])], 70 + 60],
    ['later if DNS led to the old region again', [strayAfter(70, ['us-east-1'])], 170 + 60],
    ['later if DNS led to neither region meanwhile', [strayAfter(20, 'unknown')], 120 + 60],
    ['after the TTL that DNS gave, if that is longer', [noteTtl(200)], 70 + 200],
    ['after the TTL of muster.yaml, if that is longer', [noteTtl(5)], 70 + 60],
    ['after the TTL that the changed record had', [changeRecord], 70 + 900],
    ['when a further entrance passes at last', [() => undefined, 4, withEntranceCheck(300, [])], 104 + 300],
    ['once both regions write', [writeInBoth], 70],
    ['with DNS if `verify` was slow after both regions wrote', [writeInBoth, 30], 100 + 60],
    [
      'with DNS if users failed after both regions wrote',
      [(streams) => observe(writeInBoth(streams), { home: 'lost' })],
      100 + 60,
    ],
  ])('the downtime ends %s', (_, story, most_s) => {
    expect(measureMove(...story)).toMatchObject({ bound: 'at-most', most_s });
  });

  test.each<[string, (move: Operation) => Operation]>([
    ['failed before the move', (move) => ({ ...move, facts: { ...move.facts, hasFailingEntrance: true } })],
    ['still fails at its end', withEntranceCheck(0, ['api.example.com'])],
  ])('the downtime has no upper bound if a further entrance %s', (_, change) => {
    expect(measureMove(writeInBoth, 4, change)).toMatchObject({ bound: 'at-least', most_s: null });
  });

  test('the wait for other resolvers does not count as Muster’s own work', () => {
    const { muster_s = 0, aws_s = 0 } = measureMove(() => undefined) ?? {};
    expect(muster_s - aws_s).toBe(4);
  });
});

test('checks that users are served before the first disruptive call, unless they are already down', () => {
  const served = (): OperationStreams => observe(approvePlannedMove().pass(10), {});
  expect(shouldCheckUsersBefore(served().operation(), 'promote-database')).toBe(true);
  // The fence of a switchover stops only workers.
  expect(shouldCheckUsersBefore(served().operation(), 'fence')).toBe(false);
  expect(shouldCheckUsersBefore(callWriter(served()).operation(), 'stop-writes')).toBe(false);
  const failing = observe(served().pass(60), { home: 'failing' });
  expect(shouldCheckUsersBefore(failing.operation(), 'promote-database')).toBe(false);
  expect(shouldCheckUsersBefore(requestedPromote().approve().operation(), 'promote-database')).toBe(false);
});

describe('the reported downtime range', () => {
  type Story = readonly (readonly [from_s: number, scene: PlacementScene])[];
  const lost: PlacementScene = { home: 'lost' };
  const moving: PlacementScene = { home: 'lost', writer: null };
  const early: PlacementScene = { ...moving, dns: [STANDBY], takesRemoteWrites: true };
  const arrived: PlacementScene = { home: 'lost', writer: STANDBY, dns: [STANDBY] };
  const awake = (scene: PlacementScene): PlacementScene => ({ ...scene, home: 'ok' });

  /** Home is lost at -100 s. The call is at 88 s, users arrive at 686 s, and the write is at 692 s. */
  function measureStory(story: Story, second: number, isWatched = (_: number) => true, hasHomeAnswered = false) {
    const whole: Story = [[-100, lost], ...story];
    const scenes = Array.from({ length: 16 }, (_, minute) => -240 + minute * 60 + second)
      .filter((seconds) => seconds < 686 && isWatched(seconds))
      .map((seconds) => ({ ...whole.findLast(([from_s]) => from_s <= seconds)?.[1], seconds }));
    const streams = callWriter(requestedPromote().pass(60).approve()).pass(600).done('switch-traffic', 'moved').pass(4);
    return measure(streams, scenes, hasHomeAnswered);
  }

  function expectRange({ least_s = 0, most_s }: Outage, truth_s: number, maxWidth_s: number): void {
    expect(least_s).toBeLessThanOrEqual(truth_s);
    expect(most_s).toBeGreaterThanOrEqual(truth_s);
    expect(most_s).toBeLessThanOrEqual(least_s + maxWidth_s);
  }

  test.each<[string, PlacementScene]>([
    ['the users', { dns: [STANDBY] }],
    ['the writer', { writer: null }],
  ])('home may have served between a failback that waited for %s and its loss', (_, failback) => {
    const scenes = [{ seconds: -270 }, { ...failback, seconds: -210 }, { ...lost, seconds: -100 }];
    const { least_s = 0, most_s } = measure(callWriter(requestedPromote().pass(60).approve()).pass(90), scenes);
    const unbroken = scenes.with(1, { ...lost, seconds: -210 });
    expect(measure(callWriter(requestedPromote().pass(60).approve()).pass(90), unbroken)).toMatchObject({
      least_s: least_s + 110,
      most_s,
    });
  });

  test.each<[string, Story, truth_s: number, maxWidth_s: number]>([
    ['home stays lost', [[88, moving]], 786, 126],
    ['users arrive long before the write', [[400, arrived]], 500 + 60, 120 + 60],
    ['a woken home is seen to serve', [[330, {}]], 430, 186],
    [
      'a woken home serves unseen until it is fenced',
      [
        [330, awake(moving)],
        [450, { ...moving, home: 'fenced' }],
      ],
      666,
      306,
    ],
    [
      'a woken home is fenced when it is next seen',
      [
        [330, awake(moving)],
        [350, { ...moving, home: 'fenced' }],
      ],
      766,
      246,
    ],
    [
      'a woken home serves unseen until it is lost again',
      [
        [330, awake(moving)],
        [450, moving],
      ],
      666,
      306,
    ],
    ['a woken home serves unseen until the end', [[330, awake(moving)]], 430, 482],
    [
      'the standby’s tasks write to a woken writer',
      [
        [88, early],
        [330, awake(early)],
      ],
      430,
      482,
    ],
    [
      'they do not reach it',
      [
        [88, early],
        [330, { ...awake(early), takesRemoteWrites: false }],
      ],
      786,
      482,
    ],
    [
      'users and the writer have left a home that wakes',
      [
        [200, { ...arrived, standby: 'failing' }],
        [330, { ...awake(arrived), standby: 'failing' }],
      ],
      786,
      126,
    ],
    [
      'home recovers just before it is stopped',
      [
        [1, { home: 'failing' }],
        [65, {}],
        [88, { ...moving, home: 'fenced' }],
      ],
      763,
      246,
    ],
  ])('the reported range contains the true downtime when %s', (_, story, truth_s, maxWidth_s) => {
    for (let second = 1; second < 60; second += 7) expectRange(measureStory(story, second), truth_s, maxWidth_s);
  });

  test('the reported range contains the true downtime when monitoring misses a recovery', () => {
    const outage = measureStory(
      [
        [200, { home: 'failing' }],
        [300, {}],
        [500, { home: 'failing' }],
      ],
      1,
      (at_s) => at_s < 290 || at_s > 510,
    );
    expectRange(outage, 586, 600);
    expect(outage.bound).toBe('at-least');
  });

  test('the downtime’s lower bound excludes a monitoring gap between two outages', () => {
    const getLeast_s = (scenes: readonly PlacementScene[]) =>
      measure(callWriter(requestedPromote().pass(60).approve()).pass(90), scenes).least_s;
    const [earlier, latest] = [
      { home: 'failing', seconds: -1_500 },
      { ...lost, seconds: -60 },
    ] as const;
    expect(getLeast_s([earlier, latest])).toBe(getLeast_s([latest]));
  });

  test('the downtime’s lower bound shrinks when home’s recovery is first seen at report time', () => {
    const [silent, woken] = [false, true].map((hasAnswered) => measureStory([], 1, () => false, hasAnswered));
    expect([silent?.least_s, woken?.least_s, woken?.most_s]).toEqual([682, 692 - 150, null]);
  });
});
