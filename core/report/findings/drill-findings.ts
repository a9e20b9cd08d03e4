import type { ApplicationConfig } from '../../base/config/schema.ts';
import { listDrillChecks } from '../../flows/drill-checks.ts';
import type { Operation } from '../../operation/operation.ts';
import { getRunMode } from '../../plan/live-drill.ts';
import { getStepTitle } from '../../wording/text.ts';
import { evaluateCriteria } from '../criteria.ts';
import type { FindingEvents } from './events.ts';

/**
 * Returns the findings that a drill opens automatically: failed checks, missed targets, and skipped or failed steps. A
 * real move opens none, because people decide what to fix after it. The ids are deterministic. Pure.
 */
export function deriveDrillFindings(
  operation: Operation,
  app: ApplicationConfig | undefined,
): readonly FindingEvents['finding-opened'][] {
  const mode = getRunMode(operation.plan);
  if (operation.ended === undefined || mode === 'real') return [];
  const descriptions =
    mode === 'rehearsal'
      ? describeFailedChecks(operation)
      : [...describeMissedTargets(operation, app), ...describeSkippedOrFailedSteps(operation)];
  return descriptions.map((what, index) => ({
    finding: `${operation.id}-${index + 1}`,
    operation: operation.id,
    what,
  }));
}

const describeFailedChecks = (operation: Operation): readonly string[] =>
  listDrillChecks(operation).flatMap(({ result, name, says }) => (result === 'fail' ? [`${name}: ${says}`] : []));

const describeMissedTargets = (operation: Operation, app: ApplicationConfig | undefined): readonly string[] =>
  evaluateCriteria(operation, app).flatMap(({ verdict, conclusion = verdict, name, measured, target }) =>
    verdict === 'missed' ? [`${name} ${conclusion}: ${measured}, wanted ${target}`] : [],
  );

const describeSkippedOrFailedSteps = (operation: Operation): readonly string[] =>
  [...operation.steps.values()].flatMap(({ step, outcome, detail }) =>
    outcome === 'skipped' || outcome === 'failed' ? [`${getStepTitle(step, operation)}: ${outcome} (${detail})`] : [],
  );
