import { describe, expect, test } from 'vitest';
import type { ClusterObserved, TrafficObserved } from '../../../../core/aws/topology.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { findDatabaseToDelete, findWriteRisk, isFailedStatus, toClusterArn } from '../../../../core/data/rebuild.ts';
import {
  findUnseenFinalSnapshot,
  getLatestVerifiedSnapshot,
} from '../../../../core/steps/delete-stale/kept-snapshot.ts';
import {
  type DeletionObservation,
  findDeletionBlocker,
  findReasonClusterNotIdle,
  formatSnapshotNotes,
  withDeletion,
} from '../../../../core/steps/delete-stale/stale.ts';
import { FORCED_PROMOTE } from '../../../lambdas/reconciler/operations.ts';
import { stepActing, stepDone } from '../../../lambdas/steps/fixture.ts';
import {
  askDeletion,
  createFailbackContext,
  KEPT,
  listIdleMinutes,
  planFailback,
  retaken,
  SNAPSHOT,
  SNAPSHOT_NAME,
  STALE,
  STALE_CLUSTER,
  snapshotted,
  type Timed,
} from '../../../lambdas/steps/stale-fixture.ts';
import {
  HOME,
  HOME_CLUSTER,
  listMembers,
  observedDatabase,
  observedService,
  STANDBY_CLUSTER,
  timeAt,
} from '../../fixture.ts';

const failbackWith = (events: readonly Timed[] = [], plan = planFailback()) =>
  createFailbackContext('delete-stale', events, plan).operation;

describe('idle cluster detection', () => {
  test('a cluster counts as idle only with data points for 13 of the last 15 minutes', () => {
    expect(findReasonClusterNotIdle(listIdleMinutes(13))).toBeUndefined();
    expect(findReasonClusterNotIdle(listIdleMinutes(12))).toContain('has 12 of the last 15 minutes');
    const old = listIdleMinutes(60).slice(17);
    expect(findReasonClusterNotIdle(old)).toContain('has 0 of the last 15 minutes');
  });

  test('a cluster counts as idle 17 minutes after its last client connection', () => {
    const findReason = (age_s: number) => findReasonClusterNotIdle([...listIdleMinutes(16), { count: 1, age_s }]);
    expect(findReason(17 * 60)).toMatch(/up to 1 client was connected .* the last 17 min ago/);
    expect(findReason(17 * 60 + 1)).toBeUndefined();
  });

  test('reports a busy cluster’s peak number of clients and when the last was seen', () => {
    const samples = [0, 1, 5, 2].map((count, index) => ({ count, age_s: 110 + 60 * index }));
    expect(findReasonClusterNotIdle(samples)).toMatch(/up to 5 clients were connected .* the last 3 min ago/);
  });
});

describe('checks before deleting a stale cluster', () => {
  const withWriter = (change: Partial<ClusterObserved>) => {
    const instances = [{ id: 'shop-usw2-1', status: 'available' }];
    const cluster = { arn: STANDBY_CLUSTER, status: 'available', engineVersion: '16.4', instances, ...change };
    return {
      activeDatabase: known(observedDatabase({ members: listMembers('standby'), standbyCluster: known(cluster) })),
    };
  };
  const SOUND = { homeCluster: STALE_CLUSTER, snapshot: SNAPSHOT, kmsKeyState: 'Enabled', ...withWriter({}) };
  type Change = Partial<DeletionObservation>;
  const findBlocker = (change: Change, plan = planFailback()) =>
    findDeletionBlocker({ ...SOUND, ...change }, failbackWith([], plan));

  test.each<[string, Change]>([
    ['beside the writer of the global cluster', {}],
    ['beside a detached writer', { activeDatabase: known(observedDatabase({ members: [] })) }],
    [
      'without encryption',
      {
        homeCluster: { ...STALE, encrypted: false },
        snapshot: { ...SNAPSHOT, encrypted: false },
        kmsKeyState: undefined,
      },
    ],
  ])('allows deleting a stale cluster %s', (_, change) => {
    expect(findBlocker(change)).toBeUndefined();
  });

  test.each<[string, Change, string]>([
    ['a new cluster', { homeCluster: { ...STALE_CLUSTER, id: 'cluster-NEW' } }, 'not the database of the plan'],
    ['another ARN', { homeCluster: { ...STALE_CLUSTER, arn: `${HOME_CLUSTER}-2` } }, 'not the database of the plan'],
    ['a silent RDS', { activeDatabase: unknown('silent') }, 'cannot be seen: silent'],
    [
      'an unseen writer',
      { activeDatabase: known(observedDatabase({ standbyCluster: unknown('silent') })) },
      'seen: silent',
    ],
    ['another writer', withWriter({ arn: 'other' }), `was ${STANDBY_CLUSTER} and is now other`],
    ['a standby that only follows', { activeDatabase: known(observedDatabase()) }, 'is not the writer'],
    ['a stopped writer', withWriter({ status: 'stopped' }), 'shop-usw2 is not well'],
    ['a writer without instances', withWriter({ instances: [] }), 'shop-usw2 is not well'],
    ['a writer whose instance has failed', withWriter({ instances: [{ id: 'a', status: 'failed' }] }), 'is not well'],
    ['a disabled key', { kmsKeyState: 'Disabled' }, 'is Disabled'],
    ['an unseen key', { kmsKeyState: undefined }, 'is unknown'],
  ])('refuses to delete a stale cluster with %s', (_, change, why) => {
    expect(findBlocker(change)).toContain(why);
  });

  test('refuses to delete a cluster that is the writer or is not named in the plan', () => {
    expect(findBlocker({}, planFailback({ stale: null }))).toContain('not the database of the plan');
    const nameless = { ...STALE_CLUSTER, id: '' };
    expect(findBlocker({ homeCluster: nameless }, planFailback({ stale: nameless }))).toContain(
      'not the database of the',
    );
    const writer = { ...STALE_CLUSTER, arn: STANDBY_CLUSTER };
    expect(findBlocker({ homeCluster: writer }, planFailback({ stale: writer }))).toContain('is the active database');
  });
});

