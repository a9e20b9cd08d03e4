import type { ServiceConfig } from '../../base/config/schema.ts';
import type { Operation } from '../../engine/operation.ts';
import { getApprovedApp } from '../../engine/terms.ts';
import { findServiceStartStep } from '../../plan/capacity-calls.ts';

export const hasCapacityNote = (
  { notes }: Operation,
  kind: 'capacity-set' | 'capacity-reached',
  service: string,
): boolean => notes.some(({ note }) => note.kind === kind && note.service === service);

/** Returns the services that people went on without, until the reconciler has seen their capacity run. */
export function listSkippedServices(move: Operation): readonly ServiceConfig[] {
  if (move.steps.get('scale-out')?.outcome !== 'skipped') return [];
  return (getApprovedApp(move)?.services ?? []).filter(
    (service) =>
      findServiceStartStep(service, move.plan) === 'scale-out' &&
      !hasCapacityNote(move, 'capacity-reached', service.name),
  );
}
