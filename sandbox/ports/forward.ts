import type { Clock } from '../../simulator/clock.ts';
import type { Caller, Network, WireRequest, WireResponse } from '../../simulator/wire.ts';

type Handle = (request: WireRequest, caller: Caller) => Promise<WireResponse>;

/** Headers that belong to the client's connection with this port, not to its request. */
const HOP = ['connection', 'keep-alive', 'transfer-encoding', 'upgrade', 'expect'];
const FILES = 'https://files.slack.com/';

/** The same request, addressed to a host of the world. */
function readdressed(request: WireRequest, origin: string): WireRequest {
  const url = new URL(origin);
  url.pathname = request.url.pathname;
  url.search = request.url.search;
  const kept = Object.entries(request.headers).filter(([name]) => !HOP.includes(name));
  return { ...request, url, headers: { ...Object.fromEntries(kept), host: url.host } };
}

/** Forwards every request, signed or not, to the function URL that Slack posts to. Muster checks the signature itself. */
export function requestUrlPort(network: Network, requestUrl: string): Handle {
  return (request, caller) => network.send(readdressed(request, requestUrl), caller);
}

/**
 * Forwards requests to the function URL that the CLI calls. The simulated `GetFunctionUrlConfig` returns this port, so
 * that no client is sent to the real AWS. The `host` header is kept, because the signature covers it. Responses carry
 * the simulated time, which the CLI uses for signing.
 */
export function apiPort(network: Network, apiUrl: string, clock: Clock): Handle {
  return async (request, caller) => {
    const { host = '' } = request.headers;
    const sent = readdressed(request, apiUrl);
    const response = await network.send({ ...sent, headers: { ...sent.headers, host } }, caller);
    return { ...response, headers: { ...response.headers, date: new Date(clock.now_ms()).toUTCString() } };
  };
}

/** Serves the simulated AWS APIs, and replaces the function URL in responses with the address of `apiPort`. */
export function awsPort(handle: Handle, apiUrl: string, port: number): Handle {
  return async (request, caller) => {
    const response = await handle(request, caller);
    if (!request.url.pathname.endsWith('/url')) return response;
    const { 'content-length': _, ...headers } = response.headers;
    const text = new TextDecoder().decode(response.body).replaceAll(apiUrl, `http://127.0.0.1:${port}/`);
    return { ...response, headers, body: new TextEncoder().encode(text) };
  };
}

/**
 * Slack on one port: its Web API below `/api/`, response URLs below `/commands/` and `/actions/`, uploads below `/upload/`.
 * Upload addresses are rewritten to this port, so that no client is ever sent to the real Slack.
 */
export function slackPort(network: Network): Handle {
  return async (request, caller) => {
    const { pathname } = request.url;
    const response = await network.send(readdressed(request, originOf(pathname)), caller);
    if (pathname !== '/api/files.getUploadURLExternal') return response;
    const text = new TextDecoder().decode(response.body).replaceAll('\\/', '/');
    const { 'content-length': _, ...headers } = response.headers;
    return { ...response, headers, body: new TextEncoder().encode(text.replaceAll(FILES, `${request.url.origin}/`)) };
  };
}

function originOf(path: string): string {
  if (/^\/(commands|actions)\//.test(path)) return 'https://hooks.slack.com/';
  return path.startsWith('/upload/') ? FILES : 'https://slack.com/';
}
