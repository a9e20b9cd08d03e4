import type { ClusterObserved, InstanceObserved } from '../aws/topology.ts';

/** The one instance that Muster may create in the standby's cluster, and delete again (`database.addInstance`). */
export interface AddedInstance {
  readonly id: string;
  readonly cluster: string;
  readonly class: string;
  readonly parameterGroup?: string;
}

export interface PlannedInstance extends AddedInstance {
  /**
   * When the instance is created: before the writer moves if the cluster has no instance, or after traffic moves if its
   * instances are too small.
   */
  readonly when: 'before-move' | 'after-move';
  /** True if the instance remains from an earlier operation, so that the move need not wait for its creation. */
  readonly isPresent?: true;
}

/** The estimated time to create an instance. This is a guess, because AWS documents no duration. */
export const INSTANCE_CREATION_RANGE_S = [240, 600] as const;

/** If a new instance does not accept connections after this time, people must look into it. */
export const INSTANCE_OVERDUE_AFTER_S = 15 * 60;

export const isInstanceStarting = (status: string): boolean => ['creating', 'rebooting', 'starting'].includes(status);

export const findPlannedInstance = (
  { database: { addInstance } }: { readonly database: { readonly addInstance?: PlannedInstance | undefined } },
  when: PlannedInstance['when'],
): PlannedInstance | undefined => (addInstance?.when === when ? addInstance : undefined);

export const findInstance = (cluster: ClusterObserved, id: string): InstanceObserved | undefined =>
  cluster.instances.find((instance) => instance.id === id);

export const formatDeleteInstanceCommand = (region: string, id: string): string =>
  `aws rds delete-db-instance --region ${region} --db-instance-identifier ${id}`;

export const formatClusterFailoverCommand = (region: string, { cluster, id }: AddedInstance): string =>
  `aws rds failover-db-cluster --region ${region} --db-cluster-identifier ${cluster} --target-db-instance-identifier ${id}`;

export const formatCreateInstanceCommand = (
  region: string,
  { cluster, id, class: instanceClass }: AddedInstance,
  engine = 'ENGINE',
): string =>
  `aws rds create-db-instance --region ${region} --db-cluster-identifier ${cluster} --db-instance-identifier ${id} --engine ${engine} --db-instance-class ${instanceClass}`;
