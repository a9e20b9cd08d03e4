import { formatDials } from '../../aws/dials.ts';
import { ROUTE_53_REGION } from '../../aws/record-sets.ts';
import { STEP_RULES } from '../../base/step-rules.ts';
import { ACCELERATOR_API_REGION } from '../../drivers/accelerator.ts';
import type { StepDefinition } from '../../runner/step-definition.ts';
import { describeReversibleStep, describeUnneededStep, STEP_DEFAULTS } from '../../runner/step-definition.ts';

export const setRotation: StepDefinition<'set-rotation'> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES['set-rotation'],
  id: 'set-rotation',
  comment: 'Checks the region that gains users, and takes the standby out or puts it back.',
  side: 'to',
  permissions: ['set-rotation', 'verify-votes'],
  getTypicalDuration_s: () => [120, 200],
  describe: ({ rotation, to }, app) => {
    if (rotation === undefined) return describeUnneededStep('only one region serves');
    return rotation.dials === undefined
      ? describeReversibleStep(
          ROUTE_53_REGION,
          ['route53:UpdateHealthCheck'],
          `${rotation.isOut ? 'pins' : 'unpins'} the health check of ${rotation.region} once ${to} passes its checks, and waits for resolvers; it writes no record`,
        )
      : describeReversibleStep(
          ACCELERATOR_API_REGION,
          ['globalaccelerator:UpdateEndpointGroup'],
          `sets ${formatDials(app, rotation.dials)} once ${to} passes its checks; open connections stay where they are`,
        );
  },
};
