import { NAME_PREFIX } from '../../../core/base/names.ts';
import { type ApiFault, failCalls } from '../../world/api-faults.ts';
import { sampleLoad } from '../../world/capacity.ts';
import type { World } from '../../world/world.ts';
import { pick } from '../draw/lots.ts';
import type { Trouble } from '../stage.ts';

const SERVICES = ['ecs', 'rds', 'elastic-load-balancing-v2', 'route-53', 'ec2'] as const;
export const UNANSWERED_FAILURES = ['503', 'hang', 'throttle'] as const;

/** Makes calls of readiness fail, and of no other function. Returns what ends that. */
export const failReadinessCalls = (world: World, fault: Omit<ApiFault, 'isHit'>): (() => void) =>
  failCalls(world, { ...fault, isHit: ({ caller }) => caller.name === `${NAME_PREFIX}-readiness` });

/** One service fails during one run of readiness. It is over with that run, so it excuses Muster from no rule. */
export const UNANSWERED_READ: Trouble = {
  begin: async ({ world }) => {
    const random = world.random.split('unanswered-read');
    const end = failReadinessCalls(world, { service: pick(random, SERVICES), how: pick(random, UNANSWERED_FAILURES) });
    await sampleLoad(world);
    end();
  },
};
