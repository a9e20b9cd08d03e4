/** The open failures of promotes. Each ends only with a try that could have shown it, or with the part that failed. */
import * as v from 'valibot';
import { DrillStepCheckData } from '../base/check-results.ts';
import type { ApplicationConfig, ServiceConfig } from '../base/config/schema.ts';
import { servesBoth } from '../base/config/serves.ts';
import { mayMove } from '../base/mode.ts';
import { getStepRules } from '../base/step-rules.ts';
import type { DrillResults, MoveFailure } from '../events/standby-evidence.ts';
import type { Operation } from '../operation/operation.ts';
import { isServedOnlyByWorkers, isServerless, isWorkerService } from '../plan/capacity/capacity-calls.ts';
import { findOwnStep } from '../plan/own-steps.ts';
import { isMove, isMoveFromHome } from '../plan/plan.ts';
import { getApprovedApp } from '../plan/terms.ts';
import { listMoveFaults } from './move-faults.ts';

/** Returns the failures that are open after a drill or a move has ended. Pure. */
export function updateMoveFailures(open: readonly MoveFailure[], operation: Operation): readonly MoveFailure[] {
  if (!isMove(operation.plan)) return open.filter((failure) => !isEndedByDrill(failure, operation));

  const found = listMoveFaults(operation);
  // A step that fails anew replaces its earlier failure only if the same try ends both.
  const getKey = ({ step, drillStep, shortages, isChangeDenied }: MoveFailure): string =>
    JSON.stringify([step, drillStep, shortages?.map(({ service, count }) => [service, count]), isChangeDenied]);
  const earlier = open.filter((failure) => !found.map(getKey).includes(getKey(failure)));
  return [...found, ...earlier].filter((failure) => !isEndedByMove(failure, operation, found));
}

function isEndedByMove(failure: MoveFailure, move: Operation, found: readonly MoveFailure[]): boolean {
  const { step, shortages, isChangeDenied } = failure;
  if (!isMoveFromHome(move.plan)) return false;
  // `scale-out` may leave tasks to start behind the users. Only `verify` waits for every service.
  if (shortages !== undefined) return move.steps.get('verify')?.outcome === 'done';

  const { acts = [], outcome } = move.steps.get(step) ?? {};
  if (outcome === undefined || outcome === 'skipped' || outcome === 'failed') return false;
  if (found.some((other) => other.step === step)) return false;
  return !isChangeDenied || acts.length > 0 || outcome === 'not-needed';
}

function isEndedByDrill(failure: MoveFailure, drill: Operation): boolean {
  const app = getApprovedApp(drill);
  const state = failure.drillStep && drill.steps.get(failure.drillStep);
  if (!app || !state || drill.abort || !canDrillShow(app, failure)) return false;

  const checks = v.is(DrillStepCheckData, state.data) ? state.data.checks : [];
  const hasPassed = checks.length > 0 && checks.every(({ result }) => result === 'pass' || result === 'warn');
  const wasStarted = ({ service, count }: RequiredStart): boolean =>
    state.acts.some(
      ({ act }) => act.kind === 'set-capacity' && act.service.name === service.name && act.capacity.desired >= count,
    );
  return hasPassed && listRequiredStarts(app, failure).every(wasStarted);
}

interface RequiredStart {
  readonly service: ServiceConfig;
  readonly count: number;
}

/** Returns the tasks that a drill must start, as far as the present muster.yaml still asks for them. */
export const listRequiredStarts = (app: ApplicationConfig, { shortages = [] }: MoveFailure): readonly RequiredStart[] =>
  shortages.flatMap(({ service: name, count }) => {
    const service = app.services.find((candidate) => candidate.name === name);
    return service === undefined ? [] : { service, count: Math.min(count, service.active.desired) };
  });

/** Returns whether a drill of this application can try what failed, at least with the right keys under `drill`. */
export function canDrillShow(app: ApplicationConfig, failure: MoveFailure): boolean {
  const canGrow = ({ service }: RequiredStart): boolean =>
    !isWorkerService(service) && !isServerless(service) && service.idle.desired < service.active.max;
  switch (failure.drillStep) {
    case 'scale-test':
      return !servesBoth(app) && listRequiredStarts(app, failure).every(canGrow);
    case 'health-checks': {
      const mayMeetMaintenancePage = app.listener !== undefined && app.drill?.host === undefined;
      return !mayMeetMaintenancePage && app.verify.needsWriter !== true && !isServedOnlyByWorkers(app);
    }
    default:
      return failure.drillStep !== undefined;
  }
}

/** Returns the failures whose part is still in muster.yaml, and whose end its mode allows. */
export const listMoveFailures = (app: ApplicationConfig, { moveFailures = [] }: DrillResults): readonly MoveFailure[] =>
  moveFailures.filter((failure) => !isPartRemoved(app, failure) && (mayMove(app) || canDrillShow(app, failure)));

function isPartRemoved(app: ApplicationConfig, failure: MoveFailure): boolean {
  if (failure.region !== app.standby) return true;
  if (failure.shortages !== undefined) return listRequiredStarts(app, failure).length === 0;

  const { ownStepPoint } = getStepRules(failure.step);
  return ownStepPoint !== undefined && findOwnStep(ownStepPoint, app, { kind: 'promote' })?.function === undefined;
}
