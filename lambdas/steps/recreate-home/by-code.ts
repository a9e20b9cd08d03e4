import type { BuildObserved } from '../../../core/aws/builds.ts';
import type { Observed } from '../../../core/base/observed.ts';
import type { BuildKey } from '../../aws/code-builds.ts';
import type { StepContext } from '../../engine/runner/step.ts';

const POLL_INTERVAL_S = 15;
/** The end of an apply says why it failed. */
export const LOG_LINES = 8;

/** The newest build that was to make home's database, and the end of its log once it is over. */
export interface ApplyObservation {
  readonly builds: Observed<readonly BuildObserved[]>;
  readonly log: Observed<readonly string[]> | undefined;
}

export const applyBuildKey = (project: string, operation: string): BuildKey => ({
  project,
  operation,
  purpose: 'recreate-home',
});

type CodeDecision =
  | { readonly do: 'build'; readonly attempt: number }
  | { readonly do: 'pause'; readonly why: string }
  | { readonly do: 'wait'; readonly why: string; readonly every_s?: number };

/**
 * Returns the next action if infrastructure code creates the database, by a build or by people. Muster trusts neither:
 * the step ends when AWS shows the cluster. `apply` is undefined if people run the code. Returns undefined if only the
 * cluster itself is left to wait for. Pure.
 */
export function decideRecreationByCode(
  apply: ApplyObservation | undefined,
  exists: boolean,
  name: string,
  state: StepContext['state'],
): CodeDecision | undefined {
  if (apply === undefined) {
    return exists
      ? undefined
      : {
          do: 'pause',
          why: `apply the infrastructure code that makes ${name} as a follower of the writer. Muster sees when it is there and goes on; Retry looks again`,
        };
  }
  const { builds, log } = apply;
  if (!builds.known) return { do: 'wait', why: builds.why, every_s: POLL_INTERVAL_S };
  const [newest] = builds.value;
  const isBeforeRetry = newest?.startedAt !== undefined && newest.startedAt < (state?.resumedAt ?? '');
  const isDue = newest === undefined || (newest.isComplete && isBeforeRetry && !exists);
  if (isDue) return exists ? undefined : { do: 'build', attempt: builds.value.length + 1 };
  if (!newest.isComplete) return { do: 'wait', why: `${newest.id} is at ${newest.phase}`, every_s: POLL_INTERVAL_S };
  if (newest.status === 'SUCCEEDED' && exists) return undefined;
  const logTail = log?.known === true ? log.value.filter((line) => line.trim() !== '').join(' | ') : '';
  const why = newest.status === 'SUCCEEDED' ? `succeeded, and there is no ${name}` : `ended as ${newest.status}`;
  return { do: 'pause', why: `${newest.id} ${why}: ${newest.failure ?? ''} ${logTail}. Retry applies again` };
}
