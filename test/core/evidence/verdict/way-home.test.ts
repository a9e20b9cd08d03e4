import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { known } from '../../../../core/base/observed.ts';
import { joinVerdict } from '../../../../core/events/verdict.ts';
import { type RecordedPlacement, shouldRecordPlacement } from '../../../../core/evidence/placement-history.ts';
import { evaluateWayHome, isFirstHomeMiss } from '../../../../core/evidence/verdict/way-home.ts';
import type { Placement } from '../../../../core/plan/placement/placement.ts';
import { timeAt } from '../../fixture.ts';
import { endedPromote, TEAM_CONFIG } from '../../messages-world.ts';
import { buildPlacement, HOME, type PlacementScene, STANDBY, withRegion } from '../../placements.ts';

const app = TEAM_CONFIG.applications['shop'] as ApplicationConfig;
const away = (scene: PlacementScene = {}) => buildPlacement({ writer: STANDBY, dns: [STANDBY], ...scene });
const withTasks = (placement: Placement, desired: number) =>
  withRegion(placement, HOME, { services: { web: { ...known({ desired, running: 0 }), at: placement.at } } });
const record = (placement: Placement, passedWhilePassive = [STANDBY]): RecordedPlacement => ({
  placement,
  lostSince: {},
  passedWhilePassive,
});
const judge = (watched: RecordedPlacement, placement = watched.placement) =>
  joinVerdict(evaluateWayHome(app, [], placement, watched));
const failing = away({ home: 'failing' });
const stopped = withTasks(away({ home: 'fenced' }), 0);

test.each([
  ['is sound', record(away()), 'ready'],
  ['is stopped', record(stopped), 'ready'],
  ['has no tasks, and should have none', record(withTasks(failing, 0)), 'ready'],
  ['has no tasks, and should have some', record(withTasks(failing, 2)), 'unknown'],
  ['fails, and has never passed without the writer', record(failing), 'not-ready'],
  ['fails, and no region has passed without the writer', record(failing, []), 'unknown'],
  ['is lost', record(away({ home: 'lost' })), 'not-ready'],
  ['is stale', record(away({ hasNoFollower: true })), 'not-ready'],
])('a home that %s', (_, watched, answer) => {
  expect(judge(watched).answer).toBe(answer);
});

test.each([
  ['sound', away(), failing],
  ['stopped', stopped, away({ home: 'silent' })],
])('only the second missed probe counts against a home that was %s', (_, before, missed) => {
  const first = { ...record(missed), isFirstHomeMiss: true as const };
  expect(isFirstHomeMiss(app, record(before), record(missed))).toBe(true);
  expect(judge(first).answer).toBe('ready');
  expect(judge(record(before), missed).answer, 'a view’s own probe').toBe('ready');

  expect(shouldRecordPlacement(first, { ...missed, at: timeAt(60) })).toBe(true);
  expect(isFirstHomeMiss(app, first, record(missed))).toBe(false);
  expect(isFirstHomeMiss(app, record(missed), record(missed))).toBe(false);
  expect(judge(record(missed)).answer).toBe('not-ready');
});

test('only a database that can rejoin by itself is said to', () => {
  const watched = record(away({ hasNoFollower: true }));
  const move = endedPromote().operation();
  const findFix = (database: object) => {
    const plan = { ...move.plan, database: { ...move.plan.database, ...database } };
    return joinVerdict(evaluateWayHome(app, [{ ...move, plan }], watched.placement, watched)).reasons[0]?.fix;
  };
  expect(findFix({ method: 'failover' })).toMatch(/^unless it rejoins by itself/);
  for (const database of [{ method: 'detach' }, { kind: 'rds-replica', method: 'detach' }])
    expect(findFix(database)).toBe('let /dr reprotect rebuild it as a replica');
});

test('if users cannot be located, the verdict names only the writer’s region', () => {
  const located = away({ hasNoFollower: true });
  const unlocated = { ...located, unlocatedUsers: { home: HOME } };
  expect([located, unlocated].map((placement) => judge(record(placement)).reasons[0]?.what)).toEqual([
    `it runs in ${STANDBY}, and the database in ${HOME} does not follow`,
    `its writer is in ${STANDBY}, and the database in ${HOME} does not follow`,
  ]);
});

test('without the watch, a missing standby counts until its database has rejoined', () => {
  const promote = endedPromote({}, { noStandbySince: timeAt(0) }).operation();
  const fenceLifted = { cause: 'rejoined' } as NonNullable<typeof promote.home.fenceLifted>;
  const rejoined = { ...promote, home: { ...promote.home, fenceLifted } };
  expect(joinVerdict(evaluateWayHome(app, [promote], undefined, undefined)).answer).toBe('not-ready');
  expect(joinVerdict(evaluateWayHome(app, [rejoined], undefined, undefined))).toMatchObject({
    answer: 'ready',
    notChecked: [`the application in ${HOME}`],
  });
});
