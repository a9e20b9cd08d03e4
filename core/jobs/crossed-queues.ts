import type { JobObstacle } from '../aws/queues.ts';
import { hasIdPrefix } from '../checks/finding-ids.ts';
import type { Readiness } from '../events/readiness.ts';
import { formatCrossedId, type QueuePair } from '../plan/standby-jobs.ts';

/** Returns the obstacle if a pair's jobs would reach the consumer of another queue. */
export function findCrossing(pair: QueuePair, findings: Readiness['findings']): JobObstacle | undefined {
  if (!findings.some((finding) => hasIdPrefix(finding, [formatCrossedId(pair)]))) return undefined;
  return {
    cause: `muster.yaml pairs ${pair.home} with ${pair.standby}, which takes other jobs`,
    fix: 'Correct that entry of queues as readiness says, and deploy',
    isRetryable: false,
  };
}
