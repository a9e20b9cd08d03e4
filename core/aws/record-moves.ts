import type { TrafficConfig } from '../base/config/schema.ts';
import { isSameData } from '../base/same.ts';
import { type AddressType, aliasTargetName, listAddressTypes, listRecordNames, normalizeHostName } from './alias.ts';
import { formatRecordSet, isAtHome, type RecordSet, shouldMoveSet, summarizeRecordSet } from './record-sets.ts';

type Target = TrafficConfig['home'];
type TrafficNames = Pick<TrafficConfig, 'record' | 'names' | 'home' | 'standby' | 'ipv6' | 'ttl_s'>;

/** What Muster wrote over a record set. `before` is left out if there was none. */
export interface RecordSetChange {
  readonly before?: RecordSet;
  readonly after: RecordSet;
}

/**
 * Returns the record sets to write so that users of every name are led to the standby. Each keeps its identifier,
 * policy and weight, and loses its health check. That check asks the region that users leave. When it fails, Route 53
 * would answer with any other set, such as a static page. Pure.
 */
export const planRecordMoves = (sets: readonly RecordSet[], traffic: TrafficNames): readonly RecordSetChange[] =>
  listRecordNames(traffic).flatMap((name) => {
    const own = filterByName(name, sets);
    const existingMoves = own
      .filter((set) => shouldMoveSet(summarizeRecordSet(set), traffic) || isHalfMoved(set, own, traffic))
      .map((before) => ({ before, after: withTarget(withoutHealthCheck(before), traffic.standby, traffic) }));
    return [...existingMoves, ...planMissingTypes(name, own, traffic)];
  });

const withoutHealthCheck = ({ HealthCheckId: _id, ...set }: RecordSet): RecordSet => set;

/**
 * Returns whether a person has pointed the set at the standby and left its health check. It is then the only set of the
 * application, and the others stand in for it when that check fails.
 */
function isHalfMoved(set: RecordSet, own: readonly RecordSet[], traffic: TrafficNames): boolean {
  const isPreferred = set.Failover === 'PRIMARY' || (set.Weight ?? 0) > 0;
  if (!isPreferred || set.HealthCheckId === undefined || !isAtStandby(set, traffic)) return false;
  const others = own.filter((other) => other !== set && other.Type === set.Type);
  const isFallback = (other: RecordSet): boolean =>
    (other.Weight ?? 0) === 0 && !isAtStandby(other, traffic) && !isAtHome(summarizeRecordSet(other).target, traffic);
  return others.length > 0 && others.every(isFallback);
}

const filterByName = (name: string, sets: readonly RecordSet[]): readonly RecordSet[] =>
  sets.filter((set) => normalizeHostName(set.Name ?? '') === normalizeHostName(name));

/** Makes the simple sets that muster.yaml speaks of and that are not there: IPv6 users would stay behind. */
function planMissingTypes(name: string, own: readonly RecordSet[], traffic: TrafficNames): readonly RecordSetChange[] {
  if (own.some((set) => set.Type === 'CNAME' || summarizeRecordSet(set).routing !== undefined)) return [];
  return listAddressTypes(traffic)
    .filter((type) => (own.length === 0 || traffic.ipv6) && !own.some((set) => set.Type === type))
    .map((Type) => ({ after: withTarget({ Name: name, Type }, traffic.standby, traffic) }));
}

/** Returns the set as it leads to `to`. The load balancer's own health then moves no user. */
export function withTarget(set: RecordSet, to: Target, { ttl_s }: Pick<TrafficConfig, 'ttl_s'>): RecordSet {
  const { AliasTarget: _alias, ResourceRecords: _records, TTL, ...kept } = set;
  if (set.Type === 'CNAME') return { ...kept, TTL: TTL ?? ttl_s, ResourceRecords: [{ Value: to.target }] };
  const DNSName = aliasTargetName(to.target, set.Type as AddressType);
  return { ...kept, AliasTarget: { HostedZoneId: to.zoneId, DNSName, EvaluateTargetHealth: false } };
}

