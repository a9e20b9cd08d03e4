import { AwsError } from '../../service.ts';
import type { RdsState } from './state.ts';

type NotFound =
  | 'DBSubnetGroupNotFoundFault'
  | 'DBClusterParameterGroupNotFoundFault'
  | 'DBParameterGroupNotFoundFault'
  | 'OptionGroupNotFoundFault';

/** Throws `notFound` if a scenario has marked the group as absent from the region. Any other group name is valid. */
export function requireGroup(state: RdsState, region: string, name: string | undefined, notFound: NotFound): void {
  if (name === undefined || !state.absent.has(`${region}/${name}`)) return;
  throw new AwsError(notFound, `${name} does not exist.`);
}
