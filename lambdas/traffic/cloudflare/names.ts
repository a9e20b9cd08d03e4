import { listRecordNames } from '../../../core/aws/alias.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { getTrafficTtl_s } from '../../../core/base/config/traffic-zone.ts';
import { normalizeHostName } from '../../../core/base/host-names.ts';
import { SIDES, type Side } from '../../../core/base/side.ts';
import { listOneRegionTables } from '../../../core/traffic/one-region-tables.ts';
import type { Cname } from './api.ts';

/** One name of muster.yaml. Without `record`, Muster must not or cannot change it. */
export interface NameState {
  /** The application as if it had only this name's entrance. */
  readonly entrance: ApplicationConfig;
  readonly record?: { readonly id: string; readonly side: Side; readonly isProxied: boolean };
  /** Until when the proxy may still use the old target, if no header can show that. */
  readonly settlesAt_ms?: number;
  readonly problem?: string;
  readonly warning?: string;
}

/** Cloudflare stores an automatic TTL as 1. */
const AUTOMATIC_TTL_S = 300;
/** Cloudflare promises no time (docs/internals/aws-checks.md). */
const PROXY_PROPAGATION_MS = 60_000;

function evaluateName(name: string, entrance: ApplicationConfig, cnames: readonly Cname[]): NameState {
  const { traffic } = entrance;
  const cname = cnames.find((one) => normalizeHostName(one.name) === normalizeHostName(name));
  const content = normalizeHostName(cname?.content ?? '').replace(/^dualstack\./, '');
  const side = SIDES.find((one) => normalizeHostName(traffic[one].target) === content);
  if (cname === undefined || side === undefined)
    return { entrance, problem: `at Cloudflare, ${name} must be a CNAME to one of its two targets in muster.yaml` };

  const state = { entrance, record: { id: cname.id, side, isProxied: cname.proxied } };
  if (cname.proxied && entrance.verify.regionHeader === undefined)
    return { ...state, settlesAt_ms: Date.parse(cname.modified_on) + PROXY_PROPAGATION_MS };

  const [ttl_s, stated_s] = [cname.ttl === 1 ? AUTOMATIC_TTL_S : cname.ttl, getTrafficTtl_s(traffic)];
  if (cname.proxied || ttl_s <= stated_s) return state;

  const text = `${name} has a TTL of ${ttl_s} s, but traffic.ttl_s is ${stated_s}`;
  // After a planned move, the old region starts again when `ttl_s` has passed.
  if (listOneRegionTables(entrance).length > 0)
    return { ...state, problem: `${text}, so both regions could write to a table: lower the TTL` };
  return { ...state, warning: `${text}, so users follow a move late: lower the TTL` };
}

export function evaluateEntrance(entrance: ApplicationConfig, cnames: readonly Cname[]): readonly NameState[] {
  const states = listRecordNames(entrance.traffic).map((name) => evaluateName(name, entrance, cnames));
  const isPartlyProxied = new Set(states.flatMap(({ record }) => record?.isProxied ?? [])).size > 1;
  if (!isPartlyProxied || entrance.verify.regionHeader !== undefined) return states;

  const problem = `only some names of ${entrance.traffic.record} are proxied, so Muster cannot tell where its users are: set verify.regionHeader, or make the others an entrance`;
  return states.map((state) => ({ problem, ...state }));
}
