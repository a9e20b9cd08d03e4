import { getHost } from '../../../core/aws/alias.ts';
import { formatScalingProgress, getMinimumHealthy, isServiceUp } from '../../../core/aws/capacity.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { Result } from '../../../core/base/result.ts';
import { formatCount } from '../../../core/base/units.ts';
import { getStepData } from '../../../core/engine/step-result.ts';
import { getAwaitedCount } from '../../../core/plan/load.ts';
import { scaleOut } from '../../../core/steps/scale-out/definition.ts';
import { switchTraffic } from '../../../core/steps/switch-traffic/definition.ts';
import { verify as definition, type VerifyData } from '../../../core/steps/verify/definition.ts';
import { type AlarmsObservation, observeAlarms } from '../../aws/alarms.ts';
import { classifyAddresses, findSideByHeader } from '../../aws/traffic.ts';
import { type ProbeResponse, resolveFirstAddress, resolveWith, sendHttpsRequest, sleep } from '../../aws/web.ts';
import { getClientOptions } from '../../base/client-options.ts';
import { STANDARD_RETRY } from '../../base/clients.ts';
import { tryCallWithin } from '../../base/deadline.ts';
import { type Failure, tryCall } from '../../base/errors.ts';
import {
  countConsecutivePasses,
  isSpreadOverInvocations,
  streakDuration_s,
  streakEvents,
} from '../../engine/consecutive-checks.ts';
import type { Decision, Step, StepChange, StepContext } from '../../engine/runner/step.ts';
import { type CapacityAction, findCapacityGap, formatUnsetBounds } from '../capacity-change.ts';
import { EMPTY_GOAL_OBSERVATION, type GoalObservation, observeGoal } from '../goal-state.ts';
import { decideIfMovedBack, writerEvents } from '../moved-back.ts';
import { setStandbyCapacity } from '../prewarm/step.ts';
import { isHomeSilent, needsResponseToLocateUsers } from '../users.ts';

const REQUEST_TIMEOUT_MS = 3_000;
/**
 * Users are served by then. So a throttled CloudWatch gets time for some more tries, and a silent one delays nothing.
 */
const ALARMS_TIMEOUT_MS = 5_000;
const NO_ALARMS = { ok: true, value: { firing: [], missing: [] } } as const;

export interface Verification {
  /** The first fault, or undefined if there was none. */
  readonly fault: string | undefined;
  readonly checks: number;
  /** Resolvers that did not answer in every check. */
  readonly silentResolvers: readonly string[];
  /**
   * When a write was first served through the new answer, UTC. Undefined if no write address is configured, or no write
   * was served.
   */
  readonly writtenAt: string | undefined;
  /** A failure means that CloudWatch did not say which alarms ring. */
  readonly alarms: Result<AlarmsObservation, Failure>;
  readonly goal: GoalObservation;
}

/**
 * Checks what users get: the health address through every resolver that answers, N times in a row, then a write to the
 * new writer. The whole goal of the plan must still stand too. Capacity that was taken away is set again, because users
 * are already there.
 */
export const verify: Step<Verification, CapacityAction, VerifyData> = {
  definition,
  limit_s: (app) => app.verify.within_minutes * 60 + (isSpreadOverInvocations(app) ? streakDuration_s(app) : 0),
  delaysUsers: true,
  atLimit: 'pause',
  observe: async (context) => {
    const { app } = context;
    const { to } = context.operation.plan;
    let checks = 0;
    const silent = new Set<string>();
    const checksPerInvocation = isSpreadOverInvocations(app) ? 1 : app.verify.inARow;
    for (let checkIndex = 0; checkIndex < checksPerInvocation; checkIndex += 1) {
      if (checkIndex > 0) await sleep(app.verify.every_s * 1000);
      const { fault, ...observation } = await checkHealthOnce(context);
      for (const resolver of observation.silentResolvers) silent.add(resolver);
      if (fault !== undefined) {
        const goal = await observeGoal(context);
        return { fault, checks, silentResolvers: [...silent], writtenAt: undefined, alarms: NO_ALARMS, goal };
      }
      checks += 1;
    }
    if (isSpreadOverInvocations(app)) checks = countConsecutivePasses(context);
    if (checks < app.verify.inARow) {
      return {
        fault: undefined,
        checks,
        silentResolvers: [...silent],
        writtenAt: undefined,
        alarms: NO_ALARMS,
        goal: EMPTY_GOAL_OBSERVATION,
      };
    }
    // Checked last, so that alarms of the first minutes have time to clear, and a reverted step has time to show.
    const [write, alarms, goal] = await Promise.all([
      checkWrite(app),
      tryCallWithin(
        ALARMS_TIMEOUT_MS,
        'CloudWatch',
        observeAlarms(to, getClientOptions(app, STANDARD_RETRY), app.verify.alarms),
      ),
      observeGoal(context),
    ]);
    const problem = write.fault ?? (alarms.ok ? formatRingingAlarms(alarms.value) : undefined);
    return { fault: problem, checks, silentResolvers: [...silent], writtenAt: write.at, alarms, goal };
  },
  // A failed write or an alarm does not end the row.
  eventsToRecord: ({ fault, checks, goal }, context) => [
    ...streakEvents(checks === 0 ? fault : undefined, context),
    ...writerEvents(goal, context),
  ],
  decide: decideVerification,
  perform: setStandbyCapacity,
};

