import type { PlanChoice } from '../../../core/events/events.ts';
import type { StepState } from '../../../core/operation/folds/steps.ts';
import { findPartnerWait } from '../../../core/operation/groups/partner-wait.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { isOutage } from '../../../core/plan/placement/users.ts';
import { isMoveFromHome } from '../../../core/plan/plan.ts';
import { formatSkipEffect } from '../../../core/slack/messages/choices.ts';
import { findWayBack } from '../../../core/steps/diagnosis/way-back.ts';
import type { RunningApplication } from '../../world/applications.ts';
import type { Stage } from '../stage.ts';
import { readTruth } from '../truth/truth.ts';

/** After a total loss Muster only warns. Of its warnings, a failing target is the one that makes a move pointless. */
const findObjection = ({ facts }: PlanChoice): string | undefined =>
  facts.stay ??
  facts.assessment?.objections.find(({ code }) => code === 'target-fails' || code === 'target-database-fails')?.says;

/** Returns the plans in a requester's newest dialog. The proposed one comes first. */
function listChoices({ world }: Stage, app: RunningApplication, requester: string): readonly PlanChoice[] {
  const operations = world.operationIds().flatMap((id) => world.operation(id) ?? []);
  const draft = operations.findLast(
    ({ application, request }) => application === app.name && request.requester === requester,
  );
  return draft?.request.choices ?? [];
}

/** Returns why a requester's newest dialog proposes not to move, if it does. */
export const findReasonToStay = (stage: Stage, requester: string): string | undefined =>
  listChoices(stage, stage.app, requester)[0]?.facts.stay;

/**
 * Returns the method that people choose after reading the dialog. If Muster objects to the wanted method and writes are
 * failing, they take a method without an objection. Throws if they decide not to move.
 */
export function chooseMethod(stage: Stage, app: RunningApplication, wanted: string, requester: string): string {
  const choices = listChoices(stage, app, requester);
  const preferred = choices.find(({ choice }) => choice === wanted) ?? choices[0];
  const objection = preferred && findObjection(preferred);
  if (objection === undefined) return wanted;
  const other = choices.find((choice) => findObjection(choice) === undefined);
  if (other !== undefined && readTruth(stage.world, app).failingShare > 0) return other.choice;
  throw new Error(`people heed the objection: ${objection}`);
}

/** The steps that let users into the new region. Their Skip dialog warns that users stay where they cannot be served. */
export const STEPS_THAT_ADMIT_USERS = ['switch-listener', 'switch-traffic'] as const;

/** Several questions say that Skip is right if the target only needs the writer. The team knows whether it does. */
const SKIP_FOR_WRITER_HINT = /(lack|needs) the writer/;

/** Returns whether Skip would part a serving application from a partner that has no move, which the question warns of. */
function wouldStrandPartner(stage: Stage, app: RunningApplication, operation: Operation): boolean {
  const partner = stage.world.applications.find(({ name }) => name === findPartnerWait(operation)?.partner);
  return partner !== undefined && stage.findOpenOperation(partner) === undefined && readTruth(stage.world, app).isWell;
}

/**
 * Returns the decision of people who meant to skip a paused step but read its message first. They may retry or abort
 * instead, if the fault persists or the outage is over.
 */
export function reconsiderSkip(
  stage: Stage,
  app: RunningApplication,
  operation: Operation,
  { step, pause }: StepState,
): 'skip' | 'retry' | 'abort' {
  const { facts, noReturn, plan } = operation;
  // Skip needs accelerated recovery or work by hand, and helps no user without them.
  if (pause?.waitsFor !== undefined) return 'retry';
  const hasOutageEnded = facts.users !== undefined && isOutage(facts.users) && readTruth(stage.world, app).isWell;
  if (pause?.cause === 'gate' && noReturn === undefined && isMoveFromHome(plan) && hasOutageEnded) return 'abort';
  if (wouldStrandPartner(stage, app, operation)) return 'abort';
  const question = `${pause?.why} ${formatSkipEffect({ step, pause }, plan, app.config)}`;
  if (SKIP_FOR_WRITER_HINT.test(question) && app.lacksOnlyWriter(plan.to)) return 'skip';
  const isBroken =
    stage.isHindered('capacity', 'database', 'routing') ||
    app.entrances.some(({ application }) => application.faultShare(plan.to) > 0);
  if (!isBroken) return 'skip';
  if (STEPS_THAT_ADMIT_USERS.some((one) => one === step)) return 'retry';
  const isObjection = step === 'preflight' || pause?.cause === 'gate' || (step === 'scale-out' && !plan.forced);
  return isObjection && noReturn === undefined ? 'abort' : 'skip';
}

/** Returns the choice that restores service soonest when a step is stuck, or undefined if neither choice helps. */
export function chooseAtStall(
  { application }: RunningApplication,
  operation: Operation,
  { step }: StepState,
): 'skip' | 'move-back' | undefined {
  const { from, to, forced } = operation.plan;
  if (step === 'scale-out') return forced ? 'skip' : undefined;
  const isOldRegionBetter = application.faultShare(from) < application.faultShare(to);
  return isOldRegionBetter && findWayBack(operation) === 'opposite-move' ? 'move-back' : undefined;
}
