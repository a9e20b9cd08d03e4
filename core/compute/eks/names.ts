import type { DriverFunctions } from '../../base/config/driver-functions.ts';
import type { Config } from '../../base/config/schema.ts';
import { getDeployedFunctionName, NAME_PREFIX } from '../../base/names.ts';

export type DriverVerb = keyof DriverFunctions;

/** Returns the functions that the stack `muster-eks` has for each cluster. */
export const listDriverVerbs = (settings: Config['deployment'] | undefined): readonly DriverVerb[] =>
  settings?.observeOnly ? ['observe'] : ['observe', 'set'];

/** Lambda's names have at most 64 characters, and `muster-eks-observe-` has 19. */
const MAX_CLUSTER_LENGTH = 45;

/** Returns the FNV-1a hash of a string. It distinguishes strings, and is not cryptographically secure. */
export const hashName = (name: string): string =>
  ([...name].reduce((hash, letter) => Math.imul(hash ^ letter.charCodeAt(0), 0x01000193), 0x811c9dc5) >>> 0)
    .toString(16)
    .padStart(8, '0');

/** Returns the name of a cluster's function, without the prefix. */
export const getEksFunctionSuffix = (verb: DriverVerb, cluster: string): string =>
  `eks-${verb}-${cluster.length <= MAX_CLUSTER_LENGTH ? cluster : `${cluster.slice(0, MAX_CLUSTER_LENGTH - 9)}-${hashName(cluster)}`}`;

export const getEksFunctions = (cluster: string): DriverFunctions => ({
  observe: getDeployedFunctionName(getEksFunctionSuffix('observe', cluster)),
  set: getDeployedFunctionName(getEksFunctionSuffix('set', cluster)),
});

/** Returns the name of the driver's IAM role, the only Muster role that needs an access entry in a cluster. */
export const getEksRoleName = (region: string): string => `${NAME_PREFIX}-eks-${region}`;

/** Returns the EKS stack's id for `cdk deploy`. `account` is undefined for Muster's own account. */
export const getEksStackId = (region: string, account: string | undefined): string =>
  account === undefined ? `Eks-${region}` : `Eks-${region}-${account}`;
