import type { ServiceObserved } from '../../aws/topology.ts';
import type { ServiceConfig } from '../../base/config/schema.ts';
import type { Note } from '../../events/notes.ts';
import type { Operation } from '../../operation/operation.ts';
import { isServerless, isWorkerService } from '../../plan/capacity/capacity-calls.ts';

/** A health check or a test write calls one function, so it does not show that another one is stopped. */
export const servesUsersByFunctions = (service: ServiceConfig): boolean =>
  isServerless(service) && !isWorkerService(service);

/** Returns the services that had a stopped function in the move's target, at their last reading up to `until`. */
export function listStoppedServices({ notes }: Operation, until?: string): readonly string[] {
  const names = new Set<string>();
  for (const { at, note } of notes) {
    if (until !== undefined && at > until) break;
    if (note.kind === 'functions-read' && note.hasStopped) names.add(note.service);
    else if (note.kind === 'functions-read' || note.kind === 'capacity-reached') names.delete(note.service);
  }
  return [...names];
}

/** Returns a note if a reading of the move's target differs from the last one. A sound move gets none. */
export function listFunctionNotes(move: Operation, service: ServiceConfig, observed: ServiceObserved): readonly Note[] {
  const { region, stoppedParts = [], unreadCount } = observed;
  const hasStopped = stoppedParts.length > 0;
  if (!servesUsersByFunctions(service) || (!hasStopped && unreadCount !== undefined)) return [];
  if (hasStopped === listStoppedServices(move).includes(service.name)) return [];

  const names = `${stoppedParts.slice(0, 5).join(', ')}${stoppedParts.length > 5 ? ' and more' : ''}`;
  const words = hasStopped
    ? `${formatStoppedServices([service.name], region)}: ${names}`
    : `every function of ${service.name} runs in ${region} now`;
  return [{ kind: 'functions-read', service: service.name, hasStopped, words }];
}

export const formatStoppedServices = (names: readonly string[], region: string): string =>
  `${names.join(', ')} ${names.length === 1 ? 'has' : 'have'} stopped functions in ${region}`;

/** Returns the functions' fault when `verify` ended. Later notes do not change it, so a report keeps its hash. */
export function describeStoppedAtVerify(move: Operation): string | undefined {
  const names = listStoppedServices(move, move.steps.get('verify')?.endedAt ?? '');
  return names.length === 0 ? undefined : formatStoppedServices(names, move.plan.to);
}
