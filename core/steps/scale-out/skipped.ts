import type { ServiceConfig } from '../../base/config/schema.ts';
import type { Operation } from '../../operation/operation.ts';
import { findServiceStartStep, isWorkerService } from '../../plan/capacity/capacity-calls.ts';
import { canTargetWriteToOldDatabase } from '../../plan/switches.ts';
import { getApprovedApp } from '../../plan/terms.ts';
import { isTargetRestarted } from '../set-switches/restart.ts';

export const hasCapacityNote = (
  { notes }: Operation,
  kind: 'capacity-set' | 'capacity-reached',
  service: string,
): boolean => notes.some(({ note }) => note.kind === kind && note.service === service);

/** Returns whether a planned move went on although no step saw the old region's workers stop. The reconciler moves them. */
export const areWorkersLeftBehind = ({ notes, plan, steps }: Operation): boolean =>
  notes.some(({ note }) => note.kind === 'workers-left-behind') ||
  (!plan.forced && steps.get('fence')?.outcome === 'unconfirmed' && steps.get('stop-writes')?.outcome === 'skipped');

export const isLeftBehind = (service: ServiceConfig, move: Operation): boolean =>
  isWorkerService(service) && areWorkersLeftBehind(move);

/** Returns the services whose start the move skipped, and which the reconciler has not yet seen at full capacity. */
export function listSkippedServices(move: Operation): readonly ServiceConfig[] {
  const app = getApprovedApp(move);
  const switchStep = move.steps.get('set-switches');
  // A task that starts before the changes to `switches` have propagated connects to the old database.
  if (app !== undefined && canTargetWriteToOldDatabase(app, move.plan) && switchStep?.status !== 'done') return [];
  const isSkipped =
    move.steps.get('scale-out')?.outcome === 'skipped' ||
    (switchStep?.outcome === 'skipped' && isTargetRestarted(move));
  if (!isSkipped && !areWorkersLeftBehind(move)) return [];
  return (app?.services ?? []).filter((service) => {
    const step = findServiceStartStep(service, move.plan);
    if (step === undefined || hasCapacityNote(move, 'capacity-reached', service.name)) return false;
    return (isSkipped && step === 'scale-out') || isLeftBehind(service, move);
  });
}
