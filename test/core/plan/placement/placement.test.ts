import { describe, expect, test } from 'vitest';
import {
  createNextPlacementRecord,
  isPlacementCurrent,
  type RecordedPlacement,
  shouldRecordPlacement,
} from '../../../../core/evidence/placement-history.ts';
import { CLOSED_CODE } from '../../../../core/plan/health/closed.ts';
import { isRegionLost } from '../../../../core/plan/placement/placement.ts';
import { formatWriteNote, summarizeUsers } from '../../../../core/plan/placement/users.ts';
import { toUserClaims } from '../../../../core/wording/claims.ts';
import { buildPlanAndFacts, timeAt } from '../../fixture.ts';
import { buildPlacement, HOME, type PlacementScene, STANDBY } from '../../placements.ts';

const MOVED = { dns: [STANDBY] };
const DETACHED = { writer: STANDBY, oldRegion: HOME, isEndpointUnverified: true } as const;

const DETACHING = { writer: null, detach: { from: HOME, isReachedByBoth: true } };

describe('summarizeUsers', () => {
  test.each<[string, PlacementScene, string, readonly string[]]>([
    ['DNS names a lost home, and the public name passes', { home: 'lost', users: 'ok' }, 'unknown', []],
    ['all is well', {}, 'all', [HOME]],
    ['home is lost', { home: 'lost' }, 'none', []],
    ['only the APIs of home are silent', { home: 'api-silent' }, 'unknown', []],
    ['the database is stopped behind a healthy page', { home: 'database-down' }, 'none', []],
    [
      'Route 53 has moved them, and the writer is lost',
      { ...MOVED, home: 'lost', takesRemoteWrites: true },
      'none',
      [],
    ],
    ['Route 53 has moved them to a read-only cluster', { ...MOVED, home: 'failing' }, 'none', []],
    ['they write across regions', { ...MOVED, home: 'failing', takesRemoteWrites: true }, 'all', [STANDBY]],
    ['Route 53 has moved them, without a database', { ...MOVED, home: 'lost', writer: 'none' }, 'all', [STANDBY]],
    ['they see a page that answers 200', { ...MOVED, standby: 'page', writer: STANDBY }, 'none', []],
    ['the standby was detached behind their back', { writer: STANDBY, oldRegion: HOME }, 'all', [HOME]],
    ['a detach has changed the endpoint of their tasks', { ...DETACHED, ...MOVED }, 'unknown', []],
    ['those tasks fail', { ...DETACHED, ...MOVED, standby: 'failing' }, 'none', []],
    ['the old endpoint still serves them at home', DETACHED, 'all', [HOME]],
    ['the writer moves', { writer: null }, 'none', []],
    ['a detach has not stopped the old writer', DETACHING, 'unknown', []],
    ['nor the standby’s tasks that write to it', { ...DETACHING, ...MOVED }, 'unknown', []],
    ['that writer is lost', { ...DETACHING, ...MOVED, home: 'lost' }, 'none', []],
    ['half of them have followed the writer', { dns: [HOME, STANDBY], writer: STANDBY }, 'some', [STANDBY]],
    ['a CDN reaches a home that Muster cannot', { home: 'silent', users: 'ok' }, 'all', [HOME]],
    ['no resolver answers', { dns: 'unknown' }, 'unknown', []],
    ['RDS does not name the writer', { writer: 'unknown' }, 'unknown', []],
    ['RDS does not name the writer, and home fails', { writer: 'unknown', home: 'failing' }, 'none', []],
    ['the addresses tell nothing', { dns: [] }, 'all', [HOME]],
    ['the name leads to something that fails', { dns: [], users: 'failing' }, 'none', []],
    ['something answers, and the writer is lost', { dns: [], users: 'ok', home: 'lost' }, 'none', []],
  ])('determines whether users can write when %s', (_, scene, canWrite, regions) => {
    expect(summarizeUsers(buildPlacement(scene))).toMatchObject({ canWrite, regions });
  });
});

test('a maintenance page that returns 200 does not count as serving users', () => {
  const both = buildPlacement({ dns: [], users: 'ok', home: 'lost', writer: 'none' });
  const answer = (signature: string) =>
    ({ at: both.at, known: true, value: { result: 'ok', detail: '', signature } }) as const;
  const standby = { services: {}, workers: {}, frontDoor: answer('application/json') };
  const canWrite = (signature: string) =>
    summarizeUsers({ ...both, users: answer(signature), regions: { ...both.regions, [STANDBY]: standby } }).canWrite;
  expect([canWrite('text/html AmazonS3'), canWrite('application/json')]).toEqual(['none', 'all']);
});

test('a region counts as lost only if its load balancer and all its APIs are unreachable', () => {
  const states = ['lost', 'silent', 'api-silent', 'failing', 'ok'] as const;
  expect(states.filter((home) => isRegionLost(buildPlacement({ home }), HOME))).toEqual(['lost']);
  expect(isRegionLost(buildPlacement({ dns: 'unknown' }), HOME)).toBe(false);
});

