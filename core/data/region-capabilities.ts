import { type DatabaseShape, omitDefaultGroups } from './shape.ts';

/** What a region offers for a new database. Muster reads this before it deletes the old one. */
export interface RegionCapabilities {
  /** The family of parameter groups for this engine version. Undefined if the region does not have the version. */
  readonly parameterGroupFamily: string | undefined;
  /** The required instance classes that the region has for this version. */
  readonly offeredClasses: readonly string[];
  readonly existingGroups: readonly SubnetOrParameterGroup[];
  /** The state of the encryption key. Undefined if the database is not encrypted. */
  readonly kmsKeyState: string | undefined;
}

export interface SubnetOrParameterGroup {
  readonly kind: 'subnet' | 'cluster' | 'instance';
  readonly name: string;
  /** The family, for a parameter group. */
  readonly family?: string | undefined;
}

const listIfString = (value: unknown): readonly string[] => (typeof value === 'string' ? [value] : []);

export function listRequiredGroups({ cluster, instances }: DatabaseShape): readonly SubnetOrParameterGroup[] {
  const groups: readonly SubnetOrParameterGroup[] = [
    ...listIfString(cluster['DBSubnetGroupName']).map((name) => ({ kind: 'subnet', name }) as const),
    ...listIfString(omitDefaultGroups(cluster)['DBClusterParameterGroupName']).map(
      (name) => ({ kind: 'cluster', name }) as const,
    ),
    ...instances.flatMap((instance) =>
      listIfString(omitDefaultGroups(instance)['DBParameterGroupName']).map(
        (name) => ({ kind: 'instance', name }) as const,
      ),
    ),
  ];
  return groups.filter(
    ({ kind, name }, index) => groups.findIndex((group) => group.kind === kind && group.name === name) === index,
  );
}

export const listInstanceClasses = ({ instances }: DatabaseShape): readonly string[] => [
  ...new Set(instances.flatMap((instance) => listIfString(instance['DBInstanceClass']))),
];

/** Returns why AWS would refuse to make the database again, with the next action, or undefined. */
export function findRecreateBlocker(
  shape: DatabaseShape,
  version: string,
  region: string,
  capabilities: RegionCapabilities,
): string | undefined {
  const engineText = `${shape.cluster['Engine']} ${version}`;
  if (capabilities.parameterGroupFamily === undefined)
    return `${region} does not have ${engineText}. Upgrade the active database`;
  const missingClasses = listInstanceClasses(shape).filter(
    (instanceClass) => !capabilities.offeredClasses.includes(instanceClass),
  );
  if (missingClasses.length > 0) {
    return `${region} does not have the instance class ${missingClasses.join(', ')} for ${engineText}. Change the class of its instances`;
  }
  for (const { kind, name } of listRequiredGroups(shape)) {
    const existingGroup = capabilities.existingGroups.find((group) => group.kind === kind && group.name === name);
    const label = `${kind === 'subnet' ? 'subnet' : 'parameter'} group ${name}`;
    if (existingGroup === undefined) return `the ${label} does not exist in ${region}. Create it`;
    if (existingGroup.family !== undefined && existingGroup.family !== capabilities.parameterGroupFamily) {
      return `the ${label} is for ${existingGroup.family}, and ${engineText} needs ${capabilities.parameterGroupFamily}. Give the database another group`;
    }
  }
  const kmsKeyId = shape.cluster['KmsKeyId'];
  return kmsKeyId === undefined || capabilities.kmsKeyState === 'Enabled'
    ? undefined
    : `its key ${String(kmsKeyId)} is ${capabilities.kmsKeyState ?? 'unknown'}. Enable the key`;
}
