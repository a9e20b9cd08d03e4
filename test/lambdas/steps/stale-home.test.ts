import { afterEach, expect, test, vi } from 'vitest';
import { SUCCESSOR_TAG } from '../../../core/data/newest-data.ts';
import { orientAppForRebuild } from '../../../core/plan/direction.ts';
import type { Plan } from '../../../core/plan/plan.ts';
import { findRebuildBlocker, requireRebuildClient } from '../../../lambdas/steps/stale-home.ts';
import { withReplaceableReplica } from '../../../sandbox/world/databases.ts';
import { getShop, HOME, STANDBY } from '../../core/fixture.ts';
import { fakeAws } from '../aws.ts';
import { createFailbackContext, planFailback } from './stale-fixture.ts';

afterEach(() => vi.restoreAllMocks());

const HOME_ARN = `arn:aws:rds:${HOME}:111122223333:db:shop-use1`;
const STANDBY_ARN = `arn:aws:rds:${STANDBY}:111122223333:db:shop-usw2`;
const REPROTECT: Plan = {
  ...planFailback(),
  kind: 'reprotect',
  from: STANDBY,
  to: STANDBY,
  database: {
    method: 'none',
    targetArn: STANDBY_ARN,
    writerArn: HOME_ARN,
    rebuild: { stale: { arn: STANDBY_ARN, id: 'db-S' }, isStandby: true },
  },
};

async function findBlocker(successorArns: readonly string[]): Promise<string | undefined> {
  const TagList = successorArns.map((Value) => ({ Key: SUCCESSOR_TAG, Value }));
  const standby = { DBInstanceArn: STANDBY_ARN, DbiResourceId: 'db-S', TagList };
  fakeAws({
    DescribeDBInstances: (_, { region }) => ({
      DBInstances: [region === HOME ? { DBInstanceArn: HOME_ARN } : standby],
    }),
  });
  const app = withReplaceableReplica(getShop());
  // Then RDS is not asked what it offers.
  const database = { ...app.database, recreate: 'by-hand' } as const;
  const configuredApp = orientAppForRebuild({ ...app, database }, REPROTECT);
  const context = { ...createFailbackContext('delete-stale', [], REPROTECT), configuredApp };
  const instance = (await requireRebuildClient(context).observeHome()) ?? expect.unreachable();
  return findRebuildBlocker(context, instance, '16.6');
}

test('the standby’s instance may be deleted while its stale tag names the current writer', async () => {
  expect(await findBlocker([HOME_ARN])).toBeUndefined();
});

test.each([
  ['have removed its tag', []],
  ['have let its tag name another instance', [`${HOME_ARN}-restored`]],
])('the standby’s instance is kept if operators %s since the plan', async (_, successorArns) => {
  expect(await findBlocker(successorArns)).toContain('shop-usw2 is no longer tagged as stale');
});

test('an instance that the roles may not delete is reported with the command that deploys during this operation', async () => {
  const context = createFailbackContext('delete-stale', []);
  const cluster = { instances: [{ id: 'stranger' }] } as unknown as Parameters<typeof findRebuildBlocker>[1];
  expect(await findRebuildBlocker(context, cluster, '16.6')).toContain(
    `run: npx cdk deploy Muster -c deployDuringOperation=${context.operation.id}`,
  );
});
