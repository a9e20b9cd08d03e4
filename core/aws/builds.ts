import type { Observed } from '../base/observed.ts';

/** A CodeBuild build that Muster started. */
export interface BuildObserved {
  readonly id: string;
  /** UTC, ISO 8601. Undefined if CodeBuild does not say. */
  readonly startedAt: string | undefined;
  /**
   * CodeBuild's status. It may be any text, such as `IN_PROGRESS`, `SUCCEEDED`, `FAILED`, `FAULT`, `TIMED_OUT`,
   * `STOPPED`.
   */
  readonly status: string;
  /** The build has ended, whatever its result. */
  readonly isComplete: boolean;
  /** The present phase: `PROVISIONING`, `BUILD`. */
  readonly phase: string;
  /** Why it failed, in CodeBuild's words. Undefined if CodeBuild does not say. */
  readonly failureText: string | undefined;
  /** The exit status of the failed command, if CodeBuild names one. */
  readonly exitStatus: number | undefined;
  /** The build's log stream. Undefined if the build has no log yet. */
  readonly logLocation: { readonly group: string; readonly stream: string } | undefined;
}

/**
 * Environment variables that tie a build to an operation. Muster looks builds up by them, so a Lambda function that
 * crashes after starting a build does not start a second build. Buildspecs may read them.
 */
export const BUILD_OPERATION_VARIABLE = 'MUSTER_OPERATION';
export const BUILD_PURPOSE_VARIABLE = 'MUSTER_PURPOSE';

/**
 * Reads the exit status from CodeBuild's text about a phase: "Error while executing command: ... Reason: exit status
 * 2".
 */
export function parseBuildExitStatus(failureText: string | undefined): number | undefined {
  const digits = /exit status (\d+)/.exec(failureText ?? '')?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** The result of a build that plans infrastructure code. `summary` contains the changes, or why there is no plan. */
export interface CodePlanBuildResult {
  readonly verdict: 'running' | 'no-changes' | 'changes' | 'failed';
  readonly summary: string;
}

/** The tools' output if there are changes (Terraform CLI, "plan"; AWS CDK, "cdk diff"). */
const PLAN_HAS_CHANGES_PATTERN =
  /will perform the following actions|Plan: \d+ to add|Number of stacks with differences: [1-9]/;
/** Matches CodeBuild's own log lines, which are not part of the plan's output. */
const CODEBUILD_LINE_PATTERN = /^\[Container\]/;
const LOG_TAIL_LINE_COUNT = 5;

/**
 * Evaluates a build that plans infrastructure code. Only "no changes" passes. A build that finds changes must fail, as
 * `terraform plan -detailed-exitcode` (exit status 2) and `cdk diff --fail` (1) do. A build that succeeds with changes
 * in its log is reported as misconfigured.
 */
export function evaluateCodePlanBuild(
  build: BuildObserved,
  logLines: Observed<readonly string[]> | undefined,
): CodePlanBuildResult {
  if (!build.isComplete) return { verdict: 'running', summary: build.phase };
  const lines = (logLines?.known === true ? logLines.value : []).filter(
    (line) => line.trim() !== '' && !CODEBUILD_LINE_PATTERN.test(line),
  );
  const lastLines = lines
    .slice(-LOG_TAIL_LINE_COUNT)
    .map((line) => line.trim())
    .join(' | ');
  const logTailText = lastLines === '' ? '' : `: ${lastLines}`;
  const hasChanges = lines.some((line) => PLAN_HAS_CHANGES_PATTERN.test(line));
  if (build.status === 'SUCCEEDED') {
    if (!hasChanges) return { verdict: 'no-changes', summary: 'no changes' };
    return {
      verdict: 'changes',
      summary: `its build passes although there are changes (-detailed-exitcode is missing)${logTailText}`,
    };
  }
  if (hasChanges || build.exitStatus === 2) return { verdict: 'changes', summary: `there are changes${logTailText}` };
  return {
    verdict: 'failed',
    summary: `its build is ${build.status} (${build.failureText ?? 'CodeBuild says no more'})${logTailText}`,
  };
}
