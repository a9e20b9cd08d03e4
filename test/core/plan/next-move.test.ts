import { expect, test } from 'vitest';
import type { RecordSetSummary } from '../../../core/aws/record-sets.ts';
import { known, unknown } from '../../../core/base/observed.ts';
import { createNextPlacementRecord } from '../../../core/engine/placement-history.ts';
import { EMPTY_READINESS } from '../../../core/engine/readiness.ts';
import { formatFailbackList, listFailbackEntries } from '../../../core/features/groups/failback-list.ts';
import { buildOverview } from '../../../core/features/home-tab/overview.ts';
import { listHomeRows } from '../../../core/features/home-tab/rows.ts';
import { renderNextButtons } from '../../../core/features/status/buttons.ts';
import { formatShortStatus } from '../../../core/features/status/status-short-message.ts';
import { collectWatchEvidence } from '../../../core/features/watch/availability.ts';
import { findMoveObstacle } from '../../../core/features/watch/move-obstacle.ts';
import { findRecordObstacles } from '../../../core/features/watch/record-obstacles.ts';
import { formatOutagePagerText, renderWatchMessage } from '../../../core/features/watch/watch-message.ts';
import { planPromote } from '../../../core/plan/assess-plan.ts';
import { planFailback } from '../../../core/plan/failback.ts';
import { toPlacement } from '../../../core/plan/to-placement.ts';
import { isOutage, summarizeUsers } from '../../../core/plan/users.ts';
import { NO_FINDINGS, type WatchedTopology } from '../../../core/plan/watch-findings.ts';
import { findLastWriter } from '../../../core/steps/promote-database/last-writer.ts';
import { HOME, later, STANDBY, shop } from '../fixture.ts';
import { config as base, over, type Scene, topologyOf } from '../messages-world.ts';
import { statusOf } from '../status-world.ts';

const app = { ...shop(base), verify: { ...shop(base).verify, needsWriter: false } };
const config = { ...base, applications: { shop: app } };
const at = later(3_600);
const SELF_TEST = { state: 'passed', at, passedAt: null, why: null, commandAt: null } as const;
const STRAY_SET = { name: 'shop.example.com', type: 'A', target: '192.0.2.1' };
const SETS_BY_FINDING = {
  'not-movable': ['a', 'b'].map((setIdentifier) => ({ ...STRAY_SET, setIdentifier, routing: 'multivalue answer' })),
  'dead-address': [
    { ...STRAY_SET, setIdentifier: 'a', routing: 'failover PRIMARY' },
    { ...STRAY_SET, setIdentifier: 'b', routing: 'failover SECONDARY', target: app.traffic.standby.target },
  ],
} satisfies Record<string, readonly RecordSetSummary[]>;

interface State extends Scene {
  readonly isPromoted?: boolean;
  readonly doUsersFail?: boolean;
  readonly doesStandbyFail?: boolean;
  readonly isStandbyDatabaseDown?: boolean;
  readonly finding?: keyof typeof SETS_BY_FINDING;
}

const toAnswer = (isFailing = false) => ({
  ...known({ result: isFailing ? 'failing' : 'ok', detail: '', checks: { ok: isFailing ? 0 : 10, of: 10 } } as const),
  at,
});

function observe(state: State): WatchedTopology {
  const seen = topologyOf(state);
  if (!seen.database?.known || !seen.database.value.standbyCluster.known) throw new Error('no database');
  const [database, cluster] = [seen.database.value, seen.database.value.standbyCluster.value];
  const homeCluster = { ...cluster, memberOf: 'shop-global', arn: database.members[0]?.clusterArn ?? '' };
  const status = state.isStandbyDatabaseDown ? 'stopped' : 'available';
  return {
    ...seen,
    at,
    findings: NO_FINDINGS,
    database: known({ ...database, standbyCluster: known({ ...cluster, memberOf: 'shop-global', status }) }),
    homeDatabase: known({ ...database, standbyCluster: known(homeCluster) }),
    frontDoors: { users: toAnswer(state.doUsersFail), standby: { frontDoor: toAnswer(state.doesStandbyFail) } },
    ...(state.isPromoted && { intendedRegion: STANDBY, lastWriter: findLastWriter([over().operation()]) }),
    ...(state.verdict === 'lost' && { homeServices: app.services.map(() => unknown('no answer', 'silent')) }),
  };
}

