import { AwsError } from '../../service.ts';
import type { RdsState } from './state.ts';

type NotFound =
  | 'DBSubnetGroupNotFoundFault'
  | 'DBClusterParameterGroupNotFoundFault'
  | 'DBParameterGroupNotFoundFault'
  | 'OptionGroupNotFoundFault';

/** Groups have no life of their own here: every name is one, unless a scenario says that the region has none such. */
export function requireGroup(state: RdsState, region: string, name: string | undefined, notFound: NotFound): void {
  if (name === undefined || !state.absent.has(`${region}/${name}`)) return;
  throw new AwsError(notFound, `${name} does not exist.`);
}
