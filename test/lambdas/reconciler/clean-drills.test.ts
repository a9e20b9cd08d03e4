import { afterEach, expect, test, vi } from 'vitest';
import type { Operation } from '../../../core/engine/operation.ts';
import { cleanUpDrills } from '../../../lambdas/reconciler/clean-drills.ts';
import { notAdjusted, resource } from '../../core/acts.ts';
import { shop, timed } from '../../core/fixture.ts';
import { AT_HOME } from '../../core/placed.ts';
import { type Answer, fakeAws, inputsOf, inTurn } from '../aws.ts';
import { place } from '../place.ts';
import { acted } from '../steps/fixture.ts';
import { found } from './found.ts';
import {
  approvals,
  approvedBy,
  end,
  IDLE,
  noReturn,
  operationWith,
  prewarmed,
  promoted,
  scaledForTest,
  undone,
} from './operations.ts';

afterEach(() => vi.restoreAllMocks());

const DRILL = 'drill-shop-20261120-2314-7f3a';
/** A rehearsal that ended at second 100 and left three tasks in the standby. */
function drill(more: Parameters<typeof operationWith>[0] = []): Operation {
  const operation = operationWith([scaledForTest(60), end('failed', 100), ...more]);
  const plan = { ...operation.plan, kind: 'drill' as const, from: 'us-west-2', to: 'us-west-2', forced: false };
  return { ...operation, id: DRILL, plan };
}

/** The counts that ECS was asked for, and what the ledger was told, when the reconciler finds these operations. */
async function cleaned(
  newestFirst: readonly Operation[],
  seconds = 600,
  answers: Readonly<Record<string, Answer>> = {},
) {
  const { run, ledger } = await found([], seconds, []);
  const operation = newestFirst[0]?.id ?? '';
  ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation, by: 'ana' } });
  place(AT_HOME);
  const calls = fakeAws({ RegisterScalableTarget: {}, UpdateService: {}, ...answers });
  await run(cleanUpDrills, { operations: newestFirst });
  const told = (ledger.streams.get(ledger.op(DRILL)) ?? []).map(({ event }) => event.data);
  return { counts: inputsOf(calls, 'UpdateService').map(({ desiredCount }) => desiredCount), calls, told };
}

test('scales in a drill’s leftover tasks one minute after the drill ends', async () => {
  expect((await cleaned([drill()], 159)).calls).toEqual([]);
  const { counts, told } = await cleaned([drill()], 160);
  expect(counts).toEqual([1]);
  expect(told).toMatchObject([{ done: [{ resource: resource('ecs web'), value: IDLE }], left: [] }]);
});

test.each<[string, Operation]>([
  ['a promote succeeded', promoted('fenced')],
  ['a promote found all of it moved and succeeded', operationWith([end('succeeded', 400)])],
  [
    'a promote passed its point of no return and failed',
    operationWith([...approvedBy(60), noReturn(80), end('failed', 400)], approvals),
  ],
  ['users were led there, and no database moved', ledToStandby()],
])('drill clean-up keeps the standby’s tasks when %s', async (_, newer) => {
  expect((await cleaned([newer, drill()])).calls).toEqual([]);
  // A later request that came to nothing changes nothing of that.
  expect((await cleaned([operationWith([end('declined', 500)]), newer, drill()])).calls).toEqual([]);
});

test.each<[string, Operation]>([
  ['runs', operationWith([prewarmed(200)])],
  [
    'has not restored its own capacity',
    operationWith([prewarmed(200), end('declined', 300), undone([notAdjusted('ecs web')], 301)]),
  ],
])('drill clean-up keeps the standby’s tasks when a newer operation %s', async (_, newer) => {
  const { calls, told } = await cleaned([newer, drill()]);
  expect(calls).toEqual([]);
  expect(told).toMatchObject([
    { done: [], left: [{ resource: resource('ecs web'), why: { code: 'in-use', operation: newer.id } }] },
  ]);
});

test('drill clean-up ignores everything except finished drills with leftover changes', async () => {
  const { ended: _, ...running } = drill();
  expect((await cleaned([{ ...running, ended: undefined }])).calls).toEqual([]);
  expect((await cleaned([drill([undone([], 110)])])).calls).toEqual([]);
  expect((await cleaned([operationWith([prewarmed(10), end('declined', 100)])])).calls).toEqual([]);
});

test.each<[string, readonly Operation[]]>([
  [
    'an older request that left capacity',
    [drill(), operationWith([end('declined', 30), undone([notAdjusted('ecs web')], 31)])],
  ],
  ['a newer request that changed nothing', [operationWith([end('declined', 500)]), drill()]],
  ['a newer request that is rolled back', [operationWith([end('declined', 500), undone([], 501)]), drill()]],
])('%s does not prevent the clean-up of a drill’s tasks', async (_, newestFirst) => {
  expect((await cleaned(newestFirst)).counts).toEqual([1]);
});

test('deletes a drill’s test DNS record while a newer operation is running', async () => {
  const record = { kind: 'test-record', name: 'standby-test.example.com' } as const;
  const { target } = shop().traffic.standby;
  const change = { resource: record, region: 'us-west-2', before: 'absent', after: target };
  const created = acted('test-record', { kind: 'create-test-record', name: record.name, target }, 70, change);
  const ResourceRecordSets = [{ Name: `${record.name}.`, Type: 'A', AliasTarget: { DNSName: target } }];
  const { calls, told } = await cleaned([operationWith([prewarmed(200)]), drill([created])], 600, {
    ListResourceRecordSets: inTurn({ ResourceRecordSets }, { ResourceRecordSets: [] }),
    ChangeResourceRecordSets: {},
  });
  expect(inputsOf(calls, 'ChangeResourceRecordSets')).toMatchObject([
    { ChangeBatch: { Changes: [{ Action: 'DELETE' }] } },
  ]);
  expect(told).toMatchObject([{ done: [{ resource: record }], left: [{ resource: resource('ecs web') }] }]);
});

test('records no rollback for a drill that changed nothing', async () => {
  expect((await cleaned([{ ...drill(), steps: new Map() }])).told).toEqual([]);
});

function ledToStandby(): Operation {
  const act = { kind: 'put-flag', flag: 's3://muster-flag-usw2/shop/standby-is-active' } as const;
  const led = timed({ type: 'step-acting', by: 'step:switch-traffic', data: { step: 'switch-traffic', act } }, 200);
  return operationWith([...approvedBy(60), led, end('failed', 400)], approvals);
}
