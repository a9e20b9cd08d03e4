import { type DrillStepCheck, formatDrillStepChecks } from '../base/check-results.ts';
import { findVerdict } from '../base/verdicts.ts';
import type { StepState } from '../engine/folds/steps.ts';
import type { Operation } from '../engine/operation.ts';
import { getStepData } from '../engine/step-data.ts';
import type { StepId } from '../engine/steps.ts';
import { joinVerdict, type Verdict } from '../engine/verdict/reasons.ts';
import { listVisibleSteps } from './describe.ts';
import { listDrillLeftovers } from './drill-leftovers.ts';

export type DrillCheck = DrillStepCheck & { readonly step: StepId };

/** The result of a rehearsal. `incomplete` means that no check failed, but some could not be made. */
export type DrillVerdict = 'passed' | 'failed' | 'incomplete';

/**
 * Returns every check that a rehearsal made, or should have made. A step that recorded no data, or was never reached,
 * has measured nothing. A part that the application does not have is no check. Pure.
 */
export function listDrillChecks(operation: Operation): readonly DrillCheck[] {
  return listVisibleSteps(operation.plan.kind).flatMap((step): readonly DrillCheck[] => {
    const state = operation.steps.get(step.id);
    if (state?.outcome === 'not-needed') return [];
    const stepData = getStepData(operation, step) as { readonly checks: readonly DrillStepCheck[] } | undefined;
    if (stepData !== undefined) return stepData.checks.map((check) => ({ ...check, step: step.id }));
    return [{ step: step.id, name: step.title, result: 'not-measured', says: formatWhyUnmeasured(state) }];
  });
}

const formatWhyUnmeasured = (state: StepState | undefined): string =>
  state === undefined ? 'it was not reached' : state.detail || 'it did not end';

export function evaluateDrill(checks: readonly DrillStepCheck[]): DrillVerdict {
  if (checks.some(({ result }) => result === 'fail')) return 'failed';
  return checks.length === 0 || checks.some(({ result }) => result === 'not-measured') ? 'incomplete' : 'passed';
}

/** Returns the application's verdict with the results of a rehearsal. Its own checks may pass beside a failed self-test. */
export function judgeAfterDrill(operation: Operation): Verdict {
  const checks = listDrillChecks(operation);
  // A move would open the listener, through which health checks and smoke tests pass.
  const isListenerClosed = checks.some(({ cause }) => cause === 'closed-listener');
  return joinVerdict([
    ...checks.map(({ name, result, says, step }) => {
      const isInconclusive =
        result === 'fail' && isListenerClosed && (step === 'health-checks' || step === 'smoke-tests');
      const verdict = isInconclusive ? 'unknown' : findVerdict('drill', result);
      return {
        source: 'drill-check',
        verdict,
        what: `${name}: ${says}`,
        fix: 'repair it, and repeat the drill',
      } as const;
    }),
    // The drill has settled the doubts about the standby's tasks and health page.
    ...(operation.request.verdict?.reasons ?? []).filter(
      ({ source, verdict }) => source !== 'standby' || verdict === 'fail',
    ),
  ]);
}

/** Returns the end of a rehearsal in words. It succeeds only if all checks were made and none failed. */
export function getDrillOutcome(operation: Operation): {
  readonly outcome: 'succeeded' | 'failed';
  readonly why: string;
} {
  const checks = listDrillChecks(operation);
  const verdict = evaluateDrill(checks);
  return {
    outcome: verdict === 'passed' ? 'succeeded' : 'failed',
    why: `The drill ${VERDICT_TEXTS[verdict]}. ${formatDrillStepChecks(checks, 'brief')}`,
  };
}

/**
 * Returns the resources that rehearsals failed to clean up, one sentence each. Status lists them until they are
 * deleted. `recentOperations` are the application's newest operations. Pure.
 */
export const listAllDrillLeftovers = (recentOperations: readonly Operation[]): readonly string[] =>
  recentOperations.flatMap((operation) =>
    listDrillLeftovers(operation).map((leftover) => `${leftover} (left by ${operation.id})`),
  );

const VERDICT_TEXTS = {
  passed: 'PASSED',
  failed: 'FAILED',
  incomplete: 'is INCOMPLETE: nothing failed, and not everything was looked at',
} as const satisfies Record<DrillVerdict, string>;
