import type { ServiceConfig } from '../../base/config/schema.ts';
import type { Operation } from '../../engine/operation.ts';
import { getApprovedApp } from '../../engine/terms.ts';
import { findServiceStartStep } from '../../plan/capacity-calls.ts';

export const hasCapacityNote = (
  { notes }: Operation,
  kind: 'capacity-set' | 'capacity-reached',
  service: string,
): boolean => notes.some(({ note }) => note.kind === kind && note.service === service);

/** Returns whether a planned move went on although no step saw the old region's workers stop. The reconciler moves them. */
export const areWorkersLeftBehind = ({ plan, steps }: Operation): boolean =>
  !plan.forced && steps.get('fence')?.outcome === 'unconfirmed' && steps.get('stop-writes')?.outcome === 'skipped';

/** Returns the services that people went on without, until the reconciler has seen their capacity run. */
export function listSkippedServices(move: Operation): readonly ServiceConfig[] {
  const unfinishedSteps = [
    move.steps.get('scale-out')?.outcome === 'skipped' && 'scale-out',
    areWorkersLeftBehind(move) && 'switch-workers',
  ];
  if (!unfinishedSteps.some(Boolean)) return [];
  return (getApprovedApp(move)?.services ?? []).filter(
    (service) =>
      unfinishedSteps.includes(findServiceStartStep(service, move.plan) ?? '') &&
      !hasCapacityNote(move, 'capacity-reached', service.name),
  );
}
