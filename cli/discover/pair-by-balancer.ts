import type { Side } from '../../core/base/side.ts';
import type { SearchResult } from './search-result.ts';

interface PairingOptions<T> {
  readonly getName: (resource: T) => string;
  /** Returns the resources of this kind behind the application's load balancer. */
  readonly listBehind: (side: Side) => readonly T[];
}

/**
 * Fallback for generated names from Terraform or CloudFormation, which differ between regions. Pairs the only resource
 * behind home's load balancer with the only one behind the standby's, unless the latter is already paired by name.
 */
export function pairByBalancer<T>(
  resource: T,
  byName: SearchResult<T>,
  { getName, listBehind }: PairingOptions<T>,
): SearchResult<T> {
  if (byName.kind !== 'not seen') return byName;
  const findOnly = (side: Side): T | undefined => {
    const [first, ...others] = new Set(listBehind(side));
    return others.length === 0 ? first : undefined;
  };
  const value = findOnly('standby');
  const isPair = value !== undefined && findOnly('home') === resource && byName.candidates.includes(getName(value));
  return isPair ? { kind: 'known', value, guess: "the only one behind the standby's load balancer" } : byName;
}