export function decideVerification(observation: Verification, context: Context): Decision<CapacityAction, VerifyData> {
  const { app } = context;
  const movedBackDecision = decideIfMovedBack(observation.goal, context);
  if (movedBackDecision !== undefined) return movedBackDecision;
  const capacity = evaluateCapacity(observation.goal, context);
  if (capacity.changes.length > 0) return { do: 'change', changes: capacity.changes };
  const problem = [observation.fault, ...observation.goal.regressions, ...capacity.short].filter(
    (fault) => fault !== undefined,
  );
  if (problem.length > 0) return { do: 'wait', why: problem.join('; ') };
  const { inARow, every_s } = app.verify;
  if (observation.checks < inARow)
    return { do: 'wait', why: `${observation.checks} of ${formatCount(inARow, 'check')} in a row`, every_s };
  const writeText = observation.writtenAt === undefined ? 'no write address is configured' : 'a write was served';
  const answering = app.verify.resolvers.filter((resolver) => !observation.silentResolvers.includes(resolver));
  // If every resolver was silent once, each of them has also answered.
  const resolvers = answering.length === 0 ? app.verify.resolvers : answering;
  const checks = `${observation.checks} health checks in a row through ${resolvers.join(', ')}`;
  const unverified = [...observation.goal.unobserved, ...capacity.unseen, ...listUnreadAlarms(observation)];
  const starting = capacity.starting.length === 0 ? '' : `; still starting: ${capacity.starting.join('; ')}`;
  const unchecked = unverified.length === 0 ? '' : `; NOT CHECKED again: ${unverified.join(', ')}`;
  return {
    do: 'done',
    outcome: 'done',
    detail: `${checks}; ${writeText}${formatSilentResolvers(observation)}${starting}${unchecked}${formatMissingAlarms(observation)}${formatUnsetBounds(capacity.bounds)}`,
    data: {
      writtenAt: observation.writtenAt ?? null,
      checks: observation.checks,
      starting: capacity.starting,
      unseen: unverified,
      silent: observation.silentResolvers,
      bounds: capacity.bounds,
    },
  };
}

type Context = Pick<StepContext, 'app' | 'operation' | 'elapsed_s' | 'now_ms'>;

interface CapacityEvaluation extends Readonly<Record<'short' | 'starting' | 'bounds' | 'unseen', string[]>> {
  readonly changes: StepChange<CapacityAction>[];
}

/** Users are served, and enough tasks ran when they were let in: an ECS that stays silent longer is reported, not waited for. */
const MAX_UNOBSERVED_S = 60;

/**
 * Returns which capacity to set again, which is too small to let users in, and which is enough while the rest starts.
 */
function evaluateCapacity(
  { capacity, loweredBy }: GoalObservation,
  { app, operation, elapsed_s }: Context,
): CapacityEvaluation {
  const results: CapacityEvaluation = { changes: [], short: [], starting: [], bounds: [], unseen: [] };
  const wereBoundsUnset = (getStepData(operation, scaleOut)?.bounds ?? []).length > 0;
  for (const [index, service] of app.services.entries()) {
    const serviceObservation = capacity[index];
    if (serviceObservation === undefined) continue;
    if (!serviceObservation.known) {
      if (elapsed_s < MAX_UNOBSERVED_S)
        results.short.push(`${service.name} cannot be seen (${serviceObservation.why})`);
      else results.unseen.push(`the tasks of ${service.name} (${serviceObservation.why})`);
      continue;
    }
    const required = service.active;
    const revertedBy =
      loweredBy[service.name] ?? (wereBoundsUnset ? undefined : 'not by its scaling: a person or another tool');
    const { change, boundsProblem, isHeld } = findCapacityGap(
      service,
      serviceObservation.value,
      required,
      operation.steps.get('verify'),
      revertedBy,
    );
    if (change !== undefined && isHeld !== true) results.changes.push(change);
    if (boundsProblem !== undefined) results.bounds.push(boundsProblem);
    const progress = formatScalingProgress(serviceObservation.value, required.desired);
    const awaitedCount = getAwaitedCount(service, operation);
    if (isHeld !== true && !isServiceUp(serviceObservation.value, getMinimumHealthy(awaitedCount, app.enough_percent)))
      results.short.push(progress);
    else if (!isServiceUp(serviceObservation.value, required.desired)) results.starting.push(progress);
  }
  return results;
}

