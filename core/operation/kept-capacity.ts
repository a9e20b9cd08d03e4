import type { Capacity } from '../aws/capacity.ts';
import { type Change, isKept } from '../aws/changes.ts';
import { getResourceKey } from '../base/resources.ts';
import type { OperationOutcome } from '../events/events.ts';
import { isWorkerService } from '../plan/capacity/capacity-calls.ts';
import { isMoveFromHome } from '../plan/plan.ts';
import type { Operation } from './operation.ts';
import { type DesiredSetting, getPreviousCapacity, listAllActs } from './undo.ts';

/**
 * Marks the capacity that people may need for a move by hand: serving tasks, and after a promote also a custom step's
 * capacity and the added database instance. Workers are always stopped. Pure.
 */
export function withKeepRules(
  settings: readonly DesiredSetting[],
  operation: Operation,
  outcome: OperationOutcome | undefined,
): readonly DesiredSetting[] {
  const { ended, facts, plan, rollback } = operation;
  if (!isMoveFromHome(plan)) return withOwnCounts(settings, (change) => getHighestOwnCount(change, operation));

  const rule = {
    // A decline is a decision to stay, and an expired request without a custom step has had its `prewarmKept_minutes`.
    isKeptInOutage:
      outcome === 'aborted' || outcome === 'failed' || (outcome === 'expired' && settings.some(isCustomStep)),
    isOutagePresumed: facts.verdict !== 'healthy',
    isOwnOutage: facts.verdict === 'healthy' && settings.some(restartsHome),
    keptSince: rollback?.left.some(isKept) ? ended?.at : undefined,
  };
  const listOwnCounts = ({ change, kind, role }: DesiredSetting) =>
    kind === 'service' && role === 'idle'
      ? [{ service: change.resource.name, desired: getHighestOwnCount(change, operation) }]
      : [];

  return settings.map((setting) => {
    // Any service that people have raised may depend on the instance, or on what a custom step has added.
    if (setting.kind === 'instance' || isCustomStep(setting)) {
      const keep = { ...rule, ownCounts: settings.flatMap(listOwnCounts), mayRunWorkers: isCustomStep(setting) };
      return { ...setting, keep };
    }
    const ownCounts = listOwnCounts(setting);
    return ownCounts.length === 0 ? setting : { ...setting, keep: { ...rule, ownCounts } };
  });
}

/** Adds `ownCount` to each setting that returns a serving service to its idle capacity. Pure. */
export const withOwnCounts = (
  settings: readonly DesiredSetting[],
  getOwnCount: (change: Change) => number,
): readonly DesiredSetting[] =>
  settings.map((setting) =>
    setting.kind === 'service' && setting.role === 'idle' && !isWorkerService(setting.service)
      ? { ...setting, ownCount: { service: setting.service.name, desired: getOwnCount(setting.change) } }
      : setting,
  );

/**
 * Returns whether the rollback of an expired request can wait for `prewarmKept_minutes`. It cannot if home must start
 * again, or if a custom step may have started workers.
 */
export const canRollbackWait = (settings: readonly DesiredSetting[]): boolean =>
  settings.every((setting) => setting.side === 'standby' && !isCustomStep(setting));

const isCustomStep = (setting: DesiredSetting): boolean => 'call' in setting;

const restartsHome = (setting: DesiredSetting): boolean =>
  setting.side === 'home' &&
  (setting.kind === 'users' || (setting.kind === 'service' && !isWorkerService(setting.service)));

/** Returns the highest count that Muster chose. A change of bounds repeats the count that it found, whoever set that. */
function getHighestOwnCount(firstChange: Change, operation: Operation): number {
  const raisedCounts = listAllActs(operation).flatMap(({ change }) => {
    if (change === undefined || getResourceKey(change) !== getResourceKey(firstChange)) return [];
    const { desired } = change.after as Capacity;
    return desired > getPreviousCapacity(change).desired ? desired : [];
  });
  return Math.max(getPreviousCapacity(firstChange).desired, ...raisedCounts);
}
