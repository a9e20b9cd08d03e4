import { getEksRoleName } from './names.ts';

/**
 * The hint that the driver adds to an HTTP 401 from a cluster in CONFIG_MAP mode. That mode is the default for clusters
 * created through the API or CloudFormation.
 */
export const CONFIG_MAP_HINT = 'Its authentication mode is CONFIG_MAP, which takes no access entry';

/** Returns the fix for a cluster in CONFIG_MAP mode: edit aws-auth, or change the mode and then run `accessCommands`. */
export const formatConfigMapFix = (region: string, cluster: string, accessCommands: string): string =>
  `map the role ${getEksRoleName(region)} in the ConfigMap aws-auth (docs/guides/eks.md, "A cluster without access entries"). Or change the mode, which cannot be undone: aws eks update-cluster-config --region ${region} --name ${cluster} --access-config authenticationMode=API_AND_CONFIG_MAP # When that update has ended: ${accessCommands}`;
