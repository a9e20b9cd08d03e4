import { createHash } from 'node:crypto';
import { listRecordNames } from '../../core/aws/alias.ts';
import { splitByEntrance } from '../../core/base/config/entrances.ts';
import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { isAtCloudflare } from '../../core/base/config/traffic-zone.ts';
import { getSide, SIDES } from '../../core/base/side.ts';
import { toJsonResponse } from '../../simulator/aws/services/eks/api-server.ts';
import type { Host } from '../../simulator/network/hosts.ts';
import type { RegionalServices } from './services.ts';
import type { SwitchStandIns } from './switch-functions.ts';

export const CLOUDFLARE_HOST = 'api.cloudflare.com';
export const CLOUDFLARE_TOKENS = { write: 'the-token-with-dns-write', read: 'the-token-with-dns-read' } as const;

export function seedCloudflareToken({ standby, traffic }: ApplicationConfig, { secrets }: RegionalServices): void {
  if (isAtCloudflare(traffic) && secrets.valueIn(standby, traffic.tokenSecret) === undefined)
    secrets.createSecret({ name: traffic.tokenSecret, region: standby, value: CLOUDFLARE_TOKENS.write });
}

const fail = (status: number, code: number, message: string) =>
  toJsonResponse(status, { success: false, errors: [{ code, message }], messages: [], result: null });
const succeed = (result: unknown) => toJsonResponse(200, { success: true, errors: [], messages: [], result });

/** Cloudflare's API for the CNAME records of muster.yaml: "List DNS Records" and "Batch DNS Records". */
export function createCloudflare({ applications }: Config, names: SwitchStandIns['foreignNames']): Host {
  const records = Object.values(applications).flatMap((app) =>
    (isAtCloudflare(app.traffic) ? splitByEntrance(app.traffic) : []).flatMap((entrance) =>
      listRecordNames(entrance).map((name) => ({
        app,
        entrance,
        name,
        id: createHash('md5').update(name).digest('hex'),
      })),
    ),
  );
  const render = ({ app, entrance, name, id }: (typeof records)[number]) => {
    const { region = app.home, isProxied: proxied = false, ...changed } = names.get(name) ?? {};
    const [content, ttl] = [entrance[getSide(app, region)].target, proxied ? 1 : entrance.ttl_s];
    const at = '2026-01-01T00:00:00Z';
    const rest = { proxiable: true, created_on: at, modified_on: at, meta: {}, settings: {}, comment: '', tags: [] };
    return { id, name, type: 'CNAME', content, proxied, ttl, ...rest, ...changed };
  };
  return {
    region: 'cloudflare',
    respond: ({ method, url, headers, body }) => {
      const zone = records.filter(({ entrance }) => url.pathname.includes(`/zones/${entrance.zoneId}/dns_records`));
      const tokens = [CLOUDFLARE_TOKENS.write, ...(method === 'GET' ? [CLOUDFLARE_TOKENS.read] : [])];
      if (zone.length === 0 || !tokens.some((token) => headers['authorization'] === `Bearer ${token}`))
        return fail(403, 10000, 'Authentication error');
      if (method === 'GET')
        return succeed(zone.filter(({ name }) => name === (url.searchParams.get('name.exact') ?? name)).map(render));
      const { patches }: { patches: { id: string; content: string }[] } = JSON.parse(Buffer.from(body).toString());
      const changes = patches.flatMap(({ id, content }) =>
        zone.flatMap((one) =>
          SIDES.flatMap((side) => (one.id === id && one.entrance[side].target === content ? { one, side } : [])),
        ),
      );
      if (changes.length < patches.length) return fail(400, 81044, 'Record does not exist');
      for (const { one, side } of changes) names.set(one.name, { ...names.get(one.name), region: one.app[side] });
      return succeed({ patches: changes.map(({ one }) => render(one)) });
    },
  };
}
