import { formatRoutingPolicy, type RecordSet } from '../aws/record-sets.ts';
import type { SwitchOf } from '../base/config/switches.ts';
import { normalizeHostName } from '../base/host-names.ts';
import { SIDES, type Side } from '../base/side.ts';
import type { SwitchObservation } from './protocol.ts';

export type NameSwitch = SwitchOf<'route53-name'>;

const MAX_TTL_S = 60;
/** "Changes generally propagate to all Route 53 name servers within 60 seconds" (API reference, ChangeResourceRecordSets). */
const NAME_PROPAGATION_S = 60;

/**
 * Returns the region to which a name points, given its A, AAAA and CNAME record sets. Anything other than one simple
 * CNAME is reported as a problem, with an empty `leadsTo`.
 */
export function evaluateNameRecord(
  config: NameSwitch,
  sets: readonly RecordSet[],
  regions: Readonly<Record<Side, string>>,
): SwitchObservation {
  const { record, hostedZoneId } = config;
  const withProblem = (problem: string): SwitchObservation => ({ leadsTo: [], problems: [problem] });
  const [set] = sets;
  const advice = `make it one simple CNAME to ${config.home} or ${config.standby}`;
  if (set === undefined) return withProblem(`${record} has no record in the hosted zone ${hostedZoneId}: ${advice}`);
  if (set.AliasTarget !== undefined) return withProblem(`${record} is an alias: ${advice}`);
  const policy = formatRoutingPolicy(set);
  if (policy !== undefined) return withProblem(`${record} has a routing policy (${policy}): ${advice}`);
  if (set.Type !== 'CNAME') return withProblem(`${record} is an ${set.Type} record: ${advice}`);
  const value = normalizeHostName(set.ResourceRecords?.[0]?.Value ?? '');
  const side = SIDES.find((candidate) => normalizeHostName(config[candidate]) === value);
  if (side === undefined) return withProblem(`${record} leads to ${value}, which muster.yaml does not name: ${advice}`);
  const { TTL: ttl_s = 0 } = set;
  const ttlWarning = `${record} has a TTL of ${ttl_s} s, for which users wait in a move: set it to ${MAX_TTL_S} s or less`;
  return {
    leadsTo: [regions[side]],
    settle_s: ttl_s + NAME_PROPAGATION_S,
    warnings: ttl_s > MAX_TTL_S ? [ttlWarning] : [],
  };
}

/** Returns the warning for a name switch if home is the region of Route 53's API. It has no final period. */
export const formatLostApiWarning = ({ record }: NameSwitch, home: string): string =>
  `Muster moves ${record} through Route 53’s API in ${home}, so a move waits while that region is lost`;
