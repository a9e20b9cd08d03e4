import type { Stage, Trouble } from '../stage.ts';
import { readTruth } from '../truth/truth.ts';

/**
 * Throws if a move has begun or users are not routed to home. Deleting the health check or flag at that point would
 * itself send users to a region that cannot serve them.
 */
export function requireNotMoved(stage: Stage): void {
  const { world, app } = stage;
  const isMoving = stage.findOpenOperation()?.steps.has('preflight') === true;
  if (stage.isMovedAway(app) || isMoving || readTruth(world, app).routedTo !== app.config.home)
    throw new Error('it is in use');
}

/** Faults that delete a resource that a move needs, and recreate it later. */
export const DELETIONS: Readonly<Record<string, Trouble>> = {
  'health-check-deleted': {
    hinders: ['routing'],
    begin: (stage) => {
      requireNotMoved(stage);
      const sets = stage.firstRecords as readonly { Failover?: string; HealthCheckId?: string }[];
      const id = sets.find(({ Failover }) => Failover === 'PRIMARY')?.HealthCheckId;
      return stage.world.accounts.of(stage.app.config).route53.deleteCheck(id ?? '');
    },
  },
  'flag-bucket-deleted': {
    hinders: ['routing'],
    begin: (stage) => {
      requireNotMoved(stage);
      const { services, config } = stage.app;
      return services.s3.deleteBucket(config.traffic.strategy === 'stop' ? config.traffic.flag.bucket : '');
    },
  },
};
