import type { ApplicationConfig } from '../../base/config/schema.ts';
import { STEP_RULES } from '../../base/step-rules.ts';
import {
  describeReversibleStep,
  describeUnneededStep,
  STEP_DEFAULTS,
  type StepDefinition,
} from '../../runner/step-definition.ts';

/** Returns the listeners to reopen in `to`. Empty for the standby, because Muster closes only home's listeners. */
export const listListenersToOpen = (to: string, app: ApplicationConfig): readonly string[] =>
  app.home === to ? (app.fence?.listeners ?? []) : [];

export const liftFence: StepDefinition<'lift-fence'> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES['lift-fence'],
  id: 'lift-fence',
  comment: 'Takes away the rule of Muster that turns users away in the region that takes over.',
  side: 'to',
  permissions: ['read-block:to', 'lift-block:to'],
  describe: ({ to }, app) => {
    const listeners = listListenersToOpen(to, app);
    return listeners.length === 0
      ? describeUnneededStep('no listener is configured for the fence')
      : describeReversibleStep(
          to,
          ['elasticloadbalancing:DeleteRule'],
          'the 503 rule of an earlier move, where it still stands',
        );
  },
};
