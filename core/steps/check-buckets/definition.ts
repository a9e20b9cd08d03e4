import type { DrillStepCheckData } from '../../base/check-results.ts';
import { STEP_RULES } from '../../base/step-rules.ts';
import { listStoresOfKind } from '../../data/stores.ts';
import {
  DRILL_CHECK_DEFAULTS,
  describeReadOnlyStep,
  describeUnneededStep,
  type StepDefinition,
} from '../../runner/step-definition.ts';

export const checkBuckets: StepDefinition<'check-buckets', DrillStepCheckData> = {
  ...DRILL_CHECK_DEFAULTS,
  ...STEP_RULES['check-buckets'],
  id: 'check-buckets',
  comment: 'Looks whether each bucket is copied to the standby, and how far the copy is behind.',
  permissions: ['read-replication:to', 'read-store-lag'],
  describe: (plan, app) => {
    const pairTexts = listStoresOfKind(app, 's3-bucket').map(({ home, standby }) => `${home} to ${standby}`);
    return pairTexts.length === 0
      ? describeUnneededStep('no replicated bucket is named in muster.yaml')
      : describeReadOnlyStep(plan.to, pairTexts.join(', '));
  },
};
