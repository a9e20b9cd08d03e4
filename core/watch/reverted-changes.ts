import type { ApplicationConfig, ServiceConfig } from '../base/config/schema.ts';
import { findTool, formatStopAdvice } from '../base/controllers.ts';
import { hasTrafficPropagated } from '../operation/fence/lift.ts';
import { hasReachedGoal } from '../operation/goal-state.ts';
import type { Operation } from '../operation/operation.ts';
import { listControllers } from '../operation/reverted-changes.ts';
import { findServiceStartStep } from '../plan/capacity/capacity-calls.ts';
import { listLoadBalancedServices } from '../plan/capacity/idle-services.ts';
import { listNamesLeftAtHome } from '../plan/placement/main-dns.ts';
import { findOldWriterUse } from '../plan/placement/old-writer.ts';
import {
  getRegionPlacement,
  listStraySwitches,
  listWriteRegions,
  type Placement,
} from '../plan/placement/placement.ts';
import { getPossibleUserAccess } from '../plan/placement/user-access.ts';
import { getStepData } from '../runner/step-data.ts';
import { verify } from '../steps/verify/definition.ts';
import { getTrafficRules } from '../traffic/kinds.ts';

/**
 * Describes the changes of a promote that were reverted while the writer is still in the standby. Undefined if there
 * are none. Muster does not restore them automatically, because it cannot tell a tool's revert from a person's
 * deliberate change.
 */
export function describeSetBack(placement: Placement, app: ApplicationConfig): string | undefined {
  const { standby } = app;
  if (listWriteRegions(placement).join() !== standby) return undefined;
  const { services } = getRegionPlacement(placement, standby);
  const stopped = listLoadBalancedServices(app).filter(({ name }) => {
    const observed = services[name];
    return observed?.known === true && observed.value.desired === 0;
  });
  const hasWriteFailed = placement.write?.known === true && !placement.write.value.isAccepted;
  const findings = [
    ...(hasWriteFailed ? listStraySwitches(placement) : []).map(
      ({ name }) => `The switch ${name} does not point to ${standby}.`,
    ),
    ...stopped.map(({ name }) => `The service ${name} is scaled to 0 in ${standby}: its count was set back.`),
  ];
  return findings.length === 0 ? undefined : findings.slice(0, 2).join(' ');
}

/** Returns the alert fields that name a reverted resource and the tool that manages it. `move` is the newest move. */
export function findSetBackTool(
  placement: Placement,
  app: ApplicationConfig,
  move: Operation | undefined,
): { readonly setBack?: string; readonly setBackTool?: string } {
  const { home, standby, traffic } = app;
  if (move?.plan.to !== standby || move.ended?.outcome !== 'succeeded') return {};
  const controllers = listControllers(move);
  if (describeSetBack(placement, app) !== undefined) {
    const [setBackTool] = [
      ...listStraySwitches(placement).flatMap(({ name }) => findTool(controllers, 'switch', name) ?? []),
      ...Object.values(getRegionPlacement(placement, standby).services).flatMap(
        (count) => (count.known && count.value.desired === 0 && count.value.managedBy) || [],
      ),
    ];
    return setBackTool === undefined ? {} : { setBackTool };
  }
  const { dns, writer } = placement;
  const { frontDoor, showsPage } = getRegionPlacement(placement, standby);
  if (writer !== undefined && !(writer.known && writer.value.region === standby)) return {};
  const listenerTool = app.listener && findTool(controllers, 'listener', app.listener.arn);
  if (listenerTool && showsPage?.known && showsPage.value)
    return { setBack: `The listener in ${standby} was set back.`, setBackTool: listenerTool };
  // Count the record as reverted only if the standby is healthy, because Route 53 also falls back to home when the
  // standby fails.
  const isRecordBack = dns.known && dns.value.includes(home) && frontDoor.known && frontDoor.value.result === 'ok';
  // A further name may also never have moved, or have been added to muster.yaml since.
  const namesLeft = listNamesLeftAtHome(placement, standby).join(', ');
  if (isRecordBack && namesLeft !== '') return { setBack: `DNS sends users of ${namesLeft} to ${home}.` };
  if (!isRecordBack || !move.notes.some(({ note }) => note.kind === 'record-change-accepted')) return {};
  const setBackTool = findTool(controllers, 'record');
  return { setBack: `The record ${traffic.record} was set back to ${home}.`, ...(setBackTool && { setBackTool }) };
}

