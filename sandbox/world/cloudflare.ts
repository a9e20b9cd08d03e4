import { createHash } from 'node:crypto';
import { listRecordNames } from '../../core/aws/alias.ts';
import { splitByEntrance } from '../../core/base/config/entrances.ts';
import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { type CloudflareTraffic, isAtCloudflare } from '../../core/base/config/traffic-zone.ts';
import { getSide, SIDES } from '../../core/base/side.ts';
import { toJsonResponse } from '../../simulator/aws/services/eks/api-server.ts';
import type { Clock } from '../../simulator/clock.ts';
import type { Host, HostResponse } from '../../simulator/network/hosts.ts';
import type { WireRequest } from '../../simulator/wire.ts';
import type { RegionalServices } from './services.ts';
import type { SwitchStandIns } from './switch-functions.ts';

const CLOUDFLARE_HOST = 'api.cloudflare.com';
export const CLOUDFLARE_TOKENS = { write: 'the-token-with-dns-write', read: 'the-token-with-dns-read' } as const;

/** The call after these blocks all calls for as long again (developers.cloudflare.com/fundamentals/api/reference/limits). */
const LIMIT = { calls: 1_200, window_ms: 300_000 } as const;
/** An estimate. */
const LATENCY_MS = 150;

/** Cloudflare's API for the CNAME records of muster.yaml. All tokens have one owner, and so one rate limit. */
export interface Cloudflare extends Host {
  readonly host: string;
  /** The zones in which every token has lost a right. */
  readonly revoked: Map<string, 'write' | 'read'>;
  /** Returns the most calls in any five minutes, with the refused ones. */
  countPeak(): number;
  /** Another program uses up the limit again and again. Returns what ends the last block. */
  exhaust(): () => void;
}

export function seedCloudflareToken({ standby, traffic }: ApplicationConfig, { secrets }: RegionalServices): void {
  if (isAtCloudflare(traffic) && secrets.valueIn(standby, traffic.tokenSecret) === undefined)
    secrets.createSecret({ name: traffic.tokenSecret, region: standby, value: CLOUDFLARE_TOKENS.write });
}

/** Turns the proxy on or off for all names, which lead home. */
export function setProxied(
  { config, switchStandIns }: { readonly config: Config; readonly switchStandIns: SwitchStandIns },
  isProxied: boolean,
): void {
  for (const { app, name } of listRecords(config))
    switchStandIns.foreignNames.set(name, { region: app.home, isProxied });
}

/** People change an application's records in the dashboard. Without `region`, they lead home. */
export function pointNamesByHand(
  traffic: CloudflareTraffic,
  names: SwitchStandIns['foreignNames'],
  region?: string,
): void {
  for (const name of splitByEntrance(traffic).flatMap(listRecordNames)) names.set(name, { ...names.get(name), region });
}

/** An error quotes the token, so that every story would notice a leak. */
const fail = ({ headers }: WireRequest, status: number, code: number, text: string): HostResponse => {
  const errors = [{ code, message: `${text} (${headers['authorization']})` }];
  return toJsonResponse(status, { success: false, errors, messages: [], result: null });
};
const succeed = (result: unknown): HostResponse =>
  toJsonResponse(200, { success: true, errors: [], messages: [], result });

const listRecords = ({ applications }: Config) =>
  Object.values(applications).flatMap((app) =>
    (isAtCloudflare(app.traffic) ? splitByEntrance(app.traffic) : []).flatMap((entrance) =>
      listRecordNames(entrance).map((name) => {
        return { app, entrance, name, id: createHash('md5').update(name).digest('hex') };
      }),
    ),
  );
type ZoneRecord = ReturnType<typeof listRecords>[number];

/** Serves "List DNS Records" and "Batch DNS Records". */
export function createCloudflare(config: Config, names: SwitchStandIns['foreignNames'], clock: Clock): Cloudflare {
  const records = listRecords(config);
  const revoked: Cloudflare['revoked'] = new Map();
  const calledAt_ms: number[] = [];
  /** A change in the dashboard is dated by the first read that shows it. */
  const modified = new Map<string, { readonly content: string; readonly at: string }>();
  let blockedUntil_ms = 0;

  const countCallsBefore = (end_ms: number): number =>
    calledAt_ms.findLastIndex((at_ms) => at_ms <= end_ms) -
    calledAt_ms.findLastIndex((at_ms) => at_ms <= end_ms - LIMIT.window_ms);
  const blockUntil = (end_ms: number): void => {
    blockedUntil_ms = end_ms;
  };

  const render = ({ app, entrance, name, id }: ZoneRecord): object => {
    const { region = app.home, isProxied: proxied = false, ...changed } = names.get(name) ?? {};
    const [content, ttl] = [entrance[getSide(app, region)].target, proxied ? 1 : entrance.ttl_s];
    const at = '2020-01-01T00:00:00Z';
    const last = modified.get(name) ?? { content, at };
    const modified_on = last.content === content ? last.at : new Date(clock.now_ms()).toISOString();
    modified.set(name, { content, at: modified_on });
    const rest = { proxiable: true, created_on: at, modified_on, meta: {}, settings: {}, comment: '', tags: [] };
    return { id, name, type: 'CNAME', content, proxied, ttl, ...rest, ...changed };
  };

  const patch = (request: WireRequest, zone: readonly ZoneRecord[]): HostResponse => {
    const { patches }: { patches: { id: string; content: string }[] } = JSON.parse(
      Buffer.from(request.body).toString(),
    );
    const changes = patches.flatMap(({ id, content }) =>
      zone.flatMap((one) =>
        SIDES.flatMap((side) => (one.id === id && one.entrance[side].target === content ? { one, side } : [])),
      ),
    );
    if (changes.length < patches.length) return fail(request, 400, 81044, 'Record does not exist');

    for (const { one, side } of changes) names.set(one.name, { ...names.get(one.name), region: one.app[side] });
    return succeed({ patches: changes.map(({ one }) => render(one)) });
  };

  const answer = (request: WireRequest): HostResponse => {
    const { method, url, headers } = request;
    const now_ms = clock.now_ms();
    calledAt_ms.push(now_ms);
    if (now_ms >= blockedUntil_ms && countCallsBefore(now_ms) > LIMIT.calls) blockUntil(now_ms + LIMIT.window_ms);
    if (now_ms < blockedUntil_ms) return fail(request, 429, 10429, 'Too many requests');

    const zoneId = /\/zones\/(\w+)\/dns_records/.exec(url.pathname)?.[1] ?? '';
    const zone = records.filter(({ entrance }) => entrance.zoneId === zoneId);
    const tokens = [CLOUDFLARE_TOKENS.write, ...(method === 'GET' ? [CLOUDFLARE_TOKENS.read] : [])];
    const isRevoked = method === 'GET' ? revoked.get(zoneId) === 'read' : revoked.has(zoneId);
    if (zone.length === 0 || isRevoked || !tokens.some((token) => headers['authorization'] === `Bearer ${token}`))
      return fail(request, 403, 10000, 'Authentication error');

    if (method !== 'GET') return patch(request, zone);
    return succeed(zone.filter(({ name }) => name === (url.searchParams.get('name.exact') ?? name)).map(render));
  };

  return {
    host: CLOUDFLARE_HOST,
    region: 'cloudflare',
    revoked,
    exhaust: () => {
      blockUntil(Number.POSITIVE_INFINITY);
      return () => blockUntil(0);
    },
    countPeak: () => Math.max(0, ...calledAt_ms.map(countCallsBefore)),
    respond: (request) => ({ ...answer(request), delay_ms: LATENCY_MS }),
  };
}
