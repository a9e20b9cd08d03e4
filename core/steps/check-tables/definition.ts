import type { DrillStepCheckData } from '../../base/check-results.ts';
import { STEP_RULES } from '../../base/step-rules.ts';
import { listStoresOfKind } from '../../data/stores.ts';
import {
  DRILL_CHECK_DEFAULTS,
  describeReadOnlyStep,
  describeUnneededStep,
  type StepDefinition,
} from '../../runner/step-definition.ts';

export const checkTables: StepDefinition<'check-tables', DrillStepCheckData> = {
  ...DRILL_CHECK_DEFAULTS,
  ...STEP_RULES['check-tables'],
  id: 'check-tables',
  comment: 'Looks whether each global table has an active replica in the standby, and how far it is behind.',
  permissions: ['read-tables:to', 'read-store-lag'],
  describe: (plan, app) => {
    const tables = listStoresOfKind(app, 'dynamodb-table').map(({ name }) => name);
    return tables.length === 0
      ? describeUnneededStep('no global table is named in muster.yaml')
      : describeReadOnlyStep(plan.to, tables.join(', '));
  },
};
