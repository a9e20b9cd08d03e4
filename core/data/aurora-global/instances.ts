import {
  chooseProvisionedClass,
  findLargestInstanceSize,
  formatInstanceSize,
  hasLessMemory,
  type InstanceSize,
  toInstanceSize,
} from '../../aws/instance-sizes.ts';
import type { ClusterObserved } from '../../aws/topology.ts';
import type { KeyProblem } from '../../base/config/schema.ts';
import {
  type AddedInstance,
  findInstance,
  formatCreateInstanceCommand,
  INSTANCE_CREATION_RANGE_S,
  type PlannedInstance,
} from '../added-instance.ts';
import { isInstanceServing } from '../database-state.ts';
import type { AuroraConfig } from './config.ts';

export function getInstanceToAdd({ addInstance, standby }: AuroraConfig): AddedInstance | null {
  if (addInstance === undefined) return null;
  const { parameterGroup } = addInstance;
  const instance = { id: `${standby}-muster`, cluster: standby, class: addInstance.class };
  return parameterGroup === undefined ? instance : { ...instance, parameterGroup };
}

/** The maximum length of an instance identifier (RDS API reference, CreateDBInstance). */
const MAX_ID_LENGTH = 63;

export function checkAddedInstanceName(database: AuroraConfig): readonly KeyProblem[] {
  const { id = '', class: instanceClass } = getInstanceToAdd(database) ?? {};
  const fix = `remove addInstance, or give the standby cluster a shorter name: RDS takes ${MAX_ID_LENGTH} characters, and ${id} has ${id.length}`;
  return id.length > MAX_ID_LENGTH ? [{ path: ['database', 'addInstance', 'class'], value: instanceClass, fix }] : [];
}

const FALLBACK_INSTANCE_SIZE = { class: 'db.r6g.large' };

/**
 * Returns the command that adds an instance of home's size to a headless cluster. It uses a provisioned class, which
 * every cluster accepts.
 */
export function formatFirstInstanceCommand(
  region: string,
  clusterId: string,
  engine: string | undefined,
  homeSize: InstanceSize = FALLBACK_INSTANCE_SIZE,
): string {
  const instance = {
    id: `${clusterId.slice(0, MAX_ID_LENGTH - 2)}-1`,
    cluster: clusterId,
    class: chooseProvisionedClass(FALLBACK_INSTANCE_SIZE, homeSize),
  };
  return formatCreateInstanceCommand(region, instance, engine);
}

interface InstanceDecision {
  /** The fields to merge into the `DatabasePlan`. */
  readonly planFields: { readonly addInstance?: PlannedInstance };
  readonly notices: readonly string[];
}

/**
 * Decides whether and when a promote adds the instance of `database.addInstance`. Only the team's own instances count,
 * because the rollback of an earlier request may delete Muster's at any time. `homeSize` is undefined if unknown.
 */
export function planAddedInstance(
  database: AuroraConfig,
  target: ClusterObserved,
  homeSize: InstanceSize | undefined,
  hasWriterMoved: boolean,
): InstanceDecision {
  const toAdd = getInstanceToAdd(database);
  const teamInstances = target.instances.filter(({ id, status }) => id !== toAdd?.id && status !== 'deleting');
  const teamSize = findLargestInstanceSize(teamInstances.map(({ size }) => size));
  if (toAdd === null) return { planFields: {}, notices: listUndersizeNotices(teamSize, homeSize) };
  const addedSize = toInstanceSize(toAdd.class, target.maxAcu);
  if (teamInstances.length === 0 && !hasWriterMoved) {
    const existingInstance = findInstance(target, toAdd.id);
    const isPresent = existingInstance !== undefined && isInstanceServing(existingInstance);
    const minutesText = INSTANCE_CREATION_RANGE_S.map((seconds) => seconds / 60).join(' to ');
    const notice = `The standby first needs a database instance, which adds ${minutesText} minutes. That is a guess. Muster creates ${toAdd.id} (${toAdd.class}).`;
    return {
      planFields: { addInstance: { ...toAdd, when: 'before-move', ...(isPresent && { isPresent }) } },
      notices: [...(isPresent ? [] : [notice]), ...listUndersizeNotices(addedSize, homeSize)],
    };
  }
  const mayBeLargeEnough =
    teamSize === undefined || (homeSize !== undefined && hasLessMemory(teamSize, homeSize) === false);
  if (mayBeLargeEnough || hasLessMemory(teamSize, addedSize) === false)
    return { planFields: {}, notices: listUndersizeNotices(teamSize, homeSize) };
  const notice = `Users move onto a small database first, with ${formatInstanceSize(teamSize)}. Then Muster adds ${toAdd.id} (${toAdd.class}) as a reader, and you choose when it becomes the writer.`;
  const unknownSizeNote = homeSize === undefined ? ' Home’s size is not known.' : '';
  return {
    planFields: { addInstance: { ...toAdd, when: 'after-move' } },
    notices: [`${notice}${unknownSizeNote}`, ...listUndersizeNotices(addedSize, homeSize)],
  };
}

/**
 * Returns a notice if the standby has less memory than home. Slack shows its first sentence above the buttons, without
 * the text in parentheses.
 */
const listUndersizeNotices = (
  standbySize: InstanceSize | undefined,
  homeSize: InstanceSize | undefined,
): readonly string[] =>
  standbySize !== undefined && homeSize !== undefined && hasLessMemory(standbySize, homeSize) === true
    ? [
        `The standby’s database has ${formatInstanceSize(standbySize)} of memory, and home’s has ${formatInstanceSize(homeSize)}. It may answer late.`,
      ]
    : [];
