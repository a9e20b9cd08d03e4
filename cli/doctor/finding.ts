import { isNotFoundError } from '../../lambdas/base/errors.ts';
import { describeAwsError } from '../aws-account.ts';

/**
 * `unknown`: it could not be checked, which is not the same as being in order. `skipped`: it is not checked on purpose,
 * and does not count.
 */
export type FindingStatus = 'ok' | 'warn' | 'bad' | 'unknown' | 'skipped';

/** One thing that was checked. */
export interface DoctorFinding {
  /** `configuration`, `application shop`, `deployment`, ... */
  readonly area: string;
  readonly status: FindingStatus;
  readonly what: string;
  /** The consequence for a promote. Missing if all is in order. */
  readonly means?: string;
  readonly todo?: string;
}

export interface DoctorProblem {
  readonly what: string;
  readonly means: string;
  readonly todo: string;
}

export const ok = (area: string, what: string): DoctorFinding => ({ area, status: 'ok', what });
export const bad = (area: string, problem: DoctorProblem): DoctorFinding => ({ area, status: 'bad', ...problem });
export const warn = (area: string, problem: DoctorProblem): DoctorFinding => ({ area, status: 'warn', ...problem });
export const unknown = (area: string, problem: DoctorProblem): DoctorFinding => ({
  area,
  status: 'unknown',
  ...problem,
});
export const skipped = (area: string, problem: DoctorProblem): DoctorFinding => ({
  area,
  status: 'skipped',
  ...problem,
});

/** A read-only call of AWS, and what to make of it when it fails. */
export interface AwsCheck<T> {
  readonly area: string;
  /** `ECS service shop/web`. */
  readonly resource: string;
  readonly region: string;
  /** As IAM writes it. */
  readonly action: string;
  readonly read: () => Promise<T>;
  readonly evaluate: (response: T) => readonly DoctorFinding[];
  readonly adviceIfAbsent: { readonly means: string; readonly todo: string };
  /** For a right that `ReadOnlyAccess` lacks on purpose. A denial then skips the check, and doctor does not ask for it. */
  readonly adviceIfDenied?: { readonly means: string; readonly todo: string };
}

/** Never throws: whatever goes wrong is a finding. */
export async function runAwsCheck<T>({
  area,
  resource,
  region,
  action,
  read,
  evaluate,
  adviceIfAbsent,
  adviceIfDenied,
}: AwsCheck<T>): Promise<readonly DoctorFinding[]> {
  try {
    return evaluate(await read());
  } catch (error) {
    if (isNotFoundError(error)) return [bad(area, { what: `there is no ${resource} in ${region}`, ...adviceIfAbsent })];
    const { isDenied, text } = describeAwsError(error);
    if (!isDenied) {
      const todo = `check the state of ${region} (status.aws), then run npx muster doctor again`;
      return [
        unknown(area, {
          what: `${resource} could not be read in ${region}: ${text}`,
          means: 'its state is not known',
          todo,
        }),
      ];
    }
    if (adviceIfDenied !== undefined)
      return [skipped(area, { what: `skipped: these credentials may not read the ${resource}`, ...adviceIfDenied })];
    const means = 'its state is not known; Muster itself has roles of its own';
    const todo = `allow ${action} in ${region} to your identity, or use credentials that allow it`;
    return [
      unknown(area, { what: `no permission to read ${resource} in ${region}: AccessDenied to ${action}`, means, todo }),
    ];
  }
}

/** Checks that have started, and run at the same time. */
export type PendingChecks = readonly Promise<readonly DoctorFinding[]>[];

export async function collectFindings(checks: PendingChecks): Promise<readonly DoctorFinding[]> {
  return (await Promise.all(checks)).flat();
}
