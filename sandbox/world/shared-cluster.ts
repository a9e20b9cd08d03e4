import { SIDES } from '../../core/base/side.ts';
import { createPodOf } from '../../simulator/aws/services/eks/objects.ts';
import { getWorkload } from './kinds/count-drivers.ts';
import type { World } from './world.ts';

/**
 * Makes the EKS clusters more realistic. Each Deployment gets an unrelated pod with the same label. The standby's
 * autoscaler sees no load, and with zero replicas it is inactive although its minimum is above 1.
 */
export function shareClusters({ applications }: World): void {
  for (const app of applications) {
    for (const service of app.config.services.filter((one) => one.kind === 'eks')) {
      for (const side of SIDES)
        getWorkload(app, service, side).neighbours = [createPodOf(`${service[side].deployment}-metrics`)];
      const standby = getWorkload(app, service, 'standby');
      const { max } = service.idle;
      if (standby.replicas === 0) standby.setBounds({ min: Math.min(2, max), max });
      standby.setDemand(standby.replicas);
    }
  }
}