const formatSilentResolvers = ({ silentResolvers }: Pick<Verification, 'silentResolvers'>): string =>
  silentResolvers.length === 0 ? '' : `; did not always answer: ${silentResolvers.join(', ')}`;

type HealthCheckResult = Pick<Verification, 'fault' | 'silentResolvers'>;

/**
 * Checks once, by the rule of `switch-traffic`: at least one resolver must answer, and all that do must agree that all
 * is well.
 */
export async function checkHealthOnce(context: StepContext): Promise<HealthCheckResult> {
  const { app } = context;
  const { verify: rules, traffic } = app;
  const silentResolvers: string[] = [];
  const tryResolve = (resolver: string, name: string): Promise<readonly string[] | undefined> =>
    resolveWith(resolver, name, REQUEST_TIMEOUT_MS).catch(() => undefined);
  const results = await Promise.all(
    rules.resolvers.map(async (resolver) => {
      const [addresses, home = [], standby = []] = await Promise.all([
        tryResolve(resolver, getHost(app)),
        // Home's name may be as lost as home is.
        tryResolve(resolver, traffic.home.target),
        tryResolve(resolver, traffic.standby.target),
      ]);
      if (addresses === undefined) {
        silentResolvers.push(resolver);
        return undefined;
      }
      const [address] = addresses;
      if (address === undefined) return `${resolver} has no answer for ${traffic.record}`;
      const answer = await requestAt('GET', rules.healthUrl, address);
      if (typeof answer === 'string') return answer;
      const side = findSideByHeader(answer, app) ?? classifyAddresses(addresses, { home, standby });
      const isAtStandby =
        side === 'standby' ||
        getStepData(context.operation, switchTraffic)?.isShared === true ||
        (needsResponseToLocateUsers(context) && (await isHomeSilent(app)));
      if (!isAtStandby) return `${resolver} answers ${addresses.join(', ')}: ${side}, not the standby`;
      return findStatusProblem(rules.healthUrl, answer);
    }),
  );
  const noAnswerText = `none of the resolvers ${rules.resolvers.join(', ')} answered`;
  return {
    fault: silentResolvers.length === results.length ? noAnswerText : results.find((fault) => fault !== undefined),
    silentResolvers,
  };
}

export async function checkWrite(
  app: ApplicationConfig,
): Promise<{ fault: string | undefined; at: string | undefined }> {
  const { writeUrl, resolvers } = app.verify;
  if (writeUrl === undefined) return { fault: undefined, at: undefined };
  const address = await resolveFirstAddress(resolvers, new URL(writeUrl).hostname, REQUEST_TIMEOUT_MS);
  if (address === undefined) return { fault: `${resolvers.join(', ')} have no address for ${writeUrl}`, at: undefined };
  const answer = await requestAt('POST', writeUrl, address);
  if (typeof answer === 'string') return { fault: answer, at: undefined };
  const problem = findStatusProblem(writeUrl, answer);
  return { fault: problem, at: problem === undefined ? answer.at : undefined };
}

const formatMissingAlarms = ({ alarms }: Pick<Verification, 'alarms'>): string =>
  !alarms.ok || alarms.value.missing.length === 0
    ? ''
    : `; NOT CHECKED, no such alarm: ${alarms.value.missing.join(', ')}`;

const listUnreadAlarms = ({ alarms }: Pick<Verification, 'alarms'>): readonly string[] =>
  alarms.ok ? [] : [`the CloudWatch alarms (${alarms.failure.text})`];

const formatRingingAlarms = ({ firing }: AlarmsObservation): string | undefined =>
  firing.length === 0 ? undefined : `in alarm: ${firing.join(', ')}`;

async function requestAt(method: 'GET' | 'POST', url: string, address: string): Promise<ProbeResponse | string> {
  const result = await tryCall(sendHttpsRequest(method, url, address, REQUEST_TIMEOUT_MS));
  return result.ok ? result.value : `${url} at ${address}: ${result.failure.text}`;
}

const findStatusProblem = (url: string, answer: ProbeResponse): string | undefined =>
  answer.status >= 200 && answer.status < 300
    ? undefined
    : `${url} answered HTTP ${answer.status}: ${answer.body.slice(0, 120)}`;
