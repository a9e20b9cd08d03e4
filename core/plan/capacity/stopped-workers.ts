import type { ApplicationConfig } from '../../base/config/schema.ts';
import { ok } from '../../base/result.ts';
import type { Topology } from '../placement/topology.ts';
import { isMove, isMoveFromHome, type PlanResult } from '../plan.ts';
import { isWorkerService } from './capacity-calls.ts';

/** Returns a service's last recorded count in a region that does not answer: the watch's, or else the hourly sample. */
function findRecordedCount({ earlier, loadSamples }: Topology, region: string, name: string): number | undefined {
  const watched = earlier?.placements
    ?.map(({ regions }) => regions[region]?.services[name])
    .findLast((one) => one?.known);
  if (watched?.known) return watched.value.desired;
  return loadSamples?.known ? loadSamples.value.find(({ service }) => service === name)?.counts.at(-1) : undefined;
}

/** Returns the worker services that people have switched off. If all of `from` is stopped, that was probably a fence. */
function listStoppedWorkerServices(app: ApplicationConfig, topology: Topology, from: string): readonly string[] {
  const { homeServices, standbyServices } = topology;
  const [source, target] = from === app.home ? [homeServices, standbyServices] : [standbyServices, homeServices];
  const counts = app.services.map(({ name }, index) => {
    const observed = source[index];
    return observed?.known ? observed.value.desired : findRecordedCount(topology, from, name);
  });
  if (!counts.some((count = 0) => count > 0)) return [];

  return app.services.flatMap((service, index) => {
    const observed = target[index];
    const isStopped = counts[index] === 0 && observed?.known && observed.value.desired === 0;
    // A worker with a minimum of 0 may only be waiting for work.
    return isStopped && isWorkerService(service) && service.active.min > 0 ? service.name : [];
  });
}

/**
 * Warns of the workers that a move starts although people have switched them off. Only a request's first plan can tell,
 * because Muster stops workers itself afterwards. Pure.
 */
export function withStoppedWorkers(result: PlanResult, app: ApplicationConfig, topology: Topology): PlanResult {
  if (!result.ok || !isMove(result.value.plan)) return result;
  const { plan, facts } = result.value;
  const recorded = (isMoveFromHome(plan) && topology.earlier?.stoppedWorkers) || [];
  const names = [
    ...listStoppedWorkerServices(app, topology, plan.from),
    ...recorded.filter((name) => app.workers.some((worker) => worker.name === name)),
  ];
  if (names.length === 0) return result;

  const warning = `This move starts ${names.join(', ')} in ${plan.to}, although ${names.length === 1 ? 'it was' : 'they were'} off in ${plan.from}.`;
  const warnings = [...(facts.warnings ?? facts.notices), warning];
  return ok({ plan, facts: { ...facts, warnings, notices: [...facts.notices, warning] } });
}