/** Returns the move as if its old set had led to today's home, if it led to `old`. The rest of the set stays. */
export function retarget(move: RecordSetChange, old: Target, traffic: TrafficNames): RecordSetChange {
  const { before } = move;
  const isReplaced = normalizeHostName(old.target) !== normalizeHostName(traffic.home.target);
  if (!isReplaced || before === undefined || summarizeRecordSet(before).target !== normalizeHostName(old.target))
    return move;
  const { AliasTarget: alias, ...rest } = withTarget(before, traffic.home, traffic);
  const EvaluateTargetHealth = before.AliasTarget?.EvaluateTargetHealth;
  return { ...move, before: { ...rest, ...(alias && { AliasTarget: { ...alias, EvaluateTargetHealth } }) } };
}

/** The way home of the names: what to write, and why Muster cannot write the rest. */
export interface RecordRestorePlan {
  readonly moves: readonly RecordSetChange[];
  readonly fault?: string;
}

/**
 * Returns the record sets to write so that users are led as before the move. `kept` is what the ledger has of it, and
 * `traffic` faces the way home: its `home` is the region that is left. Muster writes only over what it has written
 * itself. Pure.
 */
export function planRecordRestore(
  sets: readonly RecordSet[],
  kept: readonly RecordSetChange[],
  traffic: TrafficNames,
): RecordRestorePlan {
  const plans = listRecordNames(traffic).flatMap((name) => {
    const own = filterByName(name, sets);
    const recordedMoves = kept.filter(({ after }) => normalizeHostName(after.Name ?? '') === normalizeHostName(name));
    return recordedMoves.length === 0
      ? [planRestoreWithoutLedger(name, own, traffic)]
      : planRestoreFromLedger(own, recordedMoves, traffic);
  });
  const faults = plans.flatMap(({ fault }) => fault ?? []);
  return { moves: plans.flatMap(({ moves }) => moves), ...(faults.length === 0 ? {} : { fault: faults.join('; ') }) };
}

const NO_MOVES: RecordRestorePlan = { moves: [] };

/** Returns the old set. If there was none, or a person had moved it already, it is pointed home. */
function getSetToRestore({ before, after }: RecordSetChange, traffic: TrafficNames): RecordSet {
  const wasRoutedHome = before !== undefined && !isAtHome(summarizeRecordSet(before).target, traffic);
  return wasRoutedHome ? before : withTarget(before ?? after, traffic.standby, traffic);
}

function planRestoreFromLedger(
  own: readonly RecordSet[],
  recordedMoves: readonly RecordSetChange[],
  traffic: TrafficNames,
): readonly RecordRestorePlan[] {
  return recordedMoves.map((move) => {
    const { after } = move;
    const now = own.find((set) => getSetKey(set) === getSetKey(after));
    const old = getSetToRestore(move, traffic);
    // `force-home.sh` has no ledger. It points a set home, and cannot give it its health check back.
    const isBare =
      now !== undefined && isSameSet(now, withTarget(after, traffic.standby, traffic)) && !isSameSet(now, old);
    if (now !== undefined && (isBare || isSameSet(now, after))) return { moves: [{ before: now, after: old }] };
    // A person has led it home, with this or another weight.
    if (now !== undefined && (isSameSet(now, old) || isAtStandby(now, traffic))) return NO_MOVES;
    // Another set stands in its place, such as one alias for a pair.
    if (now === undefined && own.some((set) => set.Type === after.Type && isAtStandby(set, traffic))) return NO_MOVES;
    return { moves: [], fault: formatManualChange(after, now) };
  });
}

/** The sets were moved by hand, or never: only what is certain is led home. */
function planRestoreWithoutLedger(name: string, own: readonly RecordSet[], traffic: TrafficNames): RecordRestorePlan {
  if (own.every((set) => summarizeRecordSet(set).routing === undefined))
    return { moves: planRecordMoves(own, withSingleName(name, traffic)) };
  const types = [...new Set(own.map(({ Type }) => Type))];
  const plans = types.map((type): RecordRestorePlan => {
    const ofType = own.filter(({ Type }) => Type === type);
    if (ofType.some((set) => isAtStandby(set, traffic))) return NO_MOVES;
    const primary = ofType.find(({ Failover }) => Failover === 'PRIMARY');
    if (primary !== undefined) {
      // A check that SECONDARY has too asks the region that users leave. Any other is taken to be home's.
      const isSourceRegionCheck = ofType.some((set) => set !== primary && set.HealthCheckId === primary.HealthCheckId);
      const after = withTarget(isSourceRegionCheck ? withoutHealthCheck(primary) : primary, traffic.standby, traffic);
      return { moves: [{ before: primary, after }] };
    }
    const listed = ofType.map((set) => formatRecordSet(summarizeRecordSet(set))).join(', ');
    return { moves: [], fault: `the ledger does not know which set of ${name} led home (${listed})` };
  });
  return {
    moves: plans.flatMap(({ moves }) => moves),
    ...(plans.some(({ fault }) => fault !== undefined)
      ? { fault: plans.flatMap(({ fault }) => fault ?? []).join('; ') }
      : {}),
  };
}

