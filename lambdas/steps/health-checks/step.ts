import {
  failedCheck,
  formatStepChecks,
  passedCheck,
  type StepCheck,
  type StepCheckData,
  unmeasuredCheck,
} from '../../../core/base/check-results.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { formatMilliseconds } from '../../../core/base/units.ts';
import { listBalancedServicesIdleAtZero } from '../../../core/plan/idle-services.ts';
import { healthChecks as definition } from '../../../core/steps/health-checks/definition.ts';
import { sleep } from '../../aws/web.ts';
import { tryCall } from '../../base/errors.ts';
import type { Step } from '../../engine/runner/step.ts';
import { resolveStandbyAddress, sendToStandby } from '../probe-standby.ts';

const REQUEST_COUNT = 10;
const REQUEST_INTERVAL_MS = 1_000;
const REQUEST_TIMEOUT_MS = 3_000;

export interface HealthObservation {
  /** Why the standby's address is unknown. */
  readonly addressProblem: string | undefined;
  /** Duration of each answer, and what was wrong with it. */
  readonly answers: readonly { readonly took_ms: number; readonly fault: string | undefined }[];
  /** The scale test is still starting the standby's first tasks. */
  readonly isStandbyStarting?: true;
}

/** Longer than the longest scale test. */
const STANDBY_START_TIMEOUT_S = 13 * 60;
const needsScaleTestFirst = (app: ApplicationConfig): boolean =>
  listBalancedServicesIdleAtZero(app).length > 0 && app.drill?.scaleOut_percent !== undefined;

/** Requests the application's health URL ten times from the standby, as users would after a move. */
export const healthChecks: Step<HealthObservation, never, StepCheckData> = {
  definition,
  limit_s: (app) => (needsScaleTestFirst(app) ? STANDBY_START_TIMEOUT_S : 2 * 60),
  atLimit: 'go-on',
  observe: async (context) => {
    const { app, operation } = context;
    if (needsScaleTestFirst(app) && operation.steps.get('scale-test')?.status !== 'done') {
      return { addressProblem: undefined, answers: [], isStandbyStarting: true };
    }
    const address = await resolveStandbyAddress(context);
    if (!address.known) return { addressProblem: address.why, answers: [] };
    const answers: HealthObservation['answers'][number][] = [];
    for (let index = 0; index < REQUEST_COUNT; index += 1) {
      if (index > 0) await sleep(REQUEST_INTERVAL_MS);
      const result = await tryCall(sendToStandby(app, app.verify.healthUrl, address.value, REQUEST_TIMEOUT_MS));
      answers.push(
        result.ok
          ? {
              took_ms: result.value.took_ms,
              fault: isSuccessStatus(result.value.status) ? undefined : formatStatus(result.value.status),
            }
          : { took_ms: REQUEST_TIMEOUT_MS, fault: result.failure.text },
      );
    }
    return { addressProblem: undefined, answers };
  },
  decide: (observation, { app }) => {
    if (observation.isStandbyStarting === true)
      return { do: 'wait', why: 'the standby has no task yet', waitsForStep: true };
    const check = evaluateHealthResponses(observation, app);
    return { do: 'done', outcome: 'done', detail: formatStepChecks([check]), data: { checks: [check] } };
  },
  perform: async () => undefined,
};

const isSuccessStatus = (status: number): boolean => status >= 200 && status < 300;
const formatStatus = (status: number): string => `HTTP ${status}`;

const CLOSED_LISTENER_ADVICE =
  'The listener is closed until a promote. Give it a rule for a host name of its own, and name that in drill.host';

export function evaluateHealthResponses(
  { addressProblem, answers }: HealthObservation,
  { drill, listener }: Pick<ApplicationConfig, 'drill' | 'listener'>,
): StepCheck {
  const name = 'health checks through the standby’s load balancer';
  if (addressProblem !== undefined) return unmeasuredCheck(name, addressProblem);
  const slowest_ms = Math.max(...answers.map(({ took_ms }) => took_ms));
  const problems = answers.flatMap((answer) => answer.fault ?? []);
  if (problems.length === 0) {
    const says = `${answers.length} of ${answers.length}, the slowest in ${formatMilliseconds(slowest_ms)}`;
    return passedCheck(name, says, { value: slowest_ms, unit: 'ms' });
  }
  const says = `${answers.length - problems.length} of ${answers.length}; ${[...new Set(problems)].join('; ')}`;
  const isListenerClosed =
    listener !== undefined && drill?.host === undefined && answers.every(({ fault }) => fault === formatStatus(503));
  return isListenerClosed
    ? { ...failedCheck(name, `${says}. ${CLOSED_LISTENER_ADVICE}`), cause: 'closed-listener' }
    : failedCheck(name, says);
}
