import { type Act, type CapacityBounds, toCapacityBounds } from '../../aws/acts.ts';
import type { Capacity } from '../../aws/capacity.ts';
import type { Change, FailedAdjustment } from '../../aws/changes.ts';
import type { Resource, ResourceKind } from '../../base/resources.ts';

// Frozen: the hashes of stored reports cover these words (report.ts).

export function formatAct(act: Act): string {
  switch (act.kind) {
    case 'set-capacity': {
      const setText = `set ${formatResource(act.service)} in ${act.region} to ${formatCapacity(act.capacity)}`;
      return act.again === true ? `${setText} again; it was set back (${act.says ?? ''})` : setText;
    }
    case 'move-writer':
      return act.isReplica
        ? `promote the read replica ${act.target}`
        : `${act.method} of ${act.globalCluster} to ${act.target}`;
    case 'put-flag':
      return `put the flag ${act.flag}`;
    case 'remove-flag':
      return `remove the flag ${act.flag}`;
    case 'set-routing-controls':
      return `set the routing control ${act.on} On and ${act.off} Off`;
    case 'set-switch':
      return `set the switch ${act.name} to ${act.to}`;
    case 'pin-health-check':
      return `pin health check ${act.healthCheck} (disabled and inverted: always unhealthy)`;
    case 'unpin-health-check':
      return `enable health check ${act.healthCheck}: it watches the flag again`;
    case 'point-names':
      return `point ${act.names.map(({ name, types }) => `${name} (${types.join(', ')})`).join(', ')} at ${act.target}`;
    case 'enable-worker':
    case 'disable-worker': {
      const placeText = act.place === undefined ? '' : ` (${act.place})`;
      const verb = act.kind === 'enable-worker' ? 'enable' : 'disable';
      return `${verb} ${formatResource(act.worker)}${placeText} in ${act.region}`;
    }
    case 'replace-tasks':
      return `replace the tasks of ecs ${act.service} in ${act.region} that started before ${act.startedBefore}`;
    case 'stop-task':
      return `stop task ${act.task} of ecs ${act.service} in ${act.region}: ECS starts another`;
    case 'promote-cache':
      return `make ${act.cache} in ${act.region} the primary of the Global Datastore ${act.globalDatastore}`;
    case 'forward-listener':
      return `make listener ${act.listener} forward to ${act.targetGroup}`;
    case 'close-listener':
      return `make listener ${act.listener} answer users with 503`;
    case 'open-listener':
      return `delete the 503 rule of listener ${act.listener}`;
    case 'create-test-record':
      return `lead ${act.name} to ${act.target}`;
    case 'take-snapshot':
      return `take the snapshot ${act.snapshot} of ${act.cluster}`;
    case 'copy-snapshot':
      return `copy the snapshot ${act.snapshot} to ${act.copy} in ${act.region}`;
    case 'leave-global-cluster':
      return `take ${act.cluster} out of the global cluster ${act.globalCluster}`;
    case 'unprotect-cluster':
      return `lift the deletion protection of ${act.cluster}`;
    case 'delete-instance':
      return `delete the instance ${act.instance}`;
    case 'delete-cluster':
      return `delete the cluster ${act.cluster}`;
    case 'delete-global-cluster':
      return `delete the empty global cluster ${act.globalCluster}`;
    case 'create-global-cluster':
      return `create the global cluster ${act.globalCluster} from ${act.source}`;
    case 'create-cluster':
      return `create the cluster ${act.cluster} as a follower of ${act.source}`;
    case 'mark-stale':
      return `tag the database ${act.database} as stale`;
    case 'unmark-stale':
      return `remove the tag that marks the instance ${act.instance} as stale`;
    case 'create-instance':
      return `create the instance ${act.instance} of ${act.cluster}`;
    case 'create-replica':
      return `create ${act.instance} as a read replica of ${act.source}`;
    case 'apply-code':
      return `apply the infrastructure code that makes ${act.cluster}, try ${act.attempt}`;
    case 'plan-code':
      return `plan ${act.project} in ${act.region}, try ${act.attempt}`;
    case 'call-function':
      return `call the function ${act.name} in ${act.region}`;
    case 'start-experiment':
      return `cut ${act.region} off from ${act.cutFrom} with the FIS template ${act.template}`;
    case 'stop-experiment':
      return `stop the experiment ${act.id}`;
    case 'end-fence':
      return `end the fence of ${act.region} that ${act.operation} keeps`;
    case 'writer-seen':
      return `the writer is in ${act.region}`;
    case 'end-operation':
      return 'the operation ended';
    case 'unknown':
      return act.words;
    default:
      return (act as Act).kind;
  }
}

const formatResource = ({ kind, name }: Resource): string =>
  `${RESOURCE_LABELS[kind] ?? kind} ${name.split(',').join(', ')}`;

const RESOURCE_LABELS: Readonly<Partial<Record<ResourceKind, string>>> = {
  'global-cluster': 'global cluster',
  'db-instance': 'database instance',
  'health-check': 'health check',
  'test-record': 'test record',
  tasks: 'tasks of ecs',
  'global-datastore': 'Global Datastore',
};

function formatCapacity({ min, desired, max, isSuspended }: CapacityBounds): string {
  const minText = min === undefined ? '' : `min ${min}, `;
  const maxText = max === undefined ? '' : `, max ${max}`;
  return `${minText}desired ${desired}${maxText}${isSuspended === true ? ', scaling suspended' : ''}`;
}

export function formatFailedAdjustment({ resource, region, value, why }: FailedAdjustment): string {
  const resourceText = `${formatResource(resource)} in ${region}`;
  if ('operation' in why) return `${resourceText}: ${why.operation} uses it now`;
  if (why.code === 'deferred') return `${resourceText}: ${why.says}`;
  if (value === 'absent') return `${resourceText} could not be removed (${why.says})`;
  return value === undefined
    ? `${resourceText} cannot be seen (${why.says})`
    : `${resourceText}: ${formatAdjustedValue({ resource, value })} (${why.says})`;
}

function formatAdjustedValue({ resource, value }: Pick<FailedAdjustment, 'resource' | 'value'>): string {
  if (resource.kind !== 'record' || typeof value !== 'object' || value === null) return formatResourceValue(value);
  const targets = Object.entries(value).map(([recordSet, target]) => `${recordSet} to ${target}`);
  return targets.join(', ') || 'no set';
}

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

const VALUE_LABELS: Readonly<Record<string, string>> = {
  open: 'no rule of Muster',
  closed: 'a first rule answers 503',
  redeployed: 'a forced new deployment',
};

export const formatResourceInRegion = ({ resource, region }: Pick<Change, 'resource' | 'region'>): string =>
  `${formatResource(resource)} (${region})`;
