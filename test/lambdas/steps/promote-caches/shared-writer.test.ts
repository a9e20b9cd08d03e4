import { expect, test } from 'vitest';
import { findOtherAppWritingToCache } from '../../../../lambdas/steps/promote-caches/shared-writer.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTestConfig,
  listRequestEvents,
  OPERATION_ID,
  timeAt,
} from '../../../core/fixture.ts';
import { createMemoryLedger } from '../../memory-ledger.ts';
import { approvedAt, operationEnded } from '../../reconciler/operations.ts';

const SHARED = { globalDatastore: 'ldgnf-both', home: 'both-use1', standby: 'both-usw2' };

/** Two applications of us-east-1 with one cache; `blog` may have operations of its own. */
function contextOf(verdict: 'healthy' | 'lost', blogs: ReturnType<typeof listRequestEvents> = []) {
  const all = buildTestConfig(({ applications }) => {
    const { shop } = applications;
    shop['caches'] = [SHARED];
    const text = JSON.stringify(shop).replaceAll(/shop|standby(?=-test)/g, 'blog');
    const blog = JSON.parse(text.replaceAll('5d1f6a3e', '7b2f8c5a'));
    Object.assign(applications, { blog });
  });
  const ledger = createMemoryLedger({ now: () => timeAt(0) });
  if (blogs.length > 0) {
    ledger.put(ledger.app('blog'), {
      type: 'operation-started',
      by: 'ana',
      data: { operation: OPERATION_ID, by: 'ana' },
    });
    for (const { event } of blogs) ledger.put(ledger.op(OPERATION_ID), event);
  }
  return { config: all, ledger, operation: approvedOperation([], buildPlanAndFacts(verdict)) };
}

const moved = buildPlanAndFacts('healthy');
const began = listRequestEvents(moved.plan, moved.facts);

test('another application in the old region counts as writing to a shared cache', async () => {
  expect(await findOtherAppWritingToCache(SHARED.globalDatastore, contextOf('healthy'))).toBe('blog');
  expect(await findOtherAppWritingToCache('ldgnf-own', contextOf('healthy'))).toBeUndefined();
});

test('an application in a lost region does not count as writing to a shared cache', async () => {
  expect(await findOtherAppWritingToCache(SHARED.globalDatastore, contextOf('lost'))).toBeUndefined();
});

test('a shared cache may move once the other application’s move is approved', async () => {
  expect(
    await findOtherAppWritingToCache(SHARED.globalDatastore, contextOf('healthy', [...began, ...approvedAt(60)])),
  ).toBeUndefined();
  const gone = [...began, ...approvedAt(60), operationEnded('succeeded', 600)];
  expect(await findOtherAppWritingToCache(SHARED.globalDatastore, contextOf('healthy', gone))).toBeUndefined();
  const declined = [...began, operationEnded('declined', 600)];
  expect(await findOtherAppWritingToCache(SHARED.globalDatastore, contextOf('healthy', declined))).toBe('blog');
});

test('a shared cache stays while the other application’s move awaits approval', async () => {
  expect(await findOtherAppWritingToCache(SHARED.globalDatastore, contextOf('healthy', began))).toBe('blog');
});

test('a shared cache stays during the other application’s unfence or partly approved failback', async () => {
  const { from, to } = moved.plan;
  const findWriter = (plan: Partial<typeof moved.plan>) =>
    findOtherAppWritingToCache(
      SHARED.globalDatastore,
      contextOf('healthy', [...listRequestEvents({ ...moved.plan, ...plan }, moved.facts), ...approvedAt(60)]),
    );
  expect(await findWriter({ kind: 'unfence', from: to, to })).toBe('blog');
  expect(await findWriter({ kind: 'failback', from, to })).toBe('blog');
});