describe('the monitoring history', () => {
  const play = (...scenes: readonly PlacementScene[]): RecordedPlacement =>
    scenes.reduce<RecordedPlacement | undefined>(
      (last, one) => createNextPlacementRecord(last, buildPlacement(one)),
      undefined,
    ) ?? createNextPlacementRecord(undefined, buildPlacement());
  const lost = (seconds: number): PlacementScene => ({ home: 'lost', seconds });

  test('records when an outage began and when the region became unreachable', () => {
    const { outage, lostSince } = play({}, { home: 'failing', seconds: 60 }, lost(120), lost(180));
    expect([outage, lostSince]).toEqual([{ since: timeAt(60) }, { [HOME]: timeAt(120) }]);
  });
  test('resets a region’s unreachable-since time after a response or a monitoring gap', () => {
    expect(play(lost(0), { home: 'failing', seconds: 60 }, lost(120)).lostSince).toEqual({ [HOME]: timeAt(120) });
    expect(play({}, lost(60), lost(400))).toMatchObject({
      outage: { since: timeAt(400), isUnobservedBefore: true },
      lostSince: { [HOME]: timeAt(400) },
    });
  });
  test('marks an outage’s start as unobserved if monitoring paused just before it', () => {
    const getOutage = (observed_s: number) =>
      createNextPlacementRecord(play({}), buildPlacement(lost(600)), timeAt(observed_s)).outage;
    expect(getOutage(60)).toEqual({ since: timeAt(600), isUnobservedBefore: true });
    expect(getOutage(540)).toEqual({ since: timeAt(600) });
  });
  test('a DNS resolver failure neither begins nor ends an outage', () => {
    expect(play({}, { dns: 'unknown', seconds: 60 }).outage).toBeUndefined();
    expect(play({}, lost(60), { dns: 'unknown', seconds: 120 }).outage?.since).toBe(timeAt(60));
  });
  test('stores an observation on every change, every 15 minutes, and every minute during an outage', () => {
    const isRecorded = (last: PlacementScene, next: PlacementScene): boolean =>
      shouldRecordPlacement(play(last), buildPlacement(next));
    expect([isRecorded({}, { seconds: 840 }), isRecorded({}, { seconds: 900 })]).toEqual([false, true]);
    expect(isRecorded({}, { standby: 'api-silent', seconds: 60 })).toBe(true);
    expect([isRecorded(lost(0), lost(60)), isRecorded(lost(60), lost(0))]).toEqual([true, false]);
  });
  test('a stored observation stays current until the next one is overdue', () => {
    expect([1_000, 1_100].map((seconds) => isPlacementCurrent(play({}), timeAt(seconds)))).toEqual([true, false]);
  });
});

describe('the loss bound of a plan', () => {
  const plan = (homeLost: string | undefined, verdict: 'lost' | 'impaired' = 'lost') =>
    buildPlanAndFacts(verdict, { topology: { since: { homeLost } }, choice: 'failover' }).facts;
  const bound_s = ({ expectedLoss_s: loss }: ReturnType<typeof plan>): number => (loss.known ? loss.value : Number.NaN);

  test('a plan’s loss bound ends when monitoring first found home unreachable', () => {
    expect(bound_s(plan(undefined)) - bound_s(plan(timeAt(-5)))).toBeCloseTo(5);
    expect(plan(timeAt(-5)).lostSince).toBe(timeAt(-5));
  });
  test('a plan ignores the recorded outage start if home responds or a write replicated after it', () => {
    expect(plan(timeAt(-5), 'impaired').lostSince).toBeUndefined();
    expect(plan(timeAt(-3_600)).lostSince).toBeUndefined();
    expect(bound_s(plan(timeAt(-3_600)))).toBe(bound_s(plan(undefined)));
  });
});

test('does not infer from healthy targets that users are served while every request fails', () => {
  const open = buildPlacement({ dns: [HOME, STANDBY], home: 'failing', users: 'failing', writer: 'none' });
  const frontDoor = { at: open.at, known: true, value: { result: 'ok', detail: '', closed: 'targets' } } as const;
  const regions = { ...open.regions, [STANDBY]: { services: {}, workers: {}, frontDoor } };
  const users = summarizeUsers({ ...open, regions });
  expect(formatWriteNote(users)).toContain('It may be all users');
  expect(toUserClaims(users)).toEqual({});
  expect(toUserClaims(summarizeUsers(open)).users).toMatchObject({ canWrite: 'some', regions: [STANDBY] });
});

test.each<[string, PlacementScene, boolean, string]>([
  ['the writer is at home', {}, false, 'all'],
  ['home still passes without the writer', { writer: STANDBY }, false, 'unknown'],
  ['home may use its old database', { writer: STANDBY, oldRegion: HOME, takesRemoteWrites: true }, false, 'unknown'],
  ['home reaches the moved writer', { writer: STANDBY, takesRemoteWrites: true }, false, 'all'],
  ['only the standby can have answered', { writer: STANDBY, home: 'lost' }, false, 'all'],
  ['home is lost, and the proxy turns Muster away', { writer: STANDBY, home: 'lost' }, true, 'unknown'],
])('users behind a proxy: %s', (_, scene, isNameClosed, canWrite) => {
  const placement = { ...buildPlacement({ ...scene, dns: [], users: 'ok' }), unlocatedUsers: { home: HOME } };
  const closed = { known: false, why: 'HTTP 403', code: CLOSED_CODE, at: placement.at } as const;
  expect(summarizeUsers({ ...placement, ...(isNameClosed && { users: closed }) }).canWrite).toBe(canWrite);
});
