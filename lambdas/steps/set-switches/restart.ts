import { planServiceStop } from '../../../core/aws/capacity.ts';
import type { PendingChange } from '../../../core/aws/changes.ts';
import { formatCountNouns, getComputeRules } from '../../../core/compute/kinds.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { secondsSince } from '../../../core/operation/waiting.ts';
import { wasStopRequested } from '../../../core/steps/fence/verdict.ts';
import {
  isTargetRestarted,
  isWriterMoved,
  listRestartedServices,
  shouldStartAfterPromotion,
} from '../../../core/steps/set-switches/restart.ts';
import { toFailureCause } from '../../base/errors.ts';
import type { SwitchReading } from '../../drivers/switches.ts';
import { wasChangeTried } from '../../runner/perform.ts';
import type { Decision, Step, StepChange, StepContext } from '../../runner/step.ts';
import { type CapacityAction, createCapacityChange } from '../capacity-change.ts';
import { setStandbyCapacity } from '../prewarm/step.ts';
import { observeStartingServices, type StartingServices } from '../scale-out/observe.ts';
import { decideScaleOut } from '../scale-out/step.ts';
import { POLL_INTERVAL_S, setSwitches, waitForEarlierStep } from './step.ts';

interface RestartObservation {
  readonly readings: readonly SwitchReading[];
  /** The target region's services. Undefined unless the step restarts them. */
  readonly services: StartingServices | undefined;
}
type RestartDecision = Decision<PendingChange | CapacityAction>;

const ID = setSwitches.definition.id;
/** How long to wait for the old tasks to stop after a `switches` entry was set. Users are down meanwhile. */
const STOP_WAIT_S = 130;

/**
 * Extends `set-switches` to restart tasks that would stay connected to an old database that still accepts writes. The
 * target's services stay at 0 until every switch has settled, and then start with the plan's counts. In a planned move,
 * the fence has already stopped them. A forced move stops them here, best effort.
 */
export const setSwitchesWithRestart: Step<RestartObservation, PendingChange | CapacityAction> = {
  ...setSwitches,
  observe: async (context, previous) => {
    const before = previous?.observation.services && { ...previous, observation: previous.observation.services };
    const [readings, services] = await Promise.all([
      setSwitches.observe(context),
      isTargetRestarted(context.operation) ? observeStartingServices(context, before) : undefined,
    ]);
    return { readings, services };
  },
  listEventsToRecord: ({ readings, services }, context) => {
    const events = setSwitches.listEventsToRecord?.(readings, context) ?? [];
    if (events.length > 0 || services === undefined || findRelease(context.operation) !== undefined) return events;
    if (decideBeforeStart(readings, services, context) !== undefined) return [];
    const note = { kind: 'target-released', unstopped: planStop(services, context).unstopped } as const;
    return [{ type: 'step-noted', by: `step:${ID}`, data: { step: ID, note } }];
  },
  decide: ({ readings, services }, context) => {
    const switchDecision = setSwitches.decide(readings, context);
    if (services === undefined) return switchDecision;
    const release = findRelease(context.operation);
    if (release === undefined)
      return (
        decideBeforeStart(readings, services, context) ?? {
          ...waitForEarlierStep(`the ${formatCountNouns(context.app)} start next`),
          every_s: 1,
        }
      );
    return switchDecision.do === 'done'
      ? decideStart(services, release, switchDecision.detail, context)
      : switchDecision;
  },
  perform: (action, context) => ('apply' in action ? action.apply() : setStandbyCapacity(action, context, ID)),
  handleRefusal: (action, failure) =>
    'capacity' in action && action.capacity.desired === 0
      ? { do: 'retry', note: { kind: 'fence-refused', isInTarget: true, ...toFailureCause(failure) } }
      : undefined,
};

interface Release {
  readonly at: string;
  readonly unstopped: readonly string[];
}

const findNewestNote = ({ notes }: Operation): Operation['notes'][number] | undefined =>
  notes.findLast(({ note }) => note.kind === 'switch-seen' || note.kind === 'target-released');

/** Returns since when the target's tasks may start. If another tool reverts a `switches` entry, they must stop again. */
function findRelease(operation: Operation): Release | undefined {
  const newest = findNewestNote(operation);
  return newest?.note.kind === 'target-released' ? { at: newest.at, unstopped: newest.note.unstopped } : undefined;
}

/**
 * Returns the changes that stop the target's services, and the services still running. Draining tasks count as stopped,
 * because they get no new requests.
 */
