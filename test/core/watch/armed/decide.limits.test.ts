import { expect, test } from 'vitest';
import { known, unknown } from '../../../../core/base/observed.ts';
import type { RecordedPlacement } from '../../../../core/evidence/placement-history.ts';
import {
  canRunUnattended,
  findArmedVote,
  getVetoWindowEnd,
  MUSTER_IDENTITY,
} from '../../../../core/operation/armed.ts';
import type { Plan, PlanFacts } from '../../../../core/plan/plan.ts';
import {
  type ArmedFacts,
  createArmedHold,
  decideArmedPromote,
  HOLD_REASONS,
  isTransientHold,
  withLastingHoldText,
} from '../../../../core/watch/armed/decide.ts';
import { ANNOUNCED, APP, PLANNED, silentCheck } from '../../../lambdas/watch/armed/fixture.ts';
import { castVote, foldEvents, HOME, timeAt } from '../../fixture.ts';

const checksAgo = (...ago_s: readonly number[]) => ago_s.map((seconds) => silentCheck(-seconds));
const ROW = checksAgo(40, 30, 20, 10, 0);
const FACTS: ArmedFacts = {
  app: APP,
  now: timeAt(0),
  placements: ROW,
  operations: [],
  locks: [],
  readiness: { passed: ['ttl'], findings: [], told: [] },
  readinessCheckedAt: timeAt(-7_199),
};
function decide(change: Partial<ArmedFacts>, planFacts: object = {}): string {
  const decision = decideArmedPromote(
    { ...FACTS, ...change },
    { ...PLANNED, facts: { ...PLANNED.facts, ...planFacts } as PlanFacts },
  );
  return decision.does === 'hold' ? decision.why : decision.does;
}

/** A check in which the load balancer was not asked. */
function withoutFrontDoor(hasResolver: boolean): RecordedPlacement {
  const { placement, ...rest } = silentCheck(-20);
  const unseen = { ...unknown(''), at: placement.at };
  const regions = { [HOME]: { services: {}, workers: {}, ...placement.regions[HOME], frontDoor: unseen } };
  return { ...rest, placement: { ...placement, regions, dns: hasResolver ? placement.dns : unseen } };
}

test.each<[string, string, readonly RecordedPlacement[]]>([
  ['move', 'span three intervals of the watch', checksAgo(31.5, 20, 10, 5, 0)],
  ['home-answers', 'span less', checksAgo(31, 20, 10, 5, 0)],
  ['home-answers', 'are four, however far apart', checksAgo(90, 60, 30, 0)],
  ['move', 'have a gap of 120 s', checksAgo(150, 140, 20, 10, 0)],
  ['home-answers', 'have a gap of 121 s', checksAgo(151, 141, 20, 10, 0)],
  ['home-answers', 'ended 121 s ago', checksAgo(161, 151, 141, 131, 121)],
  ['move', 'follow an older one after a gap', [silentCheck(-900), ...ROW]],
  ['move', 'have one in which only the APIs could be asked', ROW.with(2, withoutFrontDoor(true))],
  ['home-answers', 'have one in which no resolver answered either', ROW.with(2, withoutFrontDoor(false))],
])('automatic failover decides `%s` when the unanswered checks of the home region %s', (expected, _, placements) => {
  expect(decide({ placements })).toBe(expected);
});

test.each([
  ['move', 'warn', -500],
  ['move', 'unknown', -100],
  ['not-ready', 'unknown', -101],
] as const)(
  'automatic failover decides `%s` for a `%s` finding from second %i, with home lost at second -100',
  (expected, verdict, since_s) => {
    const findings = [{ checks: [], verdict, id: 'x', what: '', fix: '', since: timeAt(since_s) }];
    const placements = ROW.map((check) => (check === ROW.at(-1) ? check : { ...check, lostSince: {} }));
    expect(decide({ placements, readiness: { ...FACTS.readiness, findings } })).toBe(expected);
  },
);

test('automatic failover respects the application’s data loss limit and a plan’s advice to stay', () => {
  const app = { ...APP, armed: { veto_s: 900, maxLoss_s: 10 } };
  expect([10, 11].map((loss_s) => decide({ app }, { expectedLoss_s: known(loss_s) }))).toEqual([
    'move',
    'loss-too-high',
  ]);
  expect(decide({}, { stay: 'users are served' })).toBe('needs-people');
});

test('automatic failover does not move to a database that has failed since the last readiness check', () => {
  const checks = known({ ok: 10, of: 10 });
  const objections = [{ code: 'target-database-fails', says: 'It is failed' }] as const;
  expect(decide({}, { assessment: { users: checks, target: checks, objections } })).toBe('not-ready');
});

test('automatic failover treats only `home-answers`, `checkers-disagree` and `busy` as temporary reasons to wait', () => {
  expect(HOLD_REASONS.filter((why) => isTransientHold(createArmedHold(why, '')))).toEqual([
    'home-answers',
    'checkers-disagree',
    'busy',
  ]);
  expect(isTransientHold({ does: 'move' })).toBe(false);
});

test('automatic failover keeps its reason for waiting while the home region answers', () => {
  const hold = createArmedHold('home-answers', 'it answers');
  const placements = ROW.with(-1, { ...silentCheck(0), lostSince: {} });
  expect(withLastingHoldText(hold, { ...FACTS, placements, readinessCheckedAt: undefined })).toEqual(hold);
});

test.each<[string, object, boolean]>([
  ['a forced promote', {}, true],
  ['a planned one', { forced: false }, false],
  ['a failback', { kind: 'failback' }, false],
  ['one that leaves a part out', { without: ['database'] }, false],
])('only a forced promote of the whole application runs unattended: %s', (_, change, expected) => {
  expect(canRunUnattended({ ...PLANNED.plan, ...change } as Plan)).toBe(expected);
});

test('the veto window applies only to round one, and an `approve` vote is not an automatic vote', () => {
  const operation = foldEvents(ANNOUNCED, [castVote(MUSTER_IDENTITY, 'approve', 70, PLANNED.plan)]);
  const [round] = operation.rounds;
  if (round === undefined) throw new Error('Muster has asked');
  expect([1, 2].map((nth) => getVetoWindowEnd(operation, { ...round, round: nth }))).toEqual([timeAt(70), undefined]);
  expect(findArmedVote(operation, round)).toBeUndefined();
});
