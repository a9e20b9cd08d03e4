import { beforeEach, expect, test, vi } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import { queryMayDeploy } from '../../../lambdas/deploy-check/may-deploy.ts';
import { observeTopology } from '../../../lambdas/plan/observe.ts';
import {
  buildTestConfig,
  buildTopology,
  eventAt,
  listMembers,
  OPERATION_ID,
  observedDatabase,
} from '../../core/fixture.ts';
import { approvedAt, fenceLiftedAt, noReturnAt, operationEnded } from '../reconciler/operations.ts';
import { setUpReconciler } from '../reconciler/set-up-reconciler.ts';

vi.mock('../../../lambdas/plan/observe.ts');
beforeEach(() => {
  vi.mocked(observeTopology).mockResolvedValue(buildTopology('healthy'));
});

/** What a pipeline is told, by what the ledger has. */
async function asked(events: Parameters<typeof setUpReconciler>[0], locks: readonly string[] = [], target = {}) {
  const { world, ledger } = await setUpReconciler(events, 500);
  for (const by of locks)
    ledger.put(ledger.lock('shop'), { type: 'lock-set', by, data: { reason: 'freeze', command: by } });
  const context = { config: buildTestConfig(), environment: world.environment, ledger };
  for await (const { data, text } of queryMayDeploy(context, { name: 'may-deploy', application: 'shop', ...target })) {
    const { answer, hindrances } = data as { answer: string; hindrances: readonly { because: string; why: string }[] };
    return { answer, because: hindrances.map(({ because }) => because), text };
  }
  throw new Error('it answers');
}

const moved = [...approvedAt(60), noReturnAt(80)];

test.each<[string, Parameters<typeof setUpReconciler>[0], readonly string[], readonly string[], RegExp]>([
  ['an operation runs', [], [], ['operation'], new RegExp(OPERATION_ID)],
  ['a request awaits its approval', [], [], ['operation'], /to deploy now, type \/dr decline shop$/],
  ['an approved move runs', approvedAt(60), [], ['operation'], /wait until it has ended$/],
  [
    'home is fenced, and a deploy would start its tasks',
    [...moved, operationEnded('failed', 400)],
    [],
    ['fence'],
    /us-east-1.*\/dr may-deploy shop us-west-2$/,
  ],
  [
    'two have locked it',
    [operationEnded('declined', 100)],
    ['ana', 'bo'],
    ['lock', 'lock'],
    /Ana Souza.*\n.*Bo Larsen/,
  ],
])('may-deploy answers no while %s', async (_, events, locks, because, text) => {
  expect(await asked(events, locks)).toMatchObject({ answer: 'no', because, text: expect.stringMatching(text) });
});

test.each<[string, Parameters<typeof setUpReconciler>[0]]>([
  ['nothing came of the last request', [operationEnded('declined', 100)]],
  ['the fence was lifted', [...moved, operationEnded('failed', 400), fenceLiftedAt(450)]],
])('may-deploy answers yes again once %s', async (_, events) => {
  expect(await asked(events)).toMatchObject({ answer: 'yes', because: [] });
});

test('a fence holds only its own region, and a lock or an operation holds both', async () => {
  const fenced = [...moved, operationEnded('failed', 400)];
  const standby = { region: 'us-west-2' };
  expect(await asked(fenced, [], standby)).toMatchObject({ answer: 'yes' });
  expect(await asked(fenced, ['ana'], standby)).toMatchObject({ because: ['lock'] });
  expect(await asked(moved, [], standby)).toMatchObject({ because: ['operation'] });
  const { because, text } = await asked(fenced, [], { region: 'us-east-1' });
  expect(because).toEqual(['fence']);
  expect(text).toContain("--region us-east-1 --cluster 'shop' --service 'web' --task-definition");
  expect(text).not.toMatch(/unfence|desired-count/);
});

test.each([
  [
    'old-database',
    known(observedDatabase({ members: listMembers('standby').filter(({ isWriter }) => isWriter) })),
    /This ends when us-east-1 replicates.*\/dr status shop.*--task-definition/s,
  ],
  ['unobserved', unknown('no answer'), /cannot tell.*check again/],
])('%s holds only home, and the answer says what ends it', async (because, observed, text) => {
  const traffic = known({ answer: 'standby', addresses: [] } as const);
  vi.mocked(observeTopology).mockResolvedValue(buildTopology('healthy', { database: observed, traffic }));
  const events = [operationEnded('declined', 100)];
  expect(await asked(events, [], { region: 'us-east-1' })).toEqual({
    answer: 'no',
    because: [because],
    text: expect.stringMatching(text),
  });
  expect(await asked(events, ['ana'])).toMatchObject({ because: [because, 'lock'] });
  expect(await asked(events, [], { region: 'us-west-2' })).toMatchObject({ answer: 'yes' });
  expect(await asked([...moved, operationEnded('failed', 400)])).toMatchObject({ because: ['fence'] });
});

test('an unfinished keep holds a deployment that names no region', async () => {
  const data = { cause: 'database-kept', why: 'kept', restores: false } as const;
  const kept = [...moved, operationEnded('failed', 400), eventAt({ type: 'fence-lifted', by: 'ana', data }, 450)];
  expect(await asked(kept)).toMatchObject({ answer: 'no', because: ['fence'] });
});
