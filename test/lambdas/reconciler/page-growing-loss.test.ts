import { expect, test } from 'vitest';
import { pageGrowingLoss } from '../../../lambdas/reconciler/page-growing-loss.ts';
import { eventAt, HOME, timeAt } from '../../core/fixture.ts';
import { fakeAws, listInputs } from '../aws.ts';
import { approvedAt } from './operations.ts';
import { setUpReconciler } from './set-up-reconciler.ts';

test('a growing loss pages although an earlier move has paged for its own', async () => {
  const by = 'muster:reconciler';
  const users = { at: timeAt(200), canWrite: 'all', regions: [HOME], routedTo: [HOME], writer: HOME } as const;
  const observed = eventAt({ type: 'users-observed', by, data: { ...users, isLossGrowing: true } }, 200);
  const { world, watch, ledger } = await setUpReconciler([...approvedAt(60), observed], 210);
  const data = { operation: 'promote-shop-20250101-0000-0000', step: 'promote-database', isResolved: true } as const;
  ledger.put(ledger.shape('shop/loss-pages'), { type: 'move-paged', by, data });
  const config = { ...world.config, paging: { topicArn: 'arn:aws:sns:us-west-2:111122223333:pages' } };
  const calls = fakeAws({ Publish: {} });
  await pageGrowingLoss(watch, { ...world, config });
  expect(listInputs(calls, 'Publish')).toHaveLength(1);
});
