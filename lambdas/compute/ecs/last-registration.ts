import type { Service } from '@aws-sdk/client-ecs';
import type { ServiceObserved } from '../../../core/aws/topology.ts';

/**
 * A task may serve users and stop between two counts. The service's 100 newest events still show its registration, also
 * after a scale-in. AWS promises no order for them.
 */
export function findLastRegistration({
  events = [],
  runningCount,
}: Service): Pick<ServiceObserved, 'lastRegisteredAt'> {
  if (runningCount) return {};
  const lastRegisteredAt = events
    .filter(({ message = '' }) => /\bregistered \d+ (target|instance)/.test(message))
    .flatMap(({ createdAt }) => createdAt?.toISOString() ?? [])
    .toSorted()
    .at(-1);
  return lastRegisteredAt === undefined ? {} : { lastRegisteredAt };
}
