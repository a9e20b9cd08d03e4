// A Lambda function (Node.js 22 or newer, no dependencies) that moves your name at a second DNS provider, as Muster's step `ready`:
//
//   steps:
//     ready: { title: Move the name at PowerDNS, function: shop-second-dns }
//
// It is no switch, because a switch would move users before there is capacity. `ready` runs just before Muster moves the
// users of Route 53. It has no undo: if people abort a move after it, call the function with the old region as `to`.
//
// Deploy it under that name in both regions, with a timeout of 30 s. Lambda deactivates an idle function, so let a schedule call it
// every week in both regions with the event {"wake": true}, which does nothing.
//
// Environment:
//   ZONE          example.com
//   RECORD        shop.example.com. It is a CNAME, so it cannot be the zone's own name
//   TARGETS       {"us-east-1": "shop-use1.elb.us-east-1.amazonaws.com", "us-west-2": "shop-usw2.elb.us-west-2.amazonaws.com"}
//   NAME_SERVERS  ["192.0.2.53", "198.51.100.53:5300"]: the addresses of the provider's name servers. All must answer
//   API_URL       https://dns.example.com:8081
//   API_KEY       the provider's key. If people who may read this function's settings must not have it, read it from a secret
//
// For another provider, replace `setRecord`.
import { Resolver } from 'node:dns/promises';

const TTL_S = 60;
const CALL_MS = 10_000;
const QUERY_MS = 2_000;

/** PowerDNS Authoritative Server. A refusal throws an error with `status`. */
async function setRecord({ ZONE, RECORD, API_URL, API_KEY }, target) {
  const records = [{ content: `${target}.`, disabled: false }];
  const rrsets = [{ name: `${toName(RECORD)}.`, type: 'CNAME', ttl: TTL_S, changetype: 'REPLACE', records }];
  const response = await fetch(`${API_URL.replace(/\/$/, '')}/api/v1/servers/localhost/zones/${toName(ZONE)}.`, {
    method: 'PATCH',
    headers: { 'x-api-key': API_KEY, 'content-type': 'application/json' },
    body: JSON.stringify({ rrsets }),
    // A redirect would carry the key to another host.
    redirect: 'manual',
    signal: AbortSignal.timeout(CALL_MS),
  });
  const { ok, status } = response;
  if (!ok) throw Object.assign(new Error(`PowerDNS answers HTTP ${status}: ${await response.text()}`), { status });
}

export async function handler(event) {
  if (event.wake === true) return { status: 'done' };
  if (event.version !== 1 || event.do !== 'run') return fail(`it cannot do "${event.do}" of version ${event.version}`);
  const { settings, problem } = readSettings(event.to);
  if (problem !== undefined) return fail(problem);
  const { RECORD, target, servers } = settings;
  try {
    const listLagging = async () => {
      const answers = await Promise.all(servers.map((server) => resolveAt(server, RECORD)));
      return servers.flatMap((server, index) => (answers[index] === target ? [] : `${server}: ${answers[index]}`));
    };
    // The same call can come twice, and then needs no API.
    let lagging = await listLagging();
    if (lagging.length > 0) {
      await setRecord(settings, target);
      lagging = await listLagging();
    }
    return lagging.length === 0
      ? { status: 'done', detail: `${RECORD} points to ${target}` }
      : { status: 'again', detail: `${RECORD} is changed, and these do not say so yet: ${lagging.join(', ')}` };
  } catch (error) {
    // A refusal needs a person. A busy server or a lost connection may pass.
    if (error.status < 500 && error.status !== 429) return fail(error.message);
    return { status: 'again', detail: error.cause ? `the API does not answer: ${error.cause.message}` : error.message };
  }
}

const fail = (detail) => ({ status: 'failed', detail });
const toName = (host) => host.toLowerCase().replace(/\.$/, '');

function readSettings(region) {
  const { env } = process;
  const missing = ['ZONE', 'RECORD', 'TARGETS', 'NAME_SERVERS', 'API_URL', 'API_KEY'].find((name) => !env[name]);
  if (missing !== undefined) return { problem: `set ${missing} in the function's environment` };
  const [target, servers] = [parseJson(env.TARGETS)?.[region], parseJson(env.NAME_SERVERS)];
  if (typeof target !== 'string') return { problem: `set TARGETS to JSON such as {"${region}": "HOST"}` };
  if (!Array.isArray(servers) || servers.length === 0)
    return { problem: 'set NAME_SERVERS to JSON such as ["192.0.2.53"]' };
  return { settings: { ...env, target: toName(target), servers } };
}

function parseJson(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Returns the name's target at one server, or why there is none. */
async function resolveAt(server, name) {
  const resolver = new Resolver({ timeout: QUERY_MS, tries: 1 });
  resolver.setServers([server]);
  return resolver.resolveCname(name).then(
    ([target]) => toName(target),
    ({ code }) => `no answer (${code})`,
  );
}
