import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { findFreePort } from '../../scripts/free-port.ts';
import { TOOLS } from '../../scripts/tools.ts';
import { narrate, waitFor } from './support.ts';

const SCHEMA = '/usr/share/pdns-backend-sqlite3/schema/schema.sqlite3.sql';
const [HOME, STANDBY] = ['us-east-1', 'us-west-2'] as const;
const TARGETS = { [HOME]: 'shop-use1.elb.example.net', [STANDBY]: 'shop-usw2.elb.example.net' };
const [RECORD, API_KEY] = ['shop.example.com', 'example-key'];

type Handler = (event: object) => Promise<{ readonly status: string; readonly detail?: string }>;

/** By default PowerDNS listens on every address, and asks its makers for security news. */
async function startPowerDns(folder: string) {
  const database = new DatabaseSync(join(folder, 'zones.sqlite3'));
  database.exec(readFileSync(SCHEMA, 'utf8'));
  database.close();
  const [dnsPort, apiPort] = [await findFreePort(), await findFreePort()];
  const settings = {
    launch: 'gsqlite3',
    'gsqlite3-database': join(folder, 'zones.sqlite3'),
    'socket-dir': folder,
    'local-address': `127.0.0.1:${dnsPort}`,
    'security-poll-suffix': '',
    api: 'yes',
    'api-key': API_KEY,
    'webserver-address': '127.0.0.1',
    'webserver-port': apiPort,
  };
  const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}\n`);
  writeFileSync(join(folder, 'pdns.conf'), lines.join(''));
  const log = openSync(join(folder, 'pdns.log'), 'a');
  const server = spawn('pdns_server', [`--config-dir=${folder}`], {
    env: { PATH: TOOLS.path },
    stdio: ['ignore', log, log],
  });
  process.on('exit', () => server.kill());
  const stop = async (): Promise<unknown> => server.kill() && once(server, 'exit');
  return { address: `127.0.0.1:${dnsPort}`, url: `http://127.0.0.1:${apiPort}`, stop };
}

async function createZone(url: string): Promise<void> {
  const rrsets = [{ name: `${RECORD}.`, type: 'CNAME', ttl: 60, records: [{ content: `${TARGETS[HOME]}.` }] }];
  const zone = { name: 'example.com.', kind: 'Native', nameservers: ['ns.example.net.'], rrsets };
  const request = { method: 'POST', headers: { 'x-api-key': API_KEY }, body: JSON.stringify(zone) };
  const send = () => fetch(`${url}/api/v1/servers/localhost/zones`, request).catch(() => undefined);
  assert.equal((await waitFor('PowerDNS', send, 60)).status, 201);
}

/** Plays examples/second-dns.mjs against Debian's PowerDNS on loopback. Throws if it fails. */
export async function playSecondDns(folder: string): Promise<void> {
  const { handler } = (await import(new URL('../../examples/second-dns.mjs', import.meta.url).href)) as {
    readonly handler: Handler;
  };
  const { address, url, stop } = await startPowerDns(folder);
  const silentServer = createSocket('udp4').bind(0, '127.0.0.1');
  const resolver = new Resolver();
  resolver.setServers([address]);
  const move = async (to: string, changes: Readonly<Record<string, string>> = {}) => {
    const servers = { NAME_SERVERS: JSON.stringify([address]), API_URL: url, API_KEY };
    Object.assign(process.env, { ZONE: 'example.com', RECORD, TARGETS: JSON.stringify(TARGETS) }, servers, changes);
    const { status, detail } = await handler({ version: 1, do: 'run', point: 'ready', to });
    narrate(`To ${to}: ${status}, ${detail}`);
    return `${status}: ${detail}`;
  };
  try {
    await createZone(url);
    // This fills PowerDNS's cache with the old answer.
    assert.deepEqual(await resolver.resolveCname(RECORD), [TARGETS[HOME]]);
    assert.match(await move(STANDBY, { API_KEY: 'wrong' }), /^failed: .*401/);
    assert.match(await move(STANDBY, { ZONE: 'example.org' }), /^failed: .*404/);
    assert.match(await move('eu-west-1'), /^failed: set TARGETS/);
    assert.deepEqual(await resolver.resolveCname(RECORD), [TARGETS[HOME]]);
    for (const to of [STANDBY, STANDBY, HOME] as const) {
      assert.match(await move(to), /^done/);
      assert.deepEqual(await resolver.resolveCname(RECORD), [TARGETS[to]]);
    }
    const NAME_SERVERS = JSON.stringify([address, `127.0.0.1:${silentServer.address().port}`]);
    assert.match(await move(STANDBY, { NAME_SERVERS }), /^again: .*do not say so yet/);
    await stop();
    assert.match(await move(HOME), /^again: the API does not answer/);
  } finally {
    silentServer.close();
    await stop();
  }
}
