import { expect, test } from 'vitest';
import type { StoreObserved } from '../../../core/aws/stores.ts';
import { known } from '../../../core/base/observed.ts';
import { correctFactsForSkippedSync } from '../../../core/operation/skipped-sync.ts';
import type { MovePlan } from '../../../core/plan/plan.ts';
import { formatLoss } from '../../../core/wording/loss.ts';
import { planAgain } from '../../../lambdas/steps/plan-again.ts';
import { findSecondApprovalReason } from '../../../lambdas/steps/preflight/step.ts';
import { computeLargestLoss } from '../../../lambdas/steps/report/loss.ts';
import { at } from '../../core/data/tables.ts';
import { approvedOperation, buildTerms, getShop } from '../../core/fixture.ts';
import { buildFailbackPlanAndFacts, buildFailbackTopology } from '../../core/way-home.ts';
import { stepDone } from './fixture.ts';

const app = { ...getShop(), data: [{ kind: 's3-bucket', home: 'files-use1', standby: 'files-usw2' } as const] };
/** A new rule has nothing to copy, whatever was written before it. */
const bucket = known({
  kind: 's3-bucket',
  source: 'files-usw2',
  destination: 'files-use1',
  rules: known([
    {
      ID: 'all',
      Status: 'Enabled',
      DeleteMarkerReplication: { Status: 'Enabled' },
      Destination: { Bucket: 'arn:aws:s3:::files-use1', Metrics: { Status: 'Enabled' } },
    },
  ]),
  usesKms: known(false),
  failedCopies: known({ count: 0, hasRecopyJob: false }),
  metrics: known([{ rule: 'all', latency_s: [at(0)], pendingObjects: [at(0), at(0, 120)] }]),
} as unknown as StoreObserved);
const first = buildFailbackPlanAndFacts({ homeStores: [bucket] }, app);
const failback = (...events: Parameters<typeof stepDone>[]) =>
  approvedOperation(
    [...events.map((event) => stepDone(...event)), stepDone('lift-fence', 200)],
    first,
    buildTerms(app),
  );

test.each([
  ['done', 'none'],
  ['skipped', 'not-measured'],
] as const)('when await-sync was %s, replanning reports the bucket’s loss as `%s`', (outcome, loss) => {
  const replanned = planAgain(
    failback(['await-sync', 90, outcome]),
    app,
    buildFailbackTopology({ homeStores: [bucket] }),
  );
  expect(replanned).toMatchObject({ value: { plan: first.plan, facts: { data: [{ loss }] } } });
});

test('without a database, skipping await-sync makes the total data loss unknown', () => {
  const plan = { ...first.plan, database: { method: 'none' } } as typeof first.plan;
  const facts = correctFactsForSkippedSync(failback(['await-sync', 90, 'skipped']), plan, first.facts);
  expect(facts.expectedLoss_s.known).toBe(false);
  expect(formatLoss(plan as MovePlan, facts, facts.observedAt)).toContain('not measured');
});

test('after await-sync is skipped, the total loss is unknown despite one measured table', () => {
  const operation = failback(['await-sync', 90, 'skipped']);
  const table = { kind: 'dynamodb-table', name: 'carts', loss: 'up-to', rpo_s: 20, how: '' } as const;
  const plan = { ...first.plan, database: { method: 'none' } } as typeof first.plan;
  const data = [table, ...(first.facts.data ?? [])];
  const facts = correctFactsForSkippedSync(operation, plan, { ...first.facts, data });
  expect(facts.expectedLoss_s).toMatchObject({ known: false, why: expect.stringContaining('did not wait') });
  const switched = { by: 'switchover', copiedUntil: null, why: '' } as const;
  expect(computeLargestLoss(operation, switched, 'not-asked', facts.data)).toMatchObject({
    rpo_s: null,
    databaseRpo_s: 0,
    how: expect.stringMatching(/^not measured: .*did not wait/),
  });
  expect(computeLargestLoss(operation, switched, 'not-asked', [table]).rpo_s).toBe(20);
});

test('a failback’s second approval request warns when scale-out was skipped', () => {
  expect(findSecondApprovalReason(failback(['scale-out', 90]), app)).toMatch(/^home is ready:/);
  expect(findSecondApprovalReason(failback(['scale-out', 90, 'skipped']), app)).toMatch(
    /^people skipped "Scale out", so home may not be ready:/,
  );
});