const withSingleName = (record: string, traffic: TrafficNames): TrafficNames => ({ ...traffic, record, names: [] });

const isAtStandby = (set: RecordSet, traffic: TrafficNames): boolean =>
  isAtHome(summarizeRecordSet(set).target, { home: traffic.standby });

/** Both versions, by what differs: `weight 100, now weight 42`. */
function formatManualChange(after: RecordSet, now: RecordSet | undefined): string {
  const { name, type, setIdentifier } = summarizeRecordSet(after);
  const set = `${name} ${type}${setIdentifier === undefined ? '' : ` '${setIdentifier}'`}`;
  if (now === undefined) return `${set} was deleted by hand, it was ${describeSet(after).join(', ')}`;
  const [written, found] = [describeSet(after), describeSet(now)];
  const gone = written.filter((part) => !found.includes(part));
  const added = found.filter((part) => !written.includes(part));
  const differs = gone.length + added.length > 0;
  const [was, is] = differs ? [gone, added] : [[JSON.stringify(after)], [JSON.stringify(now)]];
  return `${set} was changed by hand: ${was.join(', ') || 'no such part'}, now ${is.join(', ') || 'without it'}`;
}

/** Everything that a person may have changed: policy, target, TTL, health check. */
function describeSet(set: RecordSet): readonly string[] {
  const { routing, target, healthCheckId, evaluatesHealth } = summarizeRecordSet(set);
  return [
    ...(routing === undefined ? [] : [routing]),
    `-> ${target}`,
    ...(set.TTL === undefined ? [] : [`TTL ${set.TTL}`]),
    ...(healthCheckId === undefined ? [] : [`health check ${healthCheckId}`]),
    ...(evaluatesHealth === true ? ['evaluate target health'] : []),
  ];
}

const getSetKey = ({ Name = '', Type, SetIdentifier }: RecordSet): string =>
  [normalizeHostName(Name), Type, SetIdentifier].join(' ');

/** Returns whether both are the same set in Route 53, which answers names in lower case and with a dot. */
export const isSameSet = (set: RecordSet, other: RecordSet): boolean =>
  isSameData(normalizeSet(set), normalizeSet(other));

function normalizeSet({ Name = '', AliasTarget, ResourceRecords, ...rest }: RecordSet): object {
  const alias = AliasTarget && {
    ...AliasTarget,
    DNSName: normalizeHostName(AliasTarget.DNSName ?? ''),
    EvaluateTargetHealth: AliasTarget.EvaluateTargetHealth === true,
  };
  const values = (ResourceRecords ?? []).map(({ Value }) => normalizeHostName(Value ?? '')).toSorted();
  return { ...rest, name: normalizeHostName(Name), alias, values };
}

/**
 * Returns the newest of what operations wrote over each record set. Muster moves only sets that lead home, so the newest
 * has what was there before users left. `newestFirst` has the changes of each operation, oldest first. Pure.
 */
export function listNewestMoves(newestFirst: readonly (readonly RecordSetChange[])[]): readonly RecordSetChange[] {
  const found = new Map<string, RecordSetChange>();
  for (const moves of newestFirst) {
    for (const move of moves.toReversed()) {
      const key = getSetKey(move.after);
      if (!found.has(key)) found.set(key, move);
    }
  }
  return [...found.values()];
}

/** Returns the old targets by name and type, for people. */
export const getPreviousTargets = (moves: readonly RecordSetChange[]): Readonly<Record<string, string>> =>
  Object.fromEntries(
    moves.flatMap(({ before }) => {
      if (before === undefined) return [];
      const { name, type, setIdentifier, target } = summarizeRecordSet(before);
      return [[[name, type, setIdentifier].filter((word) => word !== undefined).join(' '), target]];
    }),
  );
