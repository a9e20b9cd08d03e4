import { afterEach, describe, expect, test, vi } from 'vitest';
import type { Act } from '../../../../core/aws/acts.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { formatUtc } from '../../../../core/engine/format/text.ts';
import { type DeleteStaleObservation, deleteStale } from '../../../../lambdas/steps/delete-stale/step.ts';
import { withoutDeletion } from '../../../../sandbox/world/modes.ts';
import {
  HOME,
  HOME_CLUSTER,
  listMembers,
  OPERATION_ID,
  observedDatabase,
  STANDBY_CLUSTER,
  timeAt,
} from '../../../core/fixture.ts';
import { clientError, type FakeAwsCall, listInputs, timeoutError } from '../../aws.ts';
import { listChanges, listDecidedActs, stepActing } from '../fixture.ts';
import {
  askDeletion,
  createFailbackContext,
  fakeStaleHome,
  listIdleMinutes,
  planFailback,
  retaken,
  retried,
  SNAPSHOT,
  SNAPSHOT_NAME,
  STALE,
  STALE_CLUSTER,
  snapshotted,
  type Timed,
} from '../stale-fixture.ts';

afterEach(() => vi.restoreAllMocks());

type Change = Partial<DeleteStaleObservation>;

const IDLE: DeleteStaleObservation = {
  homeCluster: STALE_CLUSTER,
  activeDatabase: known(observedDatabase({ members: listMembers('standby') })),
  snapshot: SNAPSHOT,
  kmsKeyState: 'Enabled',
  connectionSamples: listIdleMinutes(20),
};
const IN_USE: Change = { connectionSamples: [{ count: 2, age_s: 30 }, ...listIdleMinutes(20)] };
const USED_AFTER_SNAPSHOT: Change = { connectionSamples: [...listIdleMinutes(20), { count: 1, age_s: 1_800 }] };
const DELETION = { snapshot: SNAPSHOT_NAME };
const DESPITE_CLIENTS = { ...DELETION, despiteClients: true } as const;
const APPROVED = askDeletion(DELETION, 'approved');
const AGAIN = `${SNAPSHOT_NAME}-again`;
const DELETE_INSTANCE: Act = { kind: 'delete-instance', instance: 'shop-use1-1' };

const createContext = (events: readonly Timed[] = []) =>
  createFailbackContext('delete-stale', [snapshotted, ...events]);
const decide = (change: Change, events: readonly Timed[] = [], elapsed_s = 60) =>
  deleteStale.decide({ ...IDLE, ...change }, { ...createContext(events), elapsed_s });
const withHome = (change: Partial<typeof STALE_CLUSTER>): Change => ({ homeCluster: { ...STALE_CLUSTER, ...change } });

