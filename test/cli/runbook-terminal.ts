import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { parseConfig } from '../../core/config/parse.ts';
import { renderRunbook } from '../../core/runbook/runbook.ts';
import { openApplicationPort } from '../../sandbox/application/port.ts';
import { findCountDriverHost } from '../../sandbox/world/count-drivers.ts';
import { openPort } from '../../simulator/aws/port.ts';
import { openDnsPort } from '../../simulator/network/dns-port.ts';
import { createUnwatchedWorld, type ShopVariant } from '../sim/unwatched-world.ts';
import { startResolver } from './runbook-dig.ts';
import { renderKubectl, serveKubectl } from './runbook-kubectl.ts';

/** Each poll costs several starts of `aws`, so a script sleeps at least so long. */
const MIN_SLEEP_S = 120;
/** A call that has no answer by then stays open, until the real timeout of `aws` ends it. */
const MAX_CALL_MS = 3_000;

/**
 * A person's terminal in the folder of the shop's scripts, with the real `aws`, `dig`, `curl` and `kubectl`, until the test ends.
 * The world's time passes only while a script sleeps or calls AWS.
 */
export async function openTerminal(yaml: string, variant: Omit<ShopVariant, 'config'> = {}) {
  const parsed = parseConfig(yaml);
  if (!parsed.ok) throw new Error('the configuration is not valid');
  const stage = await createUnwatchedWorld({ config: () => parsed.value.config, ...variant });
  const { world, shop, app, play, pass } = stage;
  const { clock } = world;
  const folder = mkdtempSync(join(tmpdir(), 'muster-scripts-'));
  const writeClock = (): void => writeFileSync(join(folder, 'now'), String(Math.floor(clock.now_ms() / 1000)));
  const ports = await Promise.all([
    openPort({
      port: 0,
      callerOf: () => ({ name: 'person:ana', region: undefined }),
      handle: async (request, caller) => {
        if (request.url.pathname === '/sleep') {
          await pass(Math.max(MIN_SLEEP_S, Number(request.url.search.slice(1)))).finally(writeClock);
          return { status: 200, headers: {}, body: new Uint8Array() };
        }
        // API Gateway's addresses change all the time.
        if (request.url.pathname === '/region') {
          const region = shop.application.regionOf(request.url.search.slice(1), clock.now_ms());
          return { status: 200, headers: {}, body: new TextEncoder().encode(region) };
        }
        const answer = world.endpoint.handle(request, caller);
        await play(Promise.race([answer, clock.sleep(MAX_CALL_MS)])).finally(writeClock);
        return answer;
      },
    }),
    openDnsPort({
      authoritative: false,
      answer: (name, type) => world.route53.resolverAnswer(app.verify.resolvers[0] ?? '', name, type, clock.now_ms()),
    }),
    openApplicationPort(shop.application, app.home),
    openApplicationPort(shop.application, app.standby),
    openPort({
      port: 0,
      callerOf: () => ({ name: 'person:ana', region: undefined }),
      handle: async (request) => serveKubectl((name) => findCountDriverHost(world.accounts, name), request),
    }),
  ]);
  onTestFinished(async () => {
    await Promise.all(ports.map((port) => port.close()));
    rmSync(folder, { recursive: true });
  });
  const [aws, dns, home, standby, kubernetes] = ports;
  const programs = {
    dig: await startResolver(['--cache-size=0', `--server=127.0.0.1#${dns.port}`]),
    sleep: `exec /usr/bin/curl -sSf "${aws.url}/sleep?$1"`,
    date: 'case "$*" in *@*) exec /bin/date "$@" ;; esac\nexec /bin/date -d "@$(<now)" "$@"',
    kubectl: renderKubectl(kubernetes.url),
    curl: renderCurl(home.port, standby.port, aws.url),
  };
  mkdirSync(join(folder, 'bin'));
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, 'bin', name), `#!/usr/bin/env bash\n${text}\n`, { mode: 0o755 });
  for (const { name, text } of renderRunbook(stage.config, 'shop')) writeFileSync(join(folder, name), text);
  const env = {
    PATH: `${folder}/bin:${process.env['PATH']}`,
    SHLVL: '1',
    HOME: folder,
    AWS_ENDPOINT_URL: aws.url,
    AWS_ACCESS_KEY_ID: 'AKIDANA',
    AWS_SECRET_ACCESS_KEY: 'any',
    AWS_EC2_METADATA_DISABLED: 'true',
  };

  /** Runs a script, and types the words when it asks. */
  async function run(script: string, args: readonly string[], typed: readonly string[]) {
    writeClock();
    const child = spawn('bash', [script, ...args], { cwd: folder, env });
    let said = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => {
        said += String(chunk);
      });
    }
    // A script that refuses may end before its input is written. Its exit code and output still tell the result.
    child.stdin.on('error', () => undefined).end(`${typed.join('\n')}\n`);
    const [code] = (await once(child, 'close')) as [number | null];
    return { code, said };
  }

  const state = () => {
    const { writer, traffic, running } = stage.state();
    return { writer, users: traffic.region, running };
  };
  return { ...stage, run, state };
}

/** The load balancer or the address that it connects to says in which region the application is asked. */
const renderCurl = (homePort: number, standbyPort: number, awsUrl: string): string => `args=() port=${homePort}
while [ $# -gt 0 ]; do
  case $1 in
    --connect-to) case $2 in
      *usw2* | *.us-west-2.* | ::203.*) port=${standbyPort} ;;
      ::198.18.*) [ "$(/usr/bin/curl -sSf "${awsUrl}/region?\${2//:/}")" != us-west-2 ] || port=${standbyPort} ;;
    esac; shift ;;
    https://*) path=/\${1#https://*/}; args+=("http://127.0.0.1:$port$path") ;;
    *) args+=("$1") ;;
  esac
  shift
done
exec /usr/bin/curl "\${args[@]}"`;
