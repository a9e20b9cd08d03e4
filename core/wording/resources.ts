import { type CapacityBounds, toCapacityBounds } from '../aws/acts.ts';
import type { Capacity } from '../aws/capacity.ts';
import type { Adjustment, Change, FailedAdjustment } from '../aws/changes.ts';
import type { Resource, ResourceKind } from '../base/resources.ts';

/** Names for the kinds of resources. Services and workers use their kind's own name: `ecs web`. */
const RESOURCE_LABELS: Readonly<Partial<Record<ResourceKind, string>>> = {
  'global-cluster': 'global cluster',
  'db-instance': 'database instance',
  'health-check': 'health check',
  'test-record': 'test record',
  tasks: 'tasks of ecs',
  'global-datastore': 'Global Datastore',
};

export const formatResource = ({ kind, name }: Resource): string =>
  `${RESOURCE_LABELS[kind] ?? kind} ${name.split(',').join(', ')}`;

export const formatResourceInRegion = ({ resource, region }: Pick<Change, 'resource' | 'region'>): string =>
  `${formatResource(resource)} (${region})`;

/** `min 4, desired 6, max 24` */
export function formatCapacity({ min, desired, max, isSuspended }: CapacityBounds): string {
  const minText = min === undefined ? '' : `min ${min}, `;
  const maxText = max === undefined ? '' : `, max ${max}`;
  return `${minText}desired ${desired}${maxText}${isSuspended === true ? ', scaling suspended' : ''}`;
}

/** Returns a value in words: `min 2, desired 3, max 12`, `writer arn:...`, `ENABLED`, `absent`. */
export function formatResourceValue(value: unknown): string {
  if (typeof value === 'string') return VALUE_LABELS[value] ?? value;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'absent';
  if ('desired' in value) return formatCapacity(toCapacityBounds(value as Capacity));
  if ('writer' in value) return value.writer === null ? 'no writer' : `writer ${value.writer}`;
  if ('primary' in value) return `primary in ${value.primary ?? 'no region'}`;
  if ('copyOf' in value) return `a copy of ${value.copyOf}`;
  if ('startedBefore' in value) return `some started before ${value.startedBefore}`;
  return JSON.stringify(value);
}

/** Descriptions for the one-word states of listeners and tasks that the ledger stores. */
const VALUE_LABELS: Readonly<Record<string, string>> = {
  open: 'no rule of Muster',
  closed: 'a first rule answers 503',
  redeployed: 'a forced new deployment',
};

/**
 * Formats a value for a message. Record targets, which reports show as JSON, become `shop.example.com A to
 * lb.example.com`.
 */
function formatAdjustedValue({ resource, value }: Pick<FailedAdjustment, 'resource' | 'value'>): string {
  if (resource.kind !== 'record' || typeof value !== 'object' || value === null) return formatResourceValue(value);
  const targets = Object.entries(value).map(([recordSet, target]) => `${recordSet} to ${target}`);
  return targets.join(', ') || 'no set';
}

/** `ecs web in us-west-2: min 1, desired 1, max 2` */
export const formatAdjustment = ({ resource, region, value }: Adjustment): string =>
  `${formatResource(resource)} in ${region}${value === 'absent' ? ' removed' : `: ${formatAdjustedValue({ resource, value })}`}`;

/** Describes an adjustment that was not made, with the reason. */
export function formatFailedAdjustment({ resource, region, value, why }: FailedAdjustment): string {
  const resourceText = `${formatResource(resource)} in ${region}`;
  if ('operation' in why) return `${resourceText}: ${why.operation} uses it now`;
  if (why.code === 'deferred') return `${resourceText}: ${why.says}`;
  if (value === 'absent') return `${resourceText} could not be removed (${why.says})`;
  return value === undefined
    ? `${resourceText} cannot be seen (${why.says})`
    : `${resourceText}: ${formatAdjustedValue({ resource, value })} (${why.says})`;
}