describe('the request to approve a deletion', () => {
  test('deleting an idle cluster requires a new approval that names its snapshot', () => {
    expect(decide({})).toEqual({
      do: 'ask',
      why: expect.stringMatching(`deletes shop-use1 in ${HOME} permanently.*stay in the snapshot ${SNAPSHOT_NAME}`),
      plan: planFailback({ stale: STALE, deletion: DELETION }),
      facts: { ...createContext().operation.facts, observedAt: timeAt(3_600) },
      isRenewal: true,
    });
  });

  test('asks operators to stop a connected application that has no configured services', () => {
    const context = createContext();
    const configuredApp = { ...context.configuredApp, services: [] };
    expect(deleteStale.decide({ ...IDLE, ...IN_USE }, { ...context, configuredApp, elapsed_s: 45 * 60 })).toMatchObject(
      { do: 'pause', why: expect.stringContaining('stop the application') },
    );
  });

  test('after Retry, asks to delete a cluster still in use and warns of lost writes', () => {
    const context = createContext([retried('delete-stale', 3_000)]);
    const configuredApp = { ...context.configuredApp, services: [] };
    expect(deleteStale.decide({ ...IDLE, ...IN_USE }, { ...context, configuredApp, elapsed_s: 45 * 60 })).toMatchObject(
      {
        do: 'ask',
        why: expect.stringContaining('are LOST'),
        plan: planFailback({ stale: STALE, deletion: DESPITE_CLIENTS }),
      },
    );
  });

  test('the deletion request names what Muster could not check', () => {
    expect(decide({})).toMatchObject({ why: expect.stringMatching(/Not checked: .*capacity.*key policy or SCP/) });
  });

  test('waits 45 minutes for clients to disconnect before requesting the deletion', () => {
    expect(decide(IN_USE, [], 45 * 60 - 1)).toMatchObject({ do: 'wait', why: expect.stringContaining('2 clients') });
    expect(decide(IN_USE, [], 45 * 60)).toMatchObject({
      why: expect.stringContaining(`Writes after ${formatUtc(timeAt(600))} are LOST`),
      plan: planFailback({ stale: STALE, deletion: DESPITE_CLIENTS }),
    });
  });

  const expired = askDeletion(DELETION, 'expired');
  test.each<[string, readonly Timed[], string]>([
    ['waits while the deletion request is open', askDeletion(DELETION), 'wait'],
    ['stops when the deletion was declined', askDeletion(DELETION, 'declined'), 'stop'],
    ['pauses when the deletion request has expired', expired, 'pause'],
    ['pauses when the request expires again after Retry', [retried('delete-stale', 750), ...expired], 'pause'],
    ['repeats an expired request after Retry', [...expired, retried('delete-stale', 1_000)], 'ask'],
    [
      'asks again when the approval names another snapshot',
      askDeletion({ snapshot: 'other', despiteClients: true }, 'approved'),
      'ask',
    ],
  ])('delete-stale %s', (_, events, next) => {
    expect(decide({}, events).do).toBe(next);
  });

  test.each<[string, Change]>([
    ['people have deleted the database', withHome({ status: 'deleting' })],
    ['the database was created again', withHome({ id: 'cluster-OTHER' })],
    ['the other database is no longer the writer', { activeDatabase: known(observedDatabase()) }],
    ['the snapshot is gone', { snapshot: undefined }],
  ])('the request is withdrawn if %s', (_, change) => {
    expect(decide(change, askDeletion(DELETION))).toMatchObject({ do: 'wait', closesRound: 2 });
  });

  test('a failed read does not withdraw the request', () => {
    expect(decide({ activeDatabase: unknown('silent') }, askDeletion(DELETION))).not.toHaveProperty('closesRound');
  });

  test('a request to lose the writes of clients gives way to a new snapshot once they have left', () => {
    expect(decide(IN_USE, askDeletion(DESPITE_CLIENTS))).not.toHaveProperty('closesRound');
    expect(decide(USED_AFTER_SNAPSHOT, askDeletion(DESPITE_CLIENTS))).toMatchObject({ closesRound: 2 });
    expect(listDecidedActs(decide(USED_AFTER_SNAPSHOT, askDeletion(DESPITE_CLIENTS, 'not-needed')))).toMatchObject([
      { kind: 'take-snapshot' },
    ]);
  });

  test('renews an outdated deletion approval with the same plan', async () => {
    expect(await deleteStale.replan?.(createContext(APPROVED))).toMatchObject({
      ok: true,
      value: { plan: planFailback({ stale: STALE, deletion: DELETION }), facts: { observedAt: timeAt(3_600) } },
    });
  });
});

describe('an approved deletion', () => {
  const leaving = { id: 'shop-use1-2', status: 'deleting' };

  test('deletes the instance in the home region and marks the call as destructive', async () => {
    const changes = listChanges(decide({}, APPROVED));
    expect(changes).toMatchObject([{ act: DELETE_INSTANCE, destroysResource: true }]);
    const calls = fakeStaleHome({ DeleteDBInstance: {} });
    for (const { action } of changes) await deleteStale.perform(action, createContext(APPROVED));
    expect(calls).toEqual([{ name: 'DeleteDBInstance', region: HOME, input: { DBInstanceIdentifier: 'shop-use1-1' } }]);
  });

  test('deletes a cluster with connected clients only when that was approved', () => {
    expect(decide(IN_USE, APPROVED).do).toBe('wait');
    expect(listDecidedActs(decide(IN_USE, askDeletion(DESPITE_CLIENTS, 'approved')))).toEqual([DELETE_INSTANCE]);
  });

  test('pauses an approved deletion when the snapshot is missing', () => {
    expect(decide({ ...IN_USE, snapshot: undefined }, askDeletion(DESPITE_CLIENTS, 'approved')).do).toBe('pause');
  });

  test.each([
    ['no instance', [], [{ kind: 'delete-cluster', cluster: 'shop-use1' }]],
    ['only an instance that is being deleted', [leaving], [{ kind: 'delete-cluster', cluster: 'shop-use1' }]],
    ['one instance left', [leaving, ...STALE_CLUSTER.instances], []],
  ])('requires connection metrics only while instances remain: a cluster with %s', (_, instances, acts) => {
    expect(listDecidedActs(decide({ ...withHome({ instances }), connectionSamples: [] }, APPROVED))).toEqual(acts);
  });

  test('waits for a cluster in `deleting` only if it is the planned cluster', () => {
    expect(decide(withHome({ status: 'deleting' }), APPROVED).do).toBe('wait');
    expect(decide(withHome({ status: 'deleting', id: 'cluster-NEW' }), APPROVED).do).toBe('pause');
  });
});

