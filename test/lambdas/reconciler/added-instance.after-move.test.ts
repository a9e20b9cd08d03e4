import { afterEach, expect, test, vi } from 'vitest';
import type { PlannedInstance } from '../../../core/data/added-instance.ts';
import type { Note } from '../../../core/events/notes.ts';
import { addInstanceAfterMove } from '../../../lambdas/reconciler/added-instance.ts';
import { createGuard, type Guard } from '../../../lambdas/steps/guard.ts';
import { eventAt, OPERATION_ID, STANDBY } from '../../core/fixture.ts';
import { clientError, type FakeAwsAnswer, fakeAws, listInputs, timeoutError } from '../aws.ts';
import { stepDone } from '../steps/fixture.ts';
import { APPROVING_VOTES, approvedAt, FORCED_PROMOTE, noReturnAt, operationEnded, timeAt_ms } from './operations.ts';
import { setUpReconciler, type TimedEvent } from './set-up-reconciler.ts';

afterEach(() => vi.restoreAllMocks());

const instance = 'shop-usw2-muster';
const INSTANCE: PlannedInstance = { id: instance, cluster: 'shop-usw2', class: 'db.r6g.xlarge', when: 'after-move' };
const REQUESTED: Note = { kind: 'instance-requested', instance, class: INSTANCE.class };
const MOVING = [...approvedAt(60), noReturnAt(80)];
const MOVED = [...MOVING, stepDone('verify', 300), operationEnded('succeeded', 400)];

const withNotes = (...notes: Note[]): readonly TimedEvent[] => [
  ...MOVED,
  ...notes.map((note) =>
    eventAt({ type: 'step-noted', by: 'muster:reconciler', data: { step: 'promote-database', note } }, 450),
  ),
];

interface Setting {
  readonly events?: readonly TimedEvent[];
  readonly at_s?: number;
  readonly when?: PlannedInstance['when'];
  /** Of the added instance. Left out if there is none. */
  readonly status?: string;
  readonly writer?: string;
  readonly refusal?: Awaited<ReturnType<Guard['check']>>;
  readonly answers?: Readonly<Record<string, FakeAwsAnswer>>;
}

async function reconcile({
  events = MOVED,
  at_s = 500,
  when = 'after-move',
  status,
  writer,
  refusal,
  answers,
}: Setting) {
  const { database } = FORCED_PROMOTE.plan;
  if (database.method === 'none') throw new Error('shop has a database');
  const plan = { ...FORCED_PROMOTE.plan, database: { ...database, addInstance: { ...INSTANCE, when } } };
  const { world, watch, listNewEvents } = await setUpReconciler(events, 500, APPROVING_VOTES, {
    plan,
    facts: FORCED_PROMOTE.facts,
  });
  const DBClusterMembers = [{ DBInstanceIdentifier: writer, IsClusterWriter: true }];
  const calls = fakeAws({
    DescribeDBClusters: { DBClusters: [{ DBClusterArn: 'arn', Engine: 'aurora-postgresql', DBClusterMembers }] },
    DescribeDBInstances: { DBInstances: status ? [{ DBInstanceIdentifier: instance, DBInstanceStatus: status }] : [] },
    CreateDBInstance: {},
    ...answers,
  });
  const check = vi.fn(async () => refusal);
  await addInstanceAfterMove(watch, { ...world, now_ms: timeAt_ms(at_s) }, { ...createGuard(world, watch), check });
  const notes = listNewEvents().flatMap((event) => (event.type === 'step-noted' ? [event.data.note] : []));
  return { created: listInputs(calls, 'CreateDBInstance'), notes, check };
}

test('adds a database instance to an undersized standby after the move is verified', async () => {
  const { created, notes, check } = await reconcile({ at_s: 300 + 15 * 60 });
  expect(created).toMatchObject([
    { DBInstanceIdentifier: instance, DBInstanceClass: INSTANCE.class, Tags: [{ Value: OPERATION_ID }] },
  ]);
  expect(notes).toEqual([REQUESTED]);
  expect(check).toHaveBeenCalledWith({ kind: 'keep-capacity', region: STANDBY });
});

test.each<[string, Setting]>([
  ['without a move', { events: [operationEnded('declined', 50)] }],
  ['before the move is verified', { events: MOVING }],
  ['if the plan needed it before the move', { when: 'before-move' }],
  ['more than a day later', { at_s: 301 + 24 * 3_600 }],
  ['once it was ready', { events: withNotes(REQUESTED, { kind: 'instance-ready', instance, commands: [] }) }],
  ['once it was lost', { events: withNotes(REQUESTED, { kind: 'instance-lost', instance, status: 'deleting' }) }],
  ['while RDS is silent', { answers: { DescribeDBClusters: timeoutError() } }],
  ['while the guard refuses', { refusal: { code: 'failing', says: 'no' } }],
  ['while it starts', { events: withNotes(REQUESTED), status: 'creating' }],
  ['while an earlier one is being deleted', { status: 'deleting' }],
])('no database instance is added or reported %s', async (_, setting) => {
  expect(await reconcile(setting)).toMatchObject({ created: [], notes: [] });
});

const FAIL_OVER = expect.stringMatching(`failover-db-cluster --region ${STANDBY} .* ${instance}$`);

test.each<[string, Setting, Note]>([
  ['is available', { status: 'available' }, { kind: 'instance-ready', instance, commands: [FAIL_OVER] }],
  ['is the writer', { status: 'available', writer: instance }, { kind: 'instance-ready', instance, commands: [] }],
  ['failed', { status: 'failed' }, { kind: 'instance-lost', instance, status: 'failed' }],
])('the reconciler reports that the added database instance %s', async (_, setting, note) => {
  expect(await reconcile({ events: withNotes(REQUESTED), ...setting })).toMatchObject({ created: [], notes: [note] });
});

test.each([
  ['a lasting refusal at once', clientError('InstanceQuotaExceeded'), 60, ['InstanceQuotaExceeded']],
  ['no busy cluster at first', clientError('InvalidDBClusterStateFault'), 899, []],
  ['no timeout at first', timeoutError(), 899, []],
  ['no name conflict at first', clientError('DBInstanceAlreadyExists'), 899, []],
  ['a busy cluster after 15 minutes', clientError('InvalidDBClusterStateFault'), 900, ['InvalidDBClusterStateFault']],
  ['a name conflict after 15 minutes', clientError('DBInstanceAlreadyExists'), 900, ['DBInstanceAlreadyExists']],
])('when adding an instance fails, Muster reports %s', async (_, CreateDBInstance, waited_s, codes) => {
  const setting = { events: withNotes(REQUESTED), at_s: 300 + waited_s, answers: { CreateDBInstance } };
  expect((await reconcile(setting)).notes).toMatchObject(codes.map((code) => ({ kind: 'instance-refused', code })));
});

test('retries a refused CreateDBInstance without reporting a later timeout', async () => {
  const events = withNotes(REQUESTED, { kind: 'instance-refused', instance, code: 'InstanceQuotaExceeded', says: '' });
  const result = await reconcile({ events, at_s: 2_000, answers: { CreateDBInstance: timeoutError() } });
  expect(result).toMatchObject({ created: [{ DBInstanceIdentifier: instance }], notes: [] });
});
