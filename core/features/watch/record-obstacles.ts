import { ROUTE_53_REGION } from '../../aws/record-sets.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { isOfFurtherEntrance, type ReadinessFinding } from '../../engine/readiness.ts';
import { hasRegionAnswered, type Placement } from '../../plan/placement.ts';
import { DEAD_ADDRESS_FINDING_ID } from '../../traffic/dead-address.ts';

export interface RecordObstacles {
  /** Set if the last readiness check found that the DNS records do not lead home, so that Muster refuses a failback. */
  readonly deadAddress?: { readonly why: string; readonly next: string };
  /** Set if the last readiness check found DNS records for which Muster refuses a promote. */
  readonly unmovableRecords?: { readonly why: string; readonly next: string };
}

/** Returns what readiness knows against a move, for the views that do not read the DNS records. Pure. */
export function findRecordObstacles(
  { home }: ApplicationConfig,
  findings: readonly ReadinessFinding[],
  placement: Placement | undefined,
): RecordObstacles {
  const mainFindings = findings.filter((finding) => !isOfFurtherEntrance(finding));
  const dead = mainFindings.find(({ id }) => id === DEAD_ADDRESS_FINDING_ID);
  const isUnmovable = mainFindings.some(({ id, verdict }) => verdict === 'fail' && id.split(' ')[0] === 'not-movable');
  // The planner accepts a promote if it cannot read the records.
  const mayRoute53BeLost = home === ROUTE_53_REGION && !(placement && hasRegionAnswered(placement, home));
  return {
    ...(dead && {
      deadAddress: { why: `At the last readiness check, ${dead.what}.`, next: `Before you move home, ${dead.fix}.` },
    }),
    ...(isUnmovable &&
      !mayRoute53BeLost && {
        unmovableRecords: {
          why: 'Readiness found DNS records that Muster cannot move.',
          next: 'Correct them, then promote.',
        },
      }),
  };
}
