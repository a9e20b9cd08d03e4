import { getHostToResolve, listRecordNames } from '../../core/aws/alias.ts';
import { toCanonicalJson } from '../../core/base/canonical.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { describeRecord } from '../../simulator/aws/services/route-53/operations.ts';
import { publishedAt, type RecordSet } from '../../simulator/aws/services/route-53/records.ts';
import type { RunningApplication } from '../world/applications.ts';
import type { World } from '../world/world.ts';
import { round } from './measure.ts';

/** From this instant on, a resolver answers with this region. Null if it answers with neither. */
export interface LedTo {
  readonly at_s: number;
  readonly region: string | null;
}

/** The region may change again after the operation, such as when home wakes up. */
const WATCHED_MS = 30 * 60_000;

/** Returns every change of each configured resolver's answer, by the resolver, until half an hour after the operation. */
export function ledBy(
  world: World,
  { config: app, application }: RunningApplication,
  operation: Operation | undefined,
  zero_ms: number,
): Readonly<Record<string, readonly LedTo[]>> {
  const ended_ms = Date.parse(operation?.ended?.at ?? '');
  const until_ms = Math.min(world.clock.now_ms(), Number.isNaN(ended_ms) ? Infinity : ended_ms + WATCHED_MS);
  const instants = world.route53.view.instants();
  const changesOf = (resolver: string): readonly LedTo[] => {
    const found: LedTo[] = [];
    let at_ms = zero_ms;
    while (at_ms <= until_ms) {
      const now_ms = at_ms;
      const answer = world.route53.resolverAnswer(resolver, getHostToResolve(app), 'A', now_ms);
      const address = answer.records.find(({ type }) => type === 'A')?.data;
      const region = (address === undefined ? undefined : application.regionOf(address, now_ms)) ?? null;
      if (found.length === 0 || found.at(-1)?.region !== region) {
        found.push({ at_s: round((now_ms - zero_ms) / 1000), region });
      }
      const next_ms = answer.expires_ms ?? instants.find((instant) => instant > now_ms) ?? Infinity;
      const switched_ms = application.trafficSwitch?.listInstants().find((instant) => instant > now_ms) ?? Infinity;
      at_ms = Math.max(Math.min(next_ms, switched_ms), now_ms + 1);
    }
    return found;
  };
  return Object.fromEntries(app.verify.resolvers.map((resolver) => [resolver, changesOf(resolver)]));
}

/** Returns the record sets that lead the application's users, as Route 53's name servers had them at an instant. */
export function recordsOf(
  world: World,
  { config: app }: Pick<RunningApplication, 'config'>,
  at_ms: number,
): readonly unknown[] {
  const names = listRecordNames(app.traffic).map((name) => `${name.toLowerCase()}.`);
  const sets = [...world.route53.view.zones()].flatMap((zone) => [...(publishedAt(zone, at_ms)?.values() ?? [])]);
  const leads = ({ Name, Type }: RecordSet): boolean => names.includes(Name) && ['A', 'AAAA', 'CNAME'].includes(Type);
  // With sorted keys, so that equal sets are equal texts.
  return sets.filter(leads).map((set) => JSON.parse(toCanonicalJson(describeRecord(set))) as unknown);
}
