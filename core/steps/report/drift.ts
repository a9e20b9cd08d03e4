import type { Capacity } from '../../aws/capacity.ts';
import type { Change } from '../../aws/changes.ts';
import { getResourceKey, type ResourceKind } from '../../base/resources.ts';
import type { Report } from '../../engine/report.ts';

/** Resources that no infrastructure code names: replaced tasks, kept snapshots and called functions. */
const UNMANAGED_KINDS: readonly ResourceKind[] = ['tasks', 'snapshot', 'function'];

/** Returns each resource once, from the state before its first change to the state after its last one. Pure. */
export function mergeChanges(changes: readonly Change[]): readonly Change[] {
  const byResource = new Map<string, Change>();
  for (const change of changes) {
    const key = getResourceKey(change);
    byResource.set(key, { ...change, before: byResource.get(key)?.before ?? change.before });
  }
  return [...byResource.values()].filter(({ resource }) => !UNMANAGED_KINDS.includes(resource.kind));
}

/**
 * Returns what differs from the infrastructure code now, and not what was attempted. `read` has the values at the end,
 * by `getResourceKey`. If a value is missing there, the one of the last change is used. Pure.
 */
export function computeDrift(changes: readonly Change[], currentValues: ReadonlyMap<string, unknown>): Report['drift'] {
  return mergeChanges(changes).map((change) => {
    const resourceKey = getResourceKey(change);
    if (!currentValues.has(resourceKey)) return { ...change, now: 'not-seen' };
    const current = currentValues.get(resourceKey);
    return { ...change, after: current, now: isUnchanged(change.before, current) ? 'set-back' : 'differs' };
  });
}

export function isUnchanged(before: unknown, now: unknown): boolean {
  if (isCapacity(before) && isCapacity(now)) return isSameCapacity(before, now);
  const [writerBefore, writerNow] = [getWriter(before), getWriter(now)];
  return writerBefore !== undefined || writerNow !== undefined
    ? writerBefore === writerNow
    : normalizeState(before) === normalizeState(now);
}

const isCapacity = (value: unknown): value is Capacity =>
  typeof value === 'object' && value !== null && 'desired' in value;

/** Between its bounds the count is scaling's business, which no infrastructure code knows. */
function isSameCapacity(before: Capacity, now: Capacity): boolean {
  const joinSuspended = (capacity: Capacity): string => (capacity.suspended ?? []).toSorted().join();
  if (joinSuspended(before) !== joinSuspended(now)) return false;
  if (before.min === undefined || before.max === undefined) return before.desired === now.desired;
  return before.min === now.min && before.max === now.max;
}

const getWriter = (value: unknown): string | undefined =>
  typeof value === 'object' && value !== null && 'writer' in value ? String(value.writer) : undefined;

/** AWS writes a worker's state in different ways: `ENABLED`, `Enabled`. */
const normalizeState = (value: unknown): string => String(value).toLowerCase();
