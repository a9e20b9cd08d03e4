import { STEP_RULES } from '../../base/step-rules.ts';
import { STEP_DEFAULTS, type StepDefinition } from '../../runner/step-definition.ts';

export const unfence: StepDefinition<'unfence'> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES.unfence,
  id: 'unfence',
  comment: 'Writes down that home is no longer kept quiet; the reconciler sets it back.',
  side: 'to',
  permissions: ['read-lock', 'verify-votes'],
  describe: ({ to }) => ({
    applies: true,
    region: to,
    calls: [],
    note: 'writes to the ledger only; the reconciler starts again what the fence stopped',
    isIrreversible: true,
  }),
};
