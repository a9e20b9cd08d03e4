import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { getTrafficTtl_s } from '../../../core/base/config/traffic-zone.ts';
import { hasReachedGoal } from '../../../core/engine/goal-state.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import type { StepInput, StepResult } from '../../../core/engine/protocol.ts';
import { secondsSince } from '../../../core/engine/waiting.ts';
import { COUNTED_CHECKS } from '../../../core/plan/checks.ts';
import type { Plan } from '../../../core/plan/plan.ts';
import { setRotation as definition } from '../../../core/steps/set-rotation/definition.ts';
import { findRotationObstacle } from '../../../core/steps/set-rotation/obstacle.ts';
import { DNS_PROPAGATION_S, ROUTE_53_TIMEOUT_MS } from '../../aws/records.ts';
import { observeTraffic } from '../../aws/traffic.ts';
import { createBestEffortRetry } from '../../base/clients.ts';
import type { AwsCallFailure } from '../../base/errors.ts';
import { tryCall } from '../../base/errors.ts';
import type { PollDependencies } from '../../engine/runner/dependencies.ts';
import { tryPassNoReturn } from '../../engine/runner/no-return.ts';
import { pollStep } from '../../engine/runner/poll.ts';
import type { Decision, Step, StepContext } from '../../engine/runner/step.ts';
import { endOperation, requireOperation, STOP_RESULT } from '../../engine/runner/step-events.ts';
import { observeAppDatabase } from '../../plan/observe.ts';
import { probeHealth } from '../../plan/observe-front-doors.ts';
import { readPin, setPin } from '../../traffic/rotation.ts';

type Rotation = NonNullable<Plan['rotation']>;

type RotationObservation =
  | { readonly phase: 'unread'; readonly failure: AwsCallFailure }
  | { readonly phase: 'to-change'; readonly obstacle: string | undefined }
  /** `isUnconfirmed`: a resolver still leads to a standby that is out. */
  | { readonly phase: 'changed'; readonly isUnconfirmed: boolean };

const PROBE_TIMEOUT_MS = 3_000;
/** Tasks that have just started may need some checks of their load balancer. */
const OBSTACLE_WAIT_S = 60;

function getRotation({ plan }: Operation): Rotation {
  if (plan.rotation === undefined) throw new Error(`the plan of this ${plan.kind} names no health check`);
  return plan.rotation;
}

const findChangedAt = ({ notes }: Operation): string | undefined =>
  notes.find(({ note }) => note.kind === 'rotation-set')?.at;
const getPropagation_s = ({ traffic }: ApplicationConfig): number => getTrafficTtl_s(traffic) + DNS_PROPAGATION_S;

async function findObstacle(app: ApplicationConfig, isOut: boolean): Promise<string | undefined> {
  const [home, standby, database] = await Promise.all([
    probeHealth(app, 'home', PROBE_TIMEOUT_MS, COUNTED_CHECKS),
    probeHealth(app, 'standby', PROBE_TIMEOUT_MS, COUNTED_CHECKS),
    observeAppDatabase(app, undefined, {
      home_ms: PROBE_TIMEOUT_MS,
      standbyRetry: createBestEffortRetry(PROBE_TIMEOUT_MS),
    }),
  ]);
  return findRotationObstacle(app, isOut, { home, standby, database });
}

async function observe({ configuredApp: app, now_ms, operation }: StepContext): Promise<RotationObservation> {
  const { healthCheckId, isOut } = getRotation(operation);
  const changedAt = findChangedAt(operation);
  const pin = await tryCall(readPin(app, healthCheckId, ROUTE_53_TIMEOUT_MS));
  // Once Route 53 has the change, it works without the API.
  if (!pin.ok && changedAt === undefined) {
    // The API may be lost with the very region that would gain users. Then people must not wait for it.
    const obstacle = await findObstacle(app, isOut);
    return obstacle === undefined ? { phase: 'unread', failure: pin.failure } : { phase: 'to-change', obstacle };
  }
  if (pin.ok && pin.value !== isOut) return { phase: 'to-change', obstacle: await findObstacle(app, isOut) };
  const isDue = isOut && secondsSince(changedAt, now_ms) >= getPropagation_s(app);
  const routing = isDue ? await observeTraffic(app) : undefined;
  const { answer, isPartlyElsewhere } = routing?.known
    ? routing.value
    : { answer: 'neither', isPartlyElsewhere: undefined };
  return { phase: 'changed', isUnconfirmed: answer === 'standby' || (answer === 'mixed' && !isPartlyElsewhere) };
}

