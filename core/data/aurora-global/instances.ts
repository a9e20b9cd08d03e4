import {
  chooseProvisionedClass,
  findLargest,
  formatInstanceSize,
  type InstanceSize,
  isSmaller,
  toInstanceSize,
} from '../../aws/instance-sizes.ts';
import type { ClusterObserved } from '../../aws/topology.ts';
import type { Contradiction } from '../../base/config/schema.ts';
import {
  type AddedInstance,
  CREATE_INSTANCE_S,
  findInstance,
  formatCreateInstanceCommand,
  type PlannedInstance,
} from '../added-instance.ts';
import { isInstanceServing } from '../database-state.ts';
import type { Aurora } from './config.ts';

export function getAddedInstance({ addInstance, standby }: Aurora): AddedInstance | null {
  if (addInstance === undefined) return null;
  const { parameterGroup } = addInstance;
  const instance = { id: `${standby}-muster`, cluster: standby, class: addInstance.class };
  return parameterGroup === undefined ? instance : { ...instance, parameterGroup };
}

/** RDS API reference, CreateDBInstance. */
const MAX_ID_LENGTH = 63;

export function checkAddedInstanceName(database: Aurora): readonly Contradiction[] {
  const { id = '', class: value } = getAddedInstance(database) ?? {};
  const fix = `remove addInstance, or give the standby cluster a shorter name: RDS takes ${MAX_ID_LENGTH} characters, and ${id} has ${id.length}`;
  return id.length > MAX_ID_LENGTH ? [{ path: ['database', 'addInstance', 'class'], value, fix }] : [];
}

const FALLBACK_INSTANCE_SIZE = { class: 'db.r6g.large' };

/** Returns the command that gives a headless cluster an instance like home's. Every cluster takes a provisioned class. */
export function formatFirstInstanceCommand(
  region: string,
  cluster: string,
  engine: string | undefined,
  home: InstanceSize = FALLBACK_INSTANCE_SIZE,
): string {
  const instance = {
    id: `${cluster.slice(0, MAX_ID_LENGTH - 2)}-1`,
    cluster,
    class: chooseProvisionedClass(FALLBACK_INSTANCE_SIZE, home),
  };
  return formatCreateInstanceCommand(region, instance, engine);
}

interface InstanceDecision {
  /** The field of the database's plan. */
  readonly plan: { readonly addInstance?: PlannedInstance };
  readonly notices: readonly string[];
}

/**
 * Decides whether a promote adds Muster's instance, and when. It goes by the team's own instances, because the rollback of
 * an earlier request may delete Muster's at any time. `home` is undefined if its size is not known. Pure.
 */
export function planInstance(
  database: Aurora,
  target: ClusterObserved,
  home: InstanceSize | undefined,
  hasWriterMoved: boolean,
): InstanceDecision {
  const added = getAddedInstance(database);
  const teamInstances = target.instances.filter(({ id, status }) => id !== added?.id && status !== 'deleting');
  const largest = findLargest(teamInstances.map(({ size }) => size));
  if (added === null) return { plan: {}, notices: listShortfall(largest, home) };
  const size = toInstanceSize(added.class, target.maxAcu);
  if (teamInstances.length === 0 && !hasWriterMoved) {
    const present = findInstance(target, added.id);
    const isPresent = present !== undefined && isInstanceServing(present);
    const minutes = CREATE_INSTANCE_S.map((seconds) => seconds / 60).join(' to ');
    const notice = `The standby first needs a database instance, which adds ${minutes} minutes. That is a guess. Muster creates ${added.id} (${added.class}).`;
    return {
      plan: { addInstance: { ...added, when: 'before-move', ...(isPresent && { isPresent }) } },
      notices: [...(isPresent ? [] : [notice]), ...listShortfall(size, home)],
    };
  }
  const isEnough = largest === undefined || (home !== undefined && isSmaller(largest, home) === false);
  if (isEnough || isSmaller(largest, size) === false) return { plan: {}, notices: listShortfall(largest, home) };
  const notice = `Users move onto a small database first, with ${formatInstanceSize(largest)}. Then Muster adds ${added.id} (${added.class}) as a reader, and you choose when it becomes the writer.`;
  const doubt = home === undefined ? ' Home’s size is not known.' : '';
  return {
    plan: { addInstance: { ...added, when: 'after-move' } },
    notices: [`${notice}${doubt}`, ...listShortfall(size, home)],
  };
}

/** The first sentence stands above the buttons, without its brackets. */
const listShortfall = (standby: InstanceSize | undefined, home: InstanceSize | undefined): readonly string[] =>
  standby !== undefined && home !== undefined && isSmaller(standby, home) === true
    ? [
        `The standby’s database has ${formatInstanceSize(standby)} of memory, and home’s has ${formatInstanceSize(home)}. It may answer late.`,
      ]
    : [];
