import type { ApplicationConfig } from '../../base/config/schema.ts';
import { ADVISORY_CHECK_IDS, type ReadinessCheckId } from '../../base/readiness-ids.ts';
import {
  type FindingKind,
  isArmingFinding,
  isCausedByHome,
  isFindingOfKind,
  isZoneRoleFailure,
  parseFindingId,
} from '../../checks/finding-ids.ts';
import { isFurtherEntranceFinding, type ReadinessFinding } from '../../events/readiness.ts';

/** A finding of readiness, or of doctor, which has no history and so no `since`. */
export type Finding = Pick<
  ReadinessFinding,
  'id' | 'verdict' | 'checks' | 'what' | 'key' | 'entrance' | 'isSettled'
> & {
  readonly since?: string;
};

/**
 * The checks of which only one kind of finding holds an armed promote. A failed read of `home-database` is no sign of a
 * restore, and the decision itself sees whether a traffic record has moved users.
 */
const ONLY_HOLDING_KINDS: Partial<Record<ReadinessCheckId, FindingKind>> = {
  'home-database': 'home-database',
  'needs-home': 'api-at-home',
};

/**
 * Returns whether a finding is advisory, and so does not block an armed promote. For example, the `armed` check only
 * predicts reasons that the decision evaluates itself, and `standby-rpo` does not prove that a promote will fail.
 */
const isAdvisory = (finding: Finding): boolean =>
  finding.checks.length > 0 &&
  finding.checks.every((check) => {
    const holdingKind = ONLY_HOLDING_KINDS[check];
    return holdingKind ? !isFindingOfKind(finding, holdingKind) : ADVISORY_CHECK_IDS.includes(check);
  });

/** The failures that hold no armed promote, although others of their check do. */
const NON_HOLDING_KINDS: readonly FindingKind[] = [
  // The standby's running tasks still serve, and people can restore the image or force a deployment during the move.
  'archived-digest',
  // Users who reach both regions are no reason to leave some at a lost home.
  'serves-both',
  // An hourly check may have seen a restart, or an effect of home's outage that the promote ends.
  'no-pod',
  'unavailable-target',
  'task-address',
];

/** A deployment fails in a region that cannot launch tasks. The standby's deployment has a finding of its own. */
function isFailedDeploymentIn({ checks, id }: Finding, region: string): boolean {
  const parsed = parseFindingId(id);
  return checks.includes('deployments') && parsed.kind === 'failed-deployment' && parsed.region === region;
}

/**
 * Returns the worst finding that holds an armed promote. An unanswered read of home never does, because home's APIs
 * often fail before home is lost. Neither does a zone's role: `zone-write` fails if a promote needs it. Any other unknown result holds
 * unless it first appeared while home was lost.
 */
export function findHoldingFinding(
  { home }: ApplicationConfig,
  findings: readonly Finding[],
  homeLostSince?: string,
): Finding | undefined {
  const binding = findings.filter(
    (finding) =>
      !finding.isSettled &&
      !isAdvisory(finding) &&
      !isFurtherEntranceFinding(finding) &&
      !isFindingOfKind(finding, ...NON_HOLDING_KINDS) &&
      !isFailedDeploymentIn(finding, home),
  );
  const isExcused = (finding: Finding): boolean =>
    isCausedByHome(finding, home) ||
    isZoneRoleFailure(finding) ||
    (homeLostSince !== undefined && (finding.since ?? '') >= homeLostSince);
  return (
    binding.find(({ verdict }) => verdict === 'fail') ??
    binding.find((finding) => finding.verdict === 'unknown' && !isExcused(finding))
  );
}

/** Returns a finding that holds an armed promote, or predicts that another condition will. Undefined if `app` is not armed. */
export function findDisarmingFinding(
  app: ApplicationConfig,
  findings: readonly Finding[],
  homeLostSince?: string,
): Finding | undefined {
  if (app.armed === undefined) return undefined;
  return (
    findings.find((one) => one.verdict === 'fail' && isArmingFinding(one)) ??
    findHoldingFinding(app, findings, homeLostSince)
  );
}
