import type { Act } from '../aws/acts.ts';
import { replaceArnsWithNames } from '../base/shorten.ts';
import type { NoReturn } from '../operation/folds/abort.ts';
import { formatCapacity, formatResource } from './resources.ts';
import { formatUnknownKind } from './unknown-kind.ts';

/** Formats a recorded action as plain text, for the Slack thread, the report and refusals. */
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
    case 'set-dials':
      return `set Global Accelerator to ${act.setting}`;
    case 'set-rotation':
      return act.isOut
        ? `take ${act.region} out: pin its health check ${act.healthCheck} to unhealthy`
        : `put ${act.region} back: enable its health check ${act.healthCheck}`;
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
    case 'shorten-drain':
      return `shorten the deregistration delay of ${act.targetGroup.split('/')[1]} in ${act.region} from ${act.before_s} s to ${act.delay_s} s`;
    case 'create-test-record':
      return `point ${act.name} to ${act.target}`;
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
    case 'register-proxy':
      return `register ${act.database} as the target of the proxy ${act.proxy}`;
    case 'repeat-bounds':
      return `register the present scaling bounds of ${act.name} in ${act.region} again`;
    case 'configure-replica':
      return `give the replica ${act.instance} its old settings`;
    case 'reboot-replica':
      return `reboot the replica ${act.instance} to apply its parameter group`;
    case 'apply-code':
      return `apply the infrastructure code that makes ${act.cluster}, try ${act.attempt}`;
    case 'plan-code':
      return `plan ${act.project} in ${act.region}, try ${act.attempt}`;
    case 'ask-to-stop-writes':
      return `ask people to stop all writes in ${act.region}`;
    case 'call-function':
      return `call the function ${act.name} in ${act.region}`;
    case 'start-experiment':
      return `cut ${act.region} off from ${act.cutFrom} with the FIS template ${act.template}`;
    case 'stop-experiment':
      return `stop the experiment ${act.id}`;
    case 'return-users':
      return `send users back to ${act.region}`;
    case 'end-fence':
      return `end the fence of ${act.region} that ${act.operation} keeps`;
    case 'writer-seen':
      return `the writer is in ${act.region}`;
    case 'end-operation':
      return 'the operation ended';
    default:
      return formatUnknownKind(act);
  }
}

const DELETION_KINDS: readonly Act['kind'][] = [
  'leave-global-cluster',
  'unprotect-cluster',
  'delete-instance',
  'delete-cluster',
];

/** Like `formatAct`, but a deletion names its region, because the writer may have the stale database's name. */
export const formatActOfPlan = (act: Act, { to }: { readonly to: string }): string =>
  DELETION_KINDS.includes(act.kind) ? `${formatAct(act)} in ${to}` : formatAct(act);

/** Returns why an operation cannot be rolled back, as the end of a sentence. */
export const formatNoReturnCause = ({ how, act, at }: NoReturn): string =>
  how === 'called'
    ? `${replaceArnsWithNames(formatAct(act))} was called at ${at}`
    : `${replaceArnsWithNames(formatAct(act))}, as seen at ${at}`;