test('only a plan with a deletion names a database to delete', () => {
  const deletion = { snapshot: SNAPSHOT_NAME };
  const plans = [FORCED_PROMOTE.plan, planFailback(), withDeletion(planFailback(), deletion)];
  expect(plans.map(findDatabaseToDelete)).toEqual([undefined, undefined, 'shop-use1']);
  expect(() => withDeletion(FORCED_PROMOTE.plan, deletion)).toThrow('deletes nothing');
});

describe('the snapshot of a deleted database', () => {
  const first = [snapshotted, ...askDeletion({ snapshot: SNAPSHOT_NAME }, 'approved')];
  const second = [...first, retaken('second', 1_000), ...askDeletion({ snapshot: 'second' }, 'approved', { round: 3 })];
  const third = [...second, retaken('third', 2_000)];

  test.each<[string, readonly Timed[], object | undefined]>([
    ['is none before the first is verified', [], undefined],
    ['is the first while another is not verified', [...first, retaken('second', 1_000)], KEPT],
    ['is not the one under way', third, { ...KEPT, snapshot: 'second', at: timeAt(1_000) }],
    [
      'is the one of the last question',
      [...third, ...askDeletion({ snapshot: 'third' }, undefined, { round: 4 })],
      { ...KEPT, snapshot: 'third', at: timeAt(2_000) },
    ],
  ])('the snapshot to keep %s', (_, events, snapshot) => {
    expect(getLatestVerifiedSnapshot(failbackWith(events))).toEqual(snapshot);
  });

  const deleting = [
    snapshotted,
    ...askDeletion({ snapshot: SNAPSHOT_NAME, finalSnapshot: 'final' }, 'approved'),
    stepActing('delete-stale', { kind: 'delete-cluster', cluster: 'shop-use1' }, 1_100),
  ];
  const seen = stepDone('delete-stale', 1_500, 'done', { snapshot: 'final', at: timeAt(1_100) });

  test.each<[string, readonly Timed[], object, string | undefined]>([
    ['during the deletion', deleting, KEPT, 'final'],
    ['after a deletion that left none', [...deleting, stepDone('delete-stale', 1_500, 'done')], KEPT, undefined],
    [
      'once it was seen',
      [...deleting, seen],
      { ...KEPT, snapshot: 'final', at: timeAt(1_100), replaces: SNAPSHOT_NAME },
      undefined,
    ],
  ])('the final snapshot counts only if it was seen: %s', (_, events, kept, unseen) => {
    expect(getLatestVerifiedSnapshot(failbackWith(events))).toEqual(kept);
    expect(findUnseenFinalSnapshot(failbackWith(events))).toBe(unseen);
  });

  test('the note on a snapshot gives its region, time range and restore command', () => {
    const [note] = formatSnapshotNotes(KEPT, planFailback());
    expect(note).toContain(`keep the snapshot ${SNAPSHOT_NAME} in ${HOME}`);
    expect(note).toContain(`from ${timeAt(-5)} until ${timeAt(600)}`);
    expect(note).toContain(`--region ${HOME} --snapshot-identifier ${SNAPSHOT_NAME} --engine aurora-postgresql`);
    const [vagueNote] = formatSnapshotNotes({ ...KEPT, at: null, since: null, shape: null }, planFailback());
    expect(vagueNote).toMatch(/since the standby took over until its deletion.*--engine ENGINE/);
    expect(formatSnapshotNotes({ ...KEPT, snapshot: null }, planFailback())).toEqual([]);
  });
});

test.each<[TrafficObserved['answer'] | undefined, number, string | undefined]>([
  ['home', 0, 'users are sent there'],
  ['mixed', 0, 'users are sent there'],
  ['standby', 1, 'services run there (web)'],
  [undefined, 1, 'services run there (web)'],
  ['standby', 0, undefined],
  [undefined, 0, undefined],
])(
  'with DNS answering %s and %i tasks at home, the risk of writes to home’s database is: %s',
  (answer, running, risk) => {
    const traffic = answer === undefined ? unknown('silent') : known({ answer, addresses: [] });
    const homeServices = [
      unknown('silent'),
      known(observedService({ running })),
      known(observedService({ name: 'jobs', running: 0 })),
    ];
    expect(findWriteRisk('home', traffic, homeServices)).toEqual(
      risk && { code: 'two-writers', why: `${risk}, so that both may be taking writes` },
    );
  },
);

test('the ARN of a cluster not yet created uses the other cluster’s account, and a lower-case name', () => {
  expect(toClusterArn(STANDBY_CLUSTER, HOME, 'Shop-USE1')).toBe(HOME_CLUSTER);
});

test('a transitional RDS status does not count as failed', () => {
  const failed = ['failed', 'inaccessible-encryption-credentials', 'incompatible-network', 'insufficient-capacity'];
  expect([...failed, 'creating', 'available', 'failing-over'].filter(isFailedStatus)).toEqual(failed);
});