function decide(observation: RotationObservation, context: StepContext): Decision<Rotation> {
  const { configuredApp: app, elapsed_s, now_ms, operation, state } = context;
  const rotation = getRotation(operation);
  const { healthCheckId, isOut, region } = rotation;
  if (observation.phase === 'unread') {
    const { kind, text } = observation.failure;
    if (kind === 'refused')
      return { do: 'pause', why: `Route 53 does not show the health check ${healthCheckId}: ${text}` };
    return {
      do: 'wait',
      why: `the Route 53 API does not answer (${text}). Muster keeps trying`,
      every_s: 30,
      ignoresTimeLimit: true,
      waitsFor: 'route53-api',
    };
  }
  if (observation.phase === 'to-change') {
    const { obstacle } = observation;
    if (obstacle === undefined) {
      const act = { kind: 'set-rotation', healthCheck: healthCheckId, region, isOut } as const;
      const [before, after] = isOut ? ['watching', 'pinned'] : ['pinned', 'watching'];
      const change = {
        resource: { kind: 'health-check', name: healthCheckId },
        region: 'global',
        before,
        after,
      } as const;
      return { do: 'change', changes: [{ action: rotation, act, change, closesAbort: true }] };
    }
    return elapsed_s < OBSTACLE_WAIT_S
      ? { do: 'wait', why: obstacle }
      : { do: 'pause', why: `${obstacle}, so Muster sends no users there` };
  }
  const waited_s = secondsSince(findChangedAt(operation), now_ms);
  // A check that was enabled a moment ago needs as long to pass.
  if (waited_s < getPropagation_s(app) * (observation.isUnconfirmed ? 2 : 1))
    return { do: 'wait', why: 'resolvers may still have the old answer' };
  if (observation.isUnconfirmed)
    return {
      do: 'done',
      outcome: 'unconfirmed',
      detail: `the health check of ${region} is pinned, but DNS still sends users there. Route 53 does that if ${app.home} fails too, or if a record set lacks the health check`,
    };
  const detail = isOut
    ? `Route 53 sends all users of ${operation.application} to ${app.home}. ${region} is OUT`
    : `Route 53 sends users of ${operation.application} to ${app.home} and ${region} again`;
  return { do: 'done', outcome: (state?.acts.length ?? 0) > 0 ? 'done' : 'adopted', detail };
}

const changePin: Step<RotationObservation, Rotation> = {
  definition,
  getTimeLimit_s: (app) => 10 * 60 + 2 * getPropagation_s(app),
  atLimit: 'pause',
  pollInterval_s: 5,
  needsVerifiedVotes: () => true,
  observe,
  listEventsToRecord: ({ phase }, { operation }) =>
    phase === 'changed' && findChangedAt(operation) === undefined
      ? [
          {
            type: 'step-noted',
            by: 'step:set-rotation',
            data: { step: 'set-rotation', note: { kind: 'rotation-set' } },
          },
        ]
      : [],
  decide,
  perform: ({ healthCheckId, isOut }, { configuredApp }) => setPin(configuredApp, healthCheckId, isOut),
};

/** The last step of a take-out and of a put-back. The operation ends with it. */
export async function setRotation(input: StepInput, deps: PollDependencies): Promise<StepResult> {
  const result = await pollStep(changePin, input, deps);
  if (result.status !== 'done') return result;
  const operation = await requireOperation(deps, input.operation);
  if (!(await tryPassNoReturn(deps, operation, 'set-rotation', { kind: 'end-operation' }, 'ended'))) return STOP_RESULT;
  const outcome = hasReachedGoal(operation, 'set-rotation') ? 'succeeded' : 'failed';
  await endOperation(deps, operation.id, 'set-rotation', {
    outcome,
    why: operation.steps.get('set-rotation')?.detail ?? '',
  });
  return result;
}
