import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { MissingError, type Tools } from '../../scripts/tools.ts';
import { getBalancerName, getDatabaseAddress, REGIONS, STANDBY } from './shop.ts';
import { execute } from './support.ts';
import type { WorldSettings } from './world.ts';

/** The network has only `lo`, and no process, mount or shared memory outlives the run. */
const NAMESPACES = [
  '--user',
  '--map-root-user',
  '--net',
  '--mount',
  '--ipc',
  '--pid',
  '--fork',
  '--kill-child',
  '--mount-proc',
];
/** For a scenario that hangs outside its own waits. */
const LIMIT_MS = 45 * 60_000;

export async function checkNamespaces({ path }: Tools): Promise<void> {
  // PostgreSQL gets a second user namespace inside the first.
  const inner = ['unshare', '--user', '--map-user=65534', 'true'];
  await execute('unshare', [...NAMESPACES, ...inner], { env: { PATH: path } }).catch(({ stderr, message }) => {
    throw new MissingError(
      `Namespaces are missing: ${String(stderr || message).trim()}\nThe run needs Linux, util-linux 2.38 or later, and the right to create user, network, mount and process namespaces. A container needs --privileged.`,
    );
  });
}

function createCertificate(folder: string, path: string): Promise<unknown> {
  const names = [
    'slack.com',
    '*.slack.com',
    '*.outside.test',
    '*.example.com',
    '*.example.org',
    `sts.${STANDBY}.amazonaws.com`,
    getBalancerName(STANDBY),
  ];
  const addresses = ['127.0.0.1', ...REGIONS.map(getDatabaseAddress)];
  const subjects = [...names.map((name) => `DNS:${name}`), ...addresses.map((address) => `IP:${address}`)];
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', 'key.pem'];
  const certificate = ['-days', '2', '-subj', '/CN=e2e', '-addext', `subjectAltName=${subjects}`, '-out', 'cert.pem'];
  return execute('openssl', ['req', '-x509', ...key, ...certificate], { cwd: folder, env: { PATH: path } });
}

export interface Run {
  readonly name: string;
  /** A new folder for its logs. It writes nowhere else. */
  readonly folder: string;
  readonly tools: Tools;
  readonly settings: WorldSettings;
  readonly onLine: (line: string) => void;
}

/** Plays one scenario in namespaces of its own. Returns whether it has passed. */
export async function playInNamespace({ name, folder, tools, settings, onLine }: Run): Promise<boolean> {
  mkdirSync(folder);
  await createCertificate(folder, tools.path);
  const command = [process.execPath, join(import.meta.dirname, 'play.ts'), name, JSON.stringify(settings)];
  const child = spawn('unshare', [...NAMESPACES, ...command], {
    cwd: folder,
    // Linux shares the CPU between sessions, so scenarios do not starve each other. It still ends with this process.
    detached: true,
    timeout: LIMIT_MS,
    killSignal: 'SIGKILL',
    // Nothing of the caller's environment comes along, and so no credentials and no proxy.
    env: {
      PATH: tools.path,
      HOME: folder,
      TMPDIR: join(folder, 'scratch'),
      NODE_EXTRA_CA_CERTS: join(folder, 'cert.pem'),
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_ACCESS_KEY_ID: 'AKIDEXAMPLE',
      AWS_SECRET_ACCESS_KEY: 'example',
    },
  });
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on('line', (line) => {
      appendFileSync(join(folder, 'story.log'), `${line}\n`);
      onLine(line);
    });
  const [status, signal] = await once(child, 'close');
  if (signal !== null) onLine(`It was ended by ${signal}. A scenario may take ${LIMIT_MS / 60_000} minutes.`);
  return status === 0;
}