/** Returns what each view shows. Only the planners read the DNS records. */
function show(state: State) {
  const topology = observe(state);
  const placement = toPlacement(topology, app);
  const operations = state.isPromoted ? [over().operation()] : [];
  const findings = (state.finding ? [state.finding] : []).map(
    (id) => ({ checks: ['record-sets'], verdict: 'fail', id, what: id, fix: 'repair it', since: at }) as const,
  );
  const records = {
    drillEvents: [],
    operations,
    readiness: { ...EMPTY_READINESS, findings },
    readinessCheckedAt: at,
    findings: NO_FINDINGS,
    watched: createNextPlacementRecord(undefined, placement),
  };
  const status = statusOf({ topology, recent: operations, records, now: at }, config);
  const overview = buildOverview(
    'shop',
    app,
    config,
    { operations, messageUrl: undefined, lockEvents: [], records },
    at,
  );
  const users = summarizeUsers(placement);
  const change = {
    service: isOutage(users) ? 'not-served' : 'at-risk',
    was: 'served',
    since: at,
    looked: '',
    users,
    ...collectWatchEvidence(placement, app, state.isPromoted ? STANDBY : HOME),
    ...findMoveObstacle(app, placement, topology),
    ...findRecordObstacles(app, findings, placement),
  } as const;
  const toDo = /move it home.*/.exec(formatShortStatus(status, config, SELF_TEST));
  const entries = listFailbackEntries([{ application: 'shop', wave: 1 }], [overview]);
  const reworded = { ...change, fails: change.fails.map(() => 'x'), works: change.works.map(() => 'x') };
  return {
    status: JSON.stringify([renderNextButtons(status), toDo]),
    homeTab: JSON.stringify(listHomeRows([overview], config, at)[0]?.button),
    alert: JSON.stringify(renderWatchMessage(config, 'shop', app, change)),
    page: formatOutagePagerText('shop', change, app),
    pageWithRewordedProbes: formatOutagePagerText('shop', reworded, app),
    ...(state.writer === 'standby' && { groupList: formatFailbackList('all', entries) }),
  };
}

const listOffers = (text: string): string =>
  ['promote', 'failback'].filter((move) => new RegExp(`(open-|/dr )${move}`).test(text)).join() || 'no move';

const LOST: State = { verdict: 'lost', doUsersFail: true };
const FAILING: State = { parts: { frontDoor: 'impaired' }, doUsersFail: true };
const AWAY: State = { verdict: 'healthy', writer: 'standby', traffic: 'standby', isPromoted: true };
const FAILING_AWAY: State = { ...AWAY, doUsersFail: true, doesStandbyFail: true };

test.each<[string, string, State, refusal?: string]>([
  ['home is lost', 'promote', LOST],
  ['the application fails at home', 'promote', FAILING],
  ['both regions fail', 'no move', { ...FAILING, doesStandbyFail: true }],
  ['the records cannot be moved', 'no move', { ...FAILING, finding: 'not-movable' }, 'record-not-movable'],
  ['such records are lost with home', 'promote', { ...LOST, finding: 'not-movable' }],
  ['the standby’s database is down', 'no move', { ...LOST, isStandbyDatabaseDown: true }, 'database-not-ready'],
  ['people have moved it by hand', 'promote', { ...AWAY, isPromoted: false }],
  ['home is back', 'failback', AWAY],
  ['home is still lost', 'no move', { ...AWAY, verdict: 'lost' }, 'home-unreachable'],
  ['home’s address is dead', 'no move', { ...AWAY, finding: 'dead-address' }, 'no-record-to-home'],
  ['that address is the only way out', 'failback', { ...FAILING_AWAY, finding: 'dead-address' }],
  ['a tool has set the record back', 'promote', { ...AWAY, traffic: 'home', doUsersFail: true }],
  ['the standby fails', 'failback', FAILING_AWAY],
  ['Route 53 leaves the failing standby', 'failback', { ...FAILING_AWAY, traffic: 'home' }],
  ['the new writer is down', 'no move', { ...FAILING_AWAY, isStandbyDatabaseDown: true }, 'switchover-needs-writer'],
])('if %s, all views offer: %s', (_, move, state, refusal = undefined) => {
  for (const [view, text] of Object.entries(show(state))) expect.soft(listOffers(text), view).toBe(move);
  const topology = { ...(state.finding && { recordSets: known(SETS_BY_FINDING[state.finding]) }), ...observe(state) };
  // Only a strategy that leaves the records alone can have a dead address.
  const planned = state.finding === 'dead-address' ? { ...app, traffic: shop().traffic } : app;
  const plan = (state.isPromoted && move !== 'promote' ? planFailback : planPromote)('shop', planned, topology);
  expect(plan.ok ? undefined : plan.failure.code).toBe(refusal);
});

test('a view that offers no move names the obstacle', () => {
  expect(show({ ...AWAY, finding: 'dead-address' }).groupList).toContain('Before you move home, repair it.');
  expect(show({ ...FAILING, finding: 'not-movable' }).alert).toContain('DNS records that Muster cannot move');
});

test('a group’s list keeps the failback of an application whose records are unread', () => {
  const entries = listFailbackEntries([{ application: 'shop', wave: 1 }], [{ application: 'shop', why: 'no answer' }]);
  expect(listOffers(formatFailbackList('all', entries))).toBe('failback');
});
