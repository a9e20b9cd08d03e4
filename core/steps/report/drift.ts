import type { Capacity } from '../../aws/capacity.ts';
import type { Change } from '../../aws/changes.ts';
import { getResourceKey, type ResourceKind } from '../../base/resources.ts';
import type { Report } from '../../engine/report.ts';

/** Resources that no infrastructure code names: replaced tasks and kept snapshots. The call of an own step is none either. */
const KINDS_OUTSIDE_IAC: readonly ResourceKind[] = ['tasks', 'snapshot'];

/** Returns each resource once, from the state before its first change to the state after its last one. Pure. */
export function mergeChangesByResource(changes: readonly Change[]): readonly Change[] {
  const changeByResource = new Map<string, Change>();
  for (const change of changes) {
    // A database has one writer, whichever region took the call that moved it.
    const key = getResourceKey(getWriter(change.after) === undefined ? change : { ...change, region: 'global' });
    changeByResource.set(key, { ...change, before: changeByResource.get(key)?.before ?? change.before });
  }
  return [...changeByResource.values()].filter(
    ({ resource, call }) => call === undefined && !KINDS_OUTSIDE_IAC.includes(resource.kind),
  );
}

/**
 * Returns what differs from the infrastructure code now, and not what was attempted. `currentValues` has the values at
 * the end, by `getResourceKey`. If a value is missing there, the one of the last change is used. Pure.
 */
export function computeDrift(changes: readonly Change[], currentValues: ReadonlyMap<string, unknown>): Report['drift'] {
  return mergeChangesByResource(changes).map((change) => {
    const resourceKey = getResourceKey(change);
    if (!currentValues.has(resourceKey)) return { ...change, now: 'not-seen' };
    const currentValue = currentValues.get(resourceKey);
    return {
      ...change,
      after: currentValue,
      now: isSameResourceValue(change.before, currentValue) ? 'set-back' : 'differs',
    };
  });
}

export function isSameResourceValue(previousValue: unknown, currentValue: unknown): boolean {
  if (isCapacity(previousValue) && isCapacity(currentValue)) return isSameCapacity(previousValue, currentValue);
  const [writerBefore, writerNow] = [getWriter(previousValue), getWriter(currentValue)];
  return writerBefore !== undefined || writerNow !== undefined
    ? writerBefore === writerNow
    : normalizeState(previousValue) === normalizeState(currentValue);
}

export const isCapacity = (value: unknown): value is Capacity =>
  typeof value === 'object' && value !== null && 'desired' in value;

/** Between its bounds the count is scaling's business, which no infrastructure code knows. */
function isSameCapacity(before: Capacity, after: Capacity): boolean {
  const joinSuspended = (capacity: Capacity): string => (capacity.suspended ?? []).toSorted().join();
  if (joinSuspended(before) !== joinSuspended(after) || before.isResting !== after.isResting) return false;
  if (before.min === undefined || before.max === undefined) return before.desired === after.desired;
  return before.min === after.min && before.max === after.max;
}

const getWriter = (value: unknown): string | undefined =>
  typeof value === 'object' && value !== null && 'writer' in value ? String(value.writer) : undefined;

/** AWS writes a worker's state in different ways: `ENABLED`, `Enabled`. */
const normalizeState = (value: unknown): string => String(value).toLowerCase();