describe('repeated snapshots', () => {
  const requested = [...APPROVED, retaken(AGAIN, 3_000)];
  const withRetaken = (status: string): Change => ({
    snapshot: { ...SNAPSHOT, id: AGAIN, status, createdAt: timeAt(3_000) },
  });

  test('takes a second snapshot when a client connected after the first', async () => {
    const calls = fakeStaleHome();
    for (const { action } of listChanges(decide(USED_AFTER_SNAPSHOT)))
      await deleteStale.perform(action, createContext());
    expect(calls).toMatchObject([
      { region: HOME, input: { DBClusterSnapshotIdentifier: AGAIN, Tags: [{ Value: OPERATION_ID }] } },
    ]);
  });

  test('takes a second snapshot when a client connected and the first has no timestamp', () => {
    const decision = decide({ ...USED_AFTER_SNAPSHOT, snapshot: { ...SNAPSHOT, createdAt: undefined } }, APPROVED);
    expect(listDecidedActs(decision)).toMatchObject([{ snapshot: AGAIN }]);
  });

  test('requests a snapshot again under the same name while RDS does not list it', () => {
    const act = { kind: 'take-snapshot', snapshot: AGAIN, cluster: HOME_CLUSTER };
    expect(listDecidedActs(decide({ snapshot: undefined }, requested))).toEqual([act]);
    const twice = [...requested, retaken('third', 3_100), retaken('fourth', 3_200)];
    expect(listDecidedActs(decide(withRetaken('available'), twice))).toEqual([{ ...act, snapshot: 'fourth' }]);
  });

  test.each<[string, Change, readonly Timed[], string]>([
    ['waits for a busy cluster', { ...USED_AFTER_SNAPSHOT, ...withHome({ status: 'backing-up' }) }, [], 'wait'],
    ['is awaited', withRetaken('creating'), requested, 'wait'],
    ['needs its own approval', withRetaken('available'), requested, 'ask'],
    ['that failed pauses the step', withRetaken('failed'), requested, 'pause'],
    [
      'that failed after a Retry pauses it again',
      withRetaken('failed'),
      [retried('delete-stale', 750), ...requested],
      'pause',
    ],
    ['is not taken of a new cluster', { ...withHome({ id: 'cluster-NEW' }), snapshot: undefined }, requested, 'pause'],
  ])('a repeated snapshot %s', (_, change, events, next) => {
    expect(decide(change, events).do).toBe(next);
  });

  test('Retry replaces a failed snapshot with one under a new name', () => {
    const decision = decide(withRetaken('failed'), [...requested, retried('delete-stale', 3_100)]);
    expect(listDecidedActs(decision)).toMatchObject([{ kind: 'take-snapshot', snapshot: `${AGAIN}-2` }]);
  });
});

describe('delete-stale after the deletion', () => {
  test.each<[string, DeleteStaleObservation['activeDatabase'], object]>([
    ['ends', IDLE.activeDatabase, { do: 'done', outcome: 'done', detail: 'shop-use1 is deleted' }],
    ['waits for RDS', unknown('silent'), { do: 'wait', why: 'silent', isUnobserved: true }],
    [
      'waits for the writer',
      known(observedDatabase({ standbyCluster: unknown('silent') })),
      { do: 'wait', why: 'silent' },
    ],
    [
      'deletes the empty global cluster',
      known(observedDatabase({ members: [] })),
      { changes: [{ act: { kind: 'delete-global-cluster' } }] },
    ],
  ])('once the cluster is gone, delete-stale %s', (_, activeDatabase, decision) => {
    expect(decide({ homeCluster: undefined, activeDatabase }, APPROVED)).toMatchObject(decision);
  });
});

test('a cluster that the plan does not name is left alone', () => {
  const context = createFailbackContext('delete-stale', [], planFailback({ stale: null }));
  expect(deleteStale.decide(IDLE, context)).toMatchObject({ do: 'done', outcome: 'not-needed' });
});

