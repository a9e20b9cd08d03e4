import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { isRebuildOnly } from '../../core/data/rebuild.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { getStepElapsed_s, secondsSince } from '../../core/operation/waiting.ts';
import { orientAppForMove, orientAppForRebuild } from '../../core/plan/direction.ts';
import { applyPlanToApp } from '../../core/plan/targets.ts';
import type { StepInput, StepResult } from '../../core/runner/protocol.ts';
import { findAssumeRoleRefusal } from '../base/account-credentials.ts';
import type { StepDependencies } from './dependencies.ts';
import type { PauseOptions, PreviousObservation, Step, StepContext } from './step.ts';
import { finishStep, pauseStep } from './step-events.ts';

/** The inputs of one attempt of a step, in which the step observes, decides and acts once. */
export interface Attempt {
  readonly step: Step;
  readonly input: StepInput;
  readonly deps: StepDependencies;
  readonly operation: Operation;
  /** When the attempt began, in Unix milliseconds. */
  readonly now_ms: number;
  readonly previousObservation?: PreviousObservation | undefined;
  /** True for the first attempt of an invocation, which may start a change after `changeUntil_ms`. */
  readonly isFirst?: boolean | undefined;
}

/** `approvedApp` is the application's configuration as it was recorded with the request. */
export function createStepContext(
  { step, deps, operation, now_ms }: Attempt,
  approvedApp: ApplicationConfig,
): StepContext {
  const state = operation.steps.get(step.definition.id);
  // The step's elapsed time excludes waiting for an approval, and waits that have no time limit.
  const runningSince = [state?.resumedAt ?? state?.startedAt, state?.waitEndedAt, state?.unblockedAt]
    .flatMap((at) => at ?? [])
    .sort()
    .at(-1);
  const elapsed_s = getStepElapsed_s(operation, secondsSince(runningSince, now_ms), now_ms);
  const { plan } = operation;
  const configuredApp = orientAppForRebuild(approvedApp, plan);
  // In a reprotect, assign home and standby as in a failback to the region whose database is being rebuilt.
  const app = isRebuildOnly(plan)
    ? orientAppForMove(configuredApp, { from: configuredApp.standby })
    : applyPlanToApp(plan, configuredApp);
  return { ...deps, app, configuredApp, operation, now_ms, elapsed_s, state };
}

/** Returns whether the step ends as unconfirmed at its time limit, instead of pausing for a person. */
export const isBestEffort = ({ step, operation }: Attempt): boolean =>
  step.atLimit === 'go-on' && step.needsDecisionAtLimit?.(operation) !== true;

/** Ends a step that cannot reach its goal by itself: it asks people how to go on, or ends as unconfirmed. */
export function pauseOrEndUnconfirmed(attempt: Attempt, why: string, options?: PauseOptions): Promise<StepResult> {
  const { step, deps, operation, now_ms } = attempt;
  return isBestEffort(attempt) && options?.isGate !== true && options?.noSkipReason === undefined
    ? finishStep(deps, operation, step.definition.id, 'unconfirmed', why)
    : pauseStep(deps, operation, step.definition.id, why, now_ms, options);
}

/**
 * Returns why AWS denies access to the application's account, which waiting will not fix. Undefined for a best-effort
 * step, which ends with its own result instead.
 */
export const findAccessBlocker = (attempt: Attempt, { account }: StepContext['app']): string | undefined =>
  isBestEffort(attempt) ? undefined : findAssumeRoleRefusal(account);
