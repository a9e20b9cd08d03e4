import { afterEach, expect, test, vi } from 'vitest';
import type { Operation } from '../../../core/operation/operation.ts';
import { cleanUpDrills } from '../../../lambdas/reconciler/clean-drills.ts';
import { notAdjusted, parseResource } from '../../core/acts.ts';
import { eventAt, getShop } from '../../core/fixture.ts';
import { AT_HOME } from '../../core/placed.ts';
import { answerInTurn, type FakeAwsAnswer, fakeAws, listInputs } from '../aws.ts';
import { stepActing } from '../steps/fixture.ts';
import { stubPlacement } from '../stub-placement.ts';
import {
  APPROVING_VOTES,
  approvedAt,
  buildOperation,
  IDLE,
  noReturnAt,
  operationEnded,
  prewarmed,
  promoted,
  scaledForTest,
  undone,
} from './operations.ts';
import { setUpReconciler } from './set-up-reconciler.ts';

afterEach(() => vi.restoreAllMocks());

const DRILL = 'drill-shop-20261120-2314-7f3a';
/** A rehearsal that ended at second 100 and left three tasks in the standby. */
function drill(more: Parameters<typeof buildOperation>[0] = []): Operation {
  const operation = buildOperation([scaledForTest(60), operationEnded('failed', 100), ...more]);
  const plan = { ...operation.plan, kind: 'drill' as const, from: 'us-west-2', to: 'us-west-2', forced: false };
  return { ...operation, id: DRILL, plan };
}

/** The counts that ECS was asked for, and what the ledger was told, when the reconciler finds these operations. */
async function cleaned(
  newestFirst: readonly Operation[],
  seconds = 600,
  answers: Readonly<Record<string, FakeAwsAnswer>> = {},
) {
  const { run, ledger } = await setUpReconciler([], seconds, []);
  const operation = newestFirst[0]?.id ?? '';
  ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation, by: 'ana' } });
  stubPlacement(AT_HOME);
  const calls = fakeAws({ RegisterScalableTarget: {}, UpdateService: {}, ...answers });
  await run(cleanUpDrills, { operations: newestFirst });
  const told = (ledger.streams.get(ledger.op(DRILL)) ?? []).map(({ event }) => event.data);
  return { counts: listInputs(calls, 'UpdateService').map(({ desiredCount }) => desiredCount), calls, told };
}

test('scales in a drill’s leftover tasks one minute after the drill ends', async () => {
  expect((await cleaned([drill()], 159)).calls).toEqual([]);
  const { counts, told } = await cleaned([drill()], 160);
  expect(counts).toEqual([1]);
  expect(told).toMatchObject([{ done: [{ resource: parseResource('ecs web'), value: IDLE }], left: [] }]);
});

test.each<[string, Operation]>([
  ['a promote succeeded', promoted('fenced')],
  ['a promote found all of it moved and succeeded', buildOperation([operationEnded('succeeded', 400)])],
  [
    'a promote passed its point of no return and failed',
    buildOperation([...approvedAt(60), noReturnAt(80), operationEnded('failed', 400)], APPROVING_VOTES),
  ],
  ['users were led there, and no database moved', ledToStandby()],
])('drill clean-up keeps the standby’s tasks when %s', async (_, newer) => {
  expect((await cleaned([newer, drill()])).calls).toEqual([]);
  // A later request that came to nothing changes nothing of that.
  expect((await cleaned([buildOperation([operationEnded('declined', 500)]), newer, drill()])).calls).toEqual([]);
});

test.each<[string, Operation]>([
  ['runs', buildOperation([prewarmed(200)])],
  [
    'has not restored its own capacity',
    buildOperation([prewarmed(200), operationEnded('declined', 300), undone([notAdjusted('ecs web')], 301)]),
  ],
])('drill clean-up keeps the standby’s tasks when a newer operation %s', async (_, newer) => {
  const { calls, told } = await cleaned([newer, drill()]);
  expect(calls).toEqual([]);
  expect(told).toMatchObject([
    { done: [], left: [{ resource: parseResource('ecs web'), why: { code: 'in-use', operation: newer.id } }] },
  ]);
});

test('drill clean-up ignores everything except finished drills with leftover changes', async () => {
  const { ended: _, ...running } = drill();
  expect((await cleaned([{ ...running, ended: undefined }])).calls).toEqual([]);
  expect((await cleaned([drill([undone([], 110)])])).calls).toEqual([]);
  expect((await cleaned([buildOperation([prewarmed(10), operationEnded('declined', 100)])])).calls).toEqual([]);
});

test.each<[string, readonly Operation[]]>([
  [
    'an older request that left capacity',
    [drill(), buildOperation([operationEnded('declined', 30), undone([notAdjusted('ecs web')], 31)])],
  ],
  ['a newer request that changed nothing', [buildOperation([operationEnded('declined', 500)]), drill()]],
  [
    'a newer request that is rolled back',
    [buildOperation([operationEnded('declined', 500), undone([], 501)]), drill()],
  ],
])('%s does not prevent the clean-up of a drill’s tasks', async (_, newestFirst) => {
  expect((await cleaned(newestFirst)).counts).toEqual([1]);
});

test('deletes a drill’s test DNS record while a newer operation is running', async () => {
  const record = { kind: 'test-record', name: 'standby-test.example.com' } as const;
  const { target } = getShop().traffic.standby;
  const change = { resource: record, region: 'us-west-2', before: 'absent', after: target };
  const created = stepActing('test-record', { kind: 'create-test-record', name: record.name, target }, 70, change);
  const ResourceRecordSets = [{ Name: `${record.name}.`, Type: 'A', AliasTarget: { DNSName: target } }];
  const { calls, told } = await cleaned([buildOperation([prewarmed(200)]), drill([created])], 600, {
    ListResourceRecordSets: answerInTurn({ ResourceRecordSets }, { ResourceRecordSets: [] }),
    ChangeResourceRecordSets: {},
  });
  expect(listInputs(calls, 'ChangeResourceRecordSets')).toMatchObject([
    { ChangeBatch: { Changes: [{ Action: 'DELETE' }] } },
  ]);
  expect(told).toMatchObject([{ done: [{ resource: record }], left: [{ resource: parseResource('ecs web') }] }]);
});

test('records no rollback for a drill that changed nothing', async () => {
  expect((await cleaned([{ ...drill(), steps: new Map() }])).told).toEqual([]);
});

function ledToStandby(): Operation {
  const act = { kind: 'put-flag', flag: 's3://muster-flag-usw2/shop/standby-is-active' } as const;
  const led = eventAt({ type: 'step-acting', by: 'step:switch-traffic', data: { step: 'switch-traffic', act } }, 200);
  return buildOperation([...approvedAt(60), led, operationEnded('failed', 400)], APPROVING_VOTES);
}
