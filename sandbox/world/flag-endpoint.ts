import { FLAG_BODIES, stripFlagRoute } from '../../core/aws/flag-path.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { isGatewayHost } from '../../core/base/endpoint-gateway.ts';
import type { Environment } from '../../simulator/environment.ts';
import type { Host } from '../../simulator/network/hosts.ts';
import type { WireResponse } from '../../simulator/wire.ts';
import type { Accounts } from './accounts.ts';

interface FlagEndpointLinks {
  readonly environment: Environment;
  /** The standby region. */
  readonly region: string;
  /** `<id>.lambda-url.<region>.on.aws`, or the host of an HTTP API. */
  readonly host: string;
  /** Whether the flag object is in the bucket. */
  readonly exists: (key: string) => boolean;
}

export interface FlagEndpoint extends Host {
  readonly host: string;
  url(key: string): string;
  /** Makes the endpoint fail although its region serves: it no longer answers. */
  kill(): void;
  revive(): void;
  /** Makes API Gateway answer in the function's place, until the returned function is called. A function URL is unaffected. */
  refuse(fault: keyof typeof GATEWAY_REFUSALS): () => void;
}

/**
 * The endpoint that the inverted health check of the `stop` strategy watches. `GET /<key>` returns 200 if the object
 * exists, and 404 if not. After inversion, a lost endpoint looks like a missing flag.
 */
export function createFlagEndpoint({ environment, region, host, exists }: FlagEndpointLinks): FlagEndpoint {
  let killed = false;
  let refusal: WireResponse | undefined;
  const isGateway = isGatewayHost(host);
  return {
    host,
    region,
    url: (key) => `https://${host}/${key}`,
    kill: () => {
      killed = true;
    },
    revive: () => {
      killed = false;
    },
    refuse: (fault) => {
      if (isGateway) refusal = GATEWAY_REFUSALS[fault];
      return () => {
        refusal = undefined;
      };
    },
    respond: (request) => {
      if (killed || !environment.regionServes(region)) return undefined;
      if (request.method !== 'GET' && request.method !== 'HEAD') return text(405, 'method not allowed');
      if (refusal !== undefined) return refusal;
      const { pathname } = request.url;
      const key = decodeURIComponent((isGateway ? stripFlagRoute(pathname) : pathname).slice(1));
      return exists(key) ? PROMOTED : NOT_PROMOTED;
    },
  };
}

/** Health checkers ask every second of a run. */
const PROMOTED = text(200, FLAG_BODIES[200]);
const NOT_PROMOTED = text(404, FLAG_BODIES[404]);
const GATEWAY_REFUSALS = {
  'route-missing': text(404, '{"message":"Not Found"}'),
  throttled: text(429, '{"message":"Too Many Requests"}'),
};

function text(status: number, body: string): WireResponse {
  return { status, headers: { 'content-type': 'text/plain' }, body: new TextEncoder().encode(body) };
}

export function flagExists(config: Config, accounts: Accounts, key: string): boolean {
  return Object.values(config.applications).some(
    (app) =>
      app.traffic.strategy === 'stop' &&
      app.traffic.flag.key === key &&
      accounts.of(app).services.s3.read(app.traffic.flag.bucket, key) !== undefined,
  );
}