/**
 * Returns whether DNS sends users home while the standby is still active, which suggests a reverted record. False
 * during an outage or with two writers, which have their own alerts.
 */
export function mayRecordBeSetBack(placement: Placement, app: ApplicationConfig): boolean {
  const { dns, writer } = placement;
  if (!dns.known || !dns.value.includes(app.home) || getTrafficRules(app.traffic).rewrittenNames.length === 0)
    return false;
  const access = getPossibleUserAccess(placement);
  if ((access.known && access.value.canWrite !== 'all') || findOldWriterUse(placement, app) !== undefined) return false;
  if (writer !== undefined) return writer.known && writer.value.region === app.standby;
  return app.services.some(({ name, idle }) => {
    const count = getRegionPlacement(placement, app.standby).services[name];
    return count?.known === true && count.value.desired > idle.desired;
  });
}

/**
 * Returns the alert text for a reverted DNS record. Undefined if the move did not change the record, or if the
 * reconciler has already reported it.
 */
export function describeRecordSetBack(
  placement: Placement,
  app: ApplicationConfig,
  move: Operation,
): { readonly says: string; readonly isToolKnown: boolean } | undefined {
  const { at, dns } = placement;
  const { application, ended, home } = move;
  if (!mayRecordBeSetBack(placement, app) || (ended?.at ?? at) >= at || home.intentBlocked !== undefined)
    return undefined;
  // Soon after the move, one resolver may still have the old answer.
  if (dns.known && dns.value.length > 1 && !hasTrafficPropagated(move, app, Date.parse(at))) return undefined;
  const { setBack, setBackTool } = findSetBackTool(placement, app, move);
  if (setBack === undefined) return undefined;
  const says = `${setBack} ${formatStopAdvice(setBackTool)}. To send users to ${app.standby} again: \`/dr promote ${application}\`.`;
  return { says, isToolKnown: setBackTool !== undefined };
}

interface LowCount {
  readonly service: ServiceConfig;
  readonly region: string;
  readonly desired: number;
  readonly managedBy?: string;
}

/**
 * While the standby serves all users, returns its services whose desired count is lower than auto scaling would set.
 * Empty during an outage, which has its own alert.
 */
export function listLowCounts(
  placement: Placement,
  { services, standby: region }: ApplicationConfig,
): readonly LowCount[] {
  const { dns, users, writer } = placement;
  if (!dns.known || dns.value.join() !== region || (users.known && users.value.result !== 'ok')) return [];
  if (writer?.known && writer.value.region !== region) return [];
  return services.flatMap((service) => {
    const observed = getRegionPlacement(placement, region).services[service.name];
    if (observed?.known !== true) return [];
    const { desired, managedBy } = observed.value;
    const isIdleAgain = managedBy !== undefined && desired <= service.idle.desired && desired < service.active.desired;
    return desired < service.active.min || isIdleAgain ? [{ ...observed.value, service, region }] : [];
  });
}

/** Returns the text of the alert, or undefined unless the move had raised one of these counts before `observedAt`. */
export function describeLoweredCounts(
  lowCounts: readonly LowCount[],
  move: Operation,
  observedAt: string,
): string | undefined {
  const { application, ended, home, plan, steps } = move;
  if (ended?.outcome !== 'succeeded' || ended.at > observedAt) return undefined;
  const mayBeCapped = (getStepData(move, verify)?.bounds ?? []).length > 0;
  // Put the reconciler's changes last, so that a worker that the reconciler stopped is not reported as reverted.
  const acts = [...[...steps.values()].flatMap((step) => step.acts), ...home.fenceActs].map(({ act }) => act);
  const lowered = lowCounts.filter(({ service, region, desired, managedBy }) => {
    if (region !== plan.to || !hasReachedGoal(move, findServiceStartStep(service, plan))) return false;
    const last = acts.findLast(
      (act) => act.kind === 'set-capacity' && act.service.name === service.name && act.region === region,
    );
    return (
      last?.kind === 'set-capacity' && desired < last.capacity.desired && (!mayBeCapped || managedBy !== undefined)
    );
  });
  const [first, ...others] = lowered;
  if (first === undefined) return undefined;
  const othersText =
    others.length === 0 ? '' : ` Also too low: ${others.map(({ service }) => service.name).join(', ')}.`;
  return `The count of ${first.service.name} in ${first.region} was set back to ${first.desired}. ${formatStopAdvice(first.managedBy)}.${othersText} To restore the capacity: \`/dr promote ${application}\`.`;
}