function planStop(
  observations: StartingServices,
  { app, operation }: StepContext,
): { readonly changes: readonly StepChange<CapacityAction>[]; readonly unstopped: readonly string[] } {
  const states = listRestartedServices(operation.plan, app).map((service) => {
    const observed = observations[app.services.indexOf(service)];
    if (observed?.known !== true) return { unstopped: service.name };
    const { desired, running } = observed.value;
    const capacity = planServiceStop(observed.value, getComputeRules(service).scalingPartsToSuspend);
    return {
      change: capacity && createCapacityChange(service, observed.value, capacity),
      unstopped: desired + running > 0 ? service.name : undefined,
    };
  });
  return {
    changes: states.flatMap(({ change }) => change ?? []),
    unstopped: states.flatMap(({ unstopped }) => unstopped ?? []),
  };
}

/** Returns what must happen before the tasks start, or undefined if they may. */
function decideBeforeStart(
  readings: readonly SwitchReading[],
  services: StartingServices,
  context: StepContext,
): RestartDecision | undefined {
  const { app, now_ms, operation, state } = context;
  const { plan, steps } = operation;
  const switchDecision = setSwitches.decide(readings, context);
  if (switchDecision.do === 'change') return switchDecision;
  if (steps.get('scale-out')?.status === 'running') return waitForEarlierStep('the scale-out is ending');
  const { changes, unstopped } = planStop(services, context);
  const setAt = findNewestNote(operation)?.at;
  const isWaitOver = setAt !== undefined && secondsSince(setAt, now_ms) >= STOP_WAIT_S;
  // Stop retrying the scale-in while a `switches` entry needs a person, because retries would hide that problem.
  const isSwitchStuck = switchDecision.do === 'pause' || readings.some(({ result }) => !result.ok);
  const shouldRepeat = setAt !== undefined && !isWaitOver && !isSwitchStuck && unstopped.length > 0;
  const dueChanges = changes.filter((change) => shouldRepeat || !wasChangeTried(change, state));
  if (dueChanges.length > 0) return { do: 'change', changes: dueChanges };
  if (switchDecision.do !== 'done') return switchDecision;
  if (unstopped.length > 0 && !isWaitOver) {
    const why = `older ${formatCountNouns(context.app)} may still run in ${plan.to}: ${unstopped.join(', ')}`;
    return { do: 'wait', why, every_s: POLL_INTERVAL_S, ignoresTimeLimit: true };
  }
  return shouldStartAfterPromotion(app) && !isWriterMoved(operation)
    ? waitForEarlierStep(`the ${formatCountNouns(context.app)} in ${plan.to} start when their database takes writes`)
    : undefined;
}

function decideStart(
  services: StartingServices,
  { at, unstopped }: Release,
  switchesText: string,
  context: StepContext,
): RestartDecision {
  const { app, now_ms, operation } = context;
  const { plan, steps } = operation;
  if (wasStopRequested(operation)) {
    const why = `The switches point to ${plan.to} now. Start the application there, and leave it stopped in ${plan.from}. Does it run?`;
    return { do: 'pause', why, options: { isQuestion: true } };
  }
  if (listRestartedServices(plan, app).length === 0) return { do: 'done', outcome: 'done', detail: switchesText };
  // If people skipped `scale-out`, they have accepted low capacity, so do not wait for more.
  const enough_percent = steps.get('scale-out')?.outcome === 'skipped' ? 1 : app.enough_percent;
  const startContext = { ...context, app: { ...app, enough_percent }, elapsed_s: secondsSince(at, now_ms) };
  const decision = decideScaleOut(services, startContext);
  if (decision.do === 'wait') return isWriterMoved(operation) ? decision : waitForEarlierStep(decision.why);
  if (decision.do !== 'done') return decision;
  // Keep polling `switches` until the writer has moved, because the workers start right after this step.
  if (!isWriterMoved(operation))
    return waitForEarlierStep(`the new ${formatCountNouns(context.app)} wait for their database`);
  if (unstopped.length === 0)
    return {
      do: 'done',
      outcome: 'done',
      detail: `${switchesText}; new ${formatCountNouns(context.app)}: ${decision.detail}`,
    };
  const detail = `${switchesText}; NOT RESTARTED: ${unstopped.join(', ')}, whose older ${formatCountNouns(context.app)} may write to the old database`;
  return { do: 'done', outcome: 'unconfirmed', detail };
}