describe('a deletion call that AWS refuses', () => {
  const take: Act = { kind: 'take-snapshot', snapshot: AGAIN, cluster: HOME_CLUSTER };
  const leave: Act = { kind: 'leave-global-cluster', globalCluster: 'shop', cluster: 'shop-use1' };
  const handle = (act: Act, code: string, events: readonly Timed[] = []) =>
    deleteStale.handleRefusal?.(
      { act, apply: async () => {} },
      { kind: 'refused', code, text: '' },
      createContext(events),
    )?.do;
  const calledAt = (...times_s: number[]) =>
    times_s.map((at_s) => stepActing('delete-stale', { kind: 'delete-instance', instance: `shop-use1-${at_s}` }, at_s));

  test.each<[string, Act, string | undefined]>([
    ['DBClusterSnapshotAlreadyExistsFault', take, 'retry'],
    ['SnapshotQuotaExceeded', take, undefined],
    ['DBSnapshotAlreadyExists', DELETE_INSTANCE, undefined],
    ['DBInstanceNotFound', DELETE_INSTANCE, 'retry'],
    ['InvalidDBInstanceState', DELETE_INSTANCE, 'retry'],
    ['InvalidGlobalClusterStateFault', leave, 'retry'],
    ['AccessDenied', leave, undefined],
  ])('retries a refused call only when the error is transient (%s)', (code, act, next) => {
    expect(handle(act, code)).toBe(next);
  });

  test.each<[string, readonly Timed[], string | undefined]>([
    ['within 20 minutes of the last call', calledAt(900, 1_000, 2_401), 'retry'],
    ['20 minutes after the last call', calledAt(2_400), undefined],
    ['soon after a Retry', [...calledAt(900), retried('delete-stale', 3_000)], 'retry'],
    ['soon after a call that followed a Retry', [retried('delete-stale', 900), ...calledAt(3_000)], 'retry'],
  ])('retries deleting from a busy cluster for 20 minutes: %s', (_, events, next) => {
    expect(handle(DELETE_INSTANCE, 'InvalidDBClusterStateFault', events)).toBe(next);
  });
});

describe('deleteStale.observe', () => {
  test.each<[string, readonly Timed[], string, number]>([
    ['two minutes before the first snapshot', [], SNAPSHOT_NAME, 480],
    ['two minutes before the newest', [retaken('a', 900), retaken('b', 950), retaken(AGAIN, 1_000)], AGAIN, 880],
    ['at least 20 minutes ago', [retaken(AGAIN, 3_500)], AGAIN, 2_400],
  ])('reads database connection metrics starting %s', async (_, events, id, since_s) => {
    const calls = fakeStaleHome();
    expect((await deleteStale.observe(createContext(events))).snapshot?.id).toBe(id);
    expect(listInputs(calls, 'GetMetricData')).toMatchObject([
      { StartTime: new Date(timeAt(since_s)), EndTime: new Date(timeAt(3_600)) },
    ]);
  });

  test('reads both clusters, the KMS key and any obstacle to recreating the cluster', async () => {
    fakeStaleHome();
    expect(await deleteStale.observe(createContext())).toMatchObject({
      homeCluster: STALE,
      activeDatabase: { value: { standbyCluster: { value: { arn: STANDBY_CLUSTER } } } },
      kmsKeyState: 'Disabled',
      rebuildBlocker: expect.stringContaining('aurora-postgresql 16.6'),
    });
  });

  test.each([
    [
      'home’s cluster is gone',
      clientError('DBClusterNotFoundFault'),
      { DBClusters: [{ DBClusterArn: STANDBY_CLUSTER }] },
    ],
    ['the writer is silent', { DBClusters: [{ DBClusterArn: HOME_CLUSTER }] }, timeoutError()],
  ])('returns a partial observation if %s and no snapshot is recorded', async (_, home, standby) => {
    fakeStaleHome({ DescribeDBClusters: (_: never, { region }: FakeAwsCall) => (region === HOME ? home : standby) });
    const observation = await deleteStale.observe(createFailbackContext('delete-stale'));
    expect(observation).toMatchObject({ snapshot: undefined, rebuildBlocker: undefined });
  });
});

test('deploying `mayDelete: false` pauses a pending or approved deletion', () => {
  for (const context of [createContext(), createContext(APPROVED)]) {
    const config = { ...context.config, applications: { shop: withoutDeletion(context.configuredApp) } };
    expect(deleteStale.decide(IDLE, { ...context, config })).toEqual({
      do: 'pause',
      why: expect.stringContaining('mayDelete'),
    });
  }
});

test('a stopped database pauses even an approved deletion, with the command that starts it', () => {
  expect(decide(withHome({ status: 'stopped' }), APPROVED)).toEqual({
    do: 'pause',
    why: 'shop-use1 is stopped: stop its clients, start it, then press Retry',
    options: { commands: [`aws rds start-db-cluster --region ${HOME} --db-cluster-identifier shop-use1`] },
  });
});
