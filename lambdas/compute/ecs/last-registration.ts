import type { Service } from '@aws-sdk/client-ecs';
import type { ServiceObserved } from '../../../core/aws/topology.ts';

/** A task may serve users and stop between two counts. The service's events, newest first, still show its registration. */
export function findLastRegistration({
  desiredCount,
  events = [],
  runningCount,
}: Service): Pick<ServiceObserved, 'lastRegisteredAt'> {
  if (!desiredCount || runningCount) return {};
  const at = events.find(({ message = '' }) => /\bregistered \d+ (targets|instances)/.test(message))?.createdAt;
  return at === undefined ? {} : { lastRegisteredAt: at.toISOString() };
}
