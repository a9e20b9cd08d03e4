import { ALIAS_TTL_S, listNeededTypes, listRecordNames, normalizeHostName } from '../../aws/alias.ts';
import { isSameRecordSet, withRecordTarget } from '../../aws/record-moves.ts';
import {
  formatRecordSet,
  isUserFacingSet,
  type RecordSet,
  type RecordSetSummary,
  summarizeRecordSet,
} from '../../aws/record-sets.ts';
import type { RecordSetProblem } from '../record-set-problems.ts';
import type { TrafficOf } from '../rules.ts';

export type StopTraffic = TrafficOf<'stop'>;

/**
 * Returns the failover pairs that the strategy `stop` needs: one for each name and type of address. SECONDARY has no
 * health check, because Route 53 answers PRIMARY if both are unhealthy. A CNAME among `liveSets` stays one if its own
 * TTL or `ttl_s` is shorter than an alias's.
 */
export const buildFailoverPairSets = (
  traffic: StopTraffic,
  primaryCheckId: string,
  liveSets: readonly RecordSet[] = [],
): readonly RecordSet[] =>
  listRecordNames(traffic).flatMap((Name) => {
    const sets = liveSets.filter((set) => isUserFacingSet(set, Name));
    const ttl_s = Math.min(traffic.ttl_s, ...sets.flatMap(({ TTL }) => TTL ?? []));
    return listNeededTypes(traffic, ttl_s < ALIAS_TTL_S ? sets.map(summarizeRecordSet) : []).flatMap((Type) => [
      withRecordTarget(
        { Name, Type, SetIdentifier: 'home', Failover: 'PRIMARY', HealthCheckId: primaryCheckId },
        traffic.home,
        { ttl_s },
      ),
      withRecordTarget({ Name, Type, SetIdentifier: 'standby', Failover: 'SECONDARY' }, traffic.standby, { ttl_s }),
    ]);
  });

export interface RecordChange {
  readonly Action: 'CREATE' | 'DELETE';
  readonly ResourceRecordSet: RecordSet;
}

/**
 * Returns one change batch that replaces the record sets `from` with `to`. Route 53 applies a batch atomically, so the
 * name always resolves. A DELETE must match exactly, so the batch fails if a set was changed in the meantime.
 */
export function diffRecordSets(from: readonly RecordSet[], to: readonly RecordSet[]): readonly RecordChange[] {
  const listUnmatchedChanges = (
    sets: readonly RecordSet[],
    others: readonly RecordSet[],
    Action: RecordChange['Action'],
  ) =>
    sets
      .filter((set) => !others.some((other) => isSameRecordSet(set, other)))
      .map((ResourceRecordSet) => ({ Action, ResourceRecordSet }));
  return [...listUnmatchedChanges(from, to, 'DELETE'), ...listUnmatchedChanges(to, from, 'CREATE')];
}

/** Returns each way in which creating the failover pair would change where users go today, with its fix. */
export const listFailoverPairBlockers = (sets: readonly RecordSet[], traffic: StopTraffic): readonly string[] =>
  listRecordNames(traffic).flatMap((name) =>
    ['A', 'AAAA', 'CNAME'].flatMap((type) => {
      const setsOfType = sets.filter(
        (set) => normalizeHostName(set.Name ?? '') === normalizeHostName(name) && set.Type === type,
      );
      const blocker = setsOfType.length === 0 ? undefined : findPairBlocker(setsOfType, traffic);
      return blocker === undefined ? [] : [`${name}: ${blocker}`];
    }),
  );

/** Returns whether the set leads to home's load balancer, or follows another name of the application. */
export const isHomeSet = (set: RecordSet, traffic: StopTraffic): boolean =>
  [traffic.home.target, ...listRecordNames(traffic)].map(normalizeHostName).includes(summarizeRecordSet(set).target);

/** Returns why the failover pair must not replace `sets`, which share one name and type, or undefined if it may. */
function findPairBlocker(sets: readonly RecordSet[], traffic: StopTraffic): string | undefined {
  const formatSets = (subset: readonly RecordSet[]): string =>
    subset.map((set) => formatRecordSet(summarizeRecordSet(set))).join(', ');
  if (sets.some(({ TrafficPolicyInstanceId }) => TrafficPolicyInstanceId !== undefined)) {
    return 'a traffic policy owns its record sets. Replace the policy record by an alias first';
  }
  if (!traffic.ipv6 && sets.some(({ Type }) => Type === 'AAAA')) {
    return 'it has AAAA records, whose users a promote would leave behind. Set traffic.ipv6: true in muster.yaml';
  }
  const homeSets = sets.filter((set) => isHomeSet(set, traffic));
  const nonHomeSets = sets.filter((set) => !homeSets.includes(set));
  const foreignSets = nonHomeSets.filter(
    (set) => summarizeRecordSet(set).target !== normalizeHostName(traffic.standby.target),
  );
  if (foreignSets.length > 0) {
    return `the pair would replace ${formatSets(foreignSets)}, which is no load balancer of muster.yaml. Correct traffic.home.target, change that set first, or use the strategy record`;
  }
  const isFallbackSet = ({ Failover, Weight }: RecordSet): boolean => Failover === 'SECONDARY' || Weight === 0;
  return nonHomeSets.length > 0 && homeSets.every(isFallbackSet)
    ? `users are in the standby (${formatSets(nonHomeSets)}), and the pair would send them home. Run \`/dr failback\` first`
    : undefined;
}

/**
 * Returns how the sets of one name and type differ from the failover pair that the strategy `stop` needs
 * (docs/start/traffic.md#the-traffic-strategy-stop).
 */
export function listFailoverPairProblems(
  traffic: StopTraffic,
  sets: readonly RecordSetSummary[],
): readonly RecordSetProblem[] {
  const findSet = (role: string): RecordSetSummary | undefined =>
    sets.find(({ routing }) => routing === `failover ${role}`);
  const [primary, secondary] = [findSet('PRIMARY'), findSet('SECONDARY')];
  const problems: RecordSetProblem[] = [];
  if (primary?.target !== normalizeHostName(traffic.home.target)) {
    problems.push({ description: `PRIMARY does not point to ${traffic.home.target}` });
  }
  if (secondary?.target !== normalizeHostName(traffic.standby.target)) {
    problems.push({ description: `SECONDARY does not point to ${traffic.standby.target}`, isBlocking: true });
  }
  const primaryCheckId = primary?.healthCheckId;
  if (traffic.homeCheckId === undefined && primaryCheckId !== traffic.healthCheckId) {
    problems.push({ description: `PRIMARY does not use the health check ${traffic.healthCheckId}`, isBlocking: true });
  }
  // A record set does not show the children of its calculated health check. checks.ts reads and verifies them.
  if (traffic.homeCheckId !== undefined && (primaryCheckId === undefined || primaryCheckId === traffic.homeCheckId)) {
    problems.push({
      description: `PRIMARY does not use a CALCULATED check that has ${traffic.healthCheckId}`,
      isBlocking: true,
    });
  }
  if (secondary?.healthCheckId !== undefined) {
    problems.push({ description: 'SECONDARY has a health check: Route 53 would answer PRIMARY when it fails' });
  }
  if ([primary, secondary].some((set) => set?.evaluatesHealth === true)) {
    problems.push({ description: 'evaluate target health is on: it would fail over without a promote' });
  }
  return problems;
}

/** Returns the seconds until a health check that was enabled again has a new result, and resolvers have its answer. */
export const getHealthCheckSettleTime_s = ({ interval_s, threshold, ttl_s }: StopTraffic): number =>
  interval_s * (threshold + 1) + ttl_s;
