import { type FindingKind, parseFindingId } from '../checks/finding-ids.ts';
import { isFurtherEntranceFinding, type ReadinessFinding } from '../events/readiness.ts';

/** A finding that a traffic switch would move no users of the main entrance. */
interface UnmovableFinding {
  readonly what: string;
  /** The planner refuses a promote for a fault of the record sets. For one of the zone or a health check, it only objects. */
  readonly cause: 'record-sets' | 'regional-names' | 'outside-sets';
}

const CAUSES: Readonly<Partial<Record<FindingKind, UnmovableFinding['cause']>>> = {
  'not-movable': 'record-sets',
  'not-movable regional-names': 'regional-names',
  'private-zone': 'outside-sets',
  'not-inverted': 'outside-sets',
  'not-calculated': 'outside-sets',
  'zone-write': 'outside-sets',
};

export const listUnmovableFindings = (findings: readonly ReadinessFinding[]): readonly UnmovableFinding[] =>
  findings.flatMap((finding) => {
    const cause = CAUSES[parseFindingId(finding.id).kind];
    return cause && finding.verdict === 'fail' && !isFurtherEntranceFinding(finding)
      ? { what: finding.what, cause }
      : [];
  });
