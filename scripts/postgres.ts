import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, chownSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { findFreePort } from './free-port.ts';
import { TOOLS } from './tools.ts';

export const HAS_POSTGRES = TOOLS.path.split(delimiter).some((folder) => existsSync(join(folder, 'initdb')));

const PASSWORD = randomUUID();
/** The user to run as, or undefined if this process is not root. PostgreSQL refuses to run as root. */
export const UNPRIVILEGED = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : undefined;
const getOptions = () => ({
  ...UNPRIVILEGED,
  cwd: tmpdir(),
  env: { PATH: TOOLS.path, PGCLIENTENCODING: 'UTF8' },
  maxBuffer: 2 ** 28,
});
const SETTINGS = ["listen_addresses = '127.0.0.1'", "unix_socket_directories = ''", 'fsync = off'];

/** A PostgreSQL server on loopback, with a password and without TLS. It ends with this process at the latest. */
export interface Postgres {
  readonly port: number;
  readonly pid: number;
  /** Its data directory. */
  readonly folder: string;
  /** Returns the superuser's URL, with the password and `sslmode=disable`. */
  getUrl(database?: string): string;
  /** Runs a script in psql, each statement in its own transaction. Returns the rows, one a line. */
  query(sql: string, database?: string): Promise<string>;
  /** Returns the data directory of a physical copy, for `startCopy`. It keeps the ids of transactions, like a snapshot. */
  backUp(): Promise<string>;
  /** Also deletes its files. */
  stop(): Promise<void>;
}

/** Starts an empty server. `settings` are lines of postgresql.conf, which its copies inherit. */
export async function startPostgres(settings: readonly string[] = []): Promise<Postgres> {
  const [folder, passwordFile] = [createFolder(), join(createFolder(), 'password')];
  writeFileSync(passwordFile, PASSWORD);
  const access = ['-A', 'scram-sha-256', '-U', 'postgres', `--pwfile=${passwordFile}`];
  await runProgram('initdb', ['-N', '-E', 'UTF8', '--locale=C', ...access, folder]);
  removeFolder(join(passwordFile, '..'));
  return startCopy(folder, [...SETTINGS, ...settings]);
}

/** Starts a server on a data directory. Resolves when it accepts connections, which may be read-only. */
export async function startCopy(folder: string, settings: readonly string[] = []): Promise<Postgres> {
  appendFileSync(join(folder, 'postgresql.conf'), `${settings.join('\n')}\n`);
  const port = await findFreePort();
  const child = spawn('postgres', ['-D', folder, '-p', String(port)], getOptions());
  const quit = (): void => void child.kill('SIGQUIT');
  cleanUps.unshift(quit);
  const ended = once(child, 'close');
  const log: string[] = [];
  await new Promise<void>((resolve, reject) => {
    createInterface({ input: child.stderr }).on('line', (line) => {
      log.push(line);
      if (/ready to accept (read.only )?connections/.test(line)) resolve();
    });
    ended.then(() => reject(new Error(`PostgreSQL did not start:\n${log.join('\n')}`)), reject);
  });
  const getUrl = (database = 'postgres'): string =>
    `postgresql://postgres:${PASSWORD}@127.0.0.1:${port}/${encodeURIComponent(database)}?sslmode=disable`;
  return {
    port,
    pid: Number(child.pid),
    folder,
    getUrl,
    query: (sql, database) => runProgram('psql', ['-XAtq', '-v', 'ON_ERROR_STOP=1', getUrl(database)], sql),
    async backUp() {
      const copy = createFolder();
      await runProgram('pg_basebackup', ['-N', '--no-manifest', '--checkpoint=fast', '-d', getUrl(), '-D', copy]);
      return copy;
    },
    async stop() {
      quit();
      await ended;
      removeFolder(folder);
    },
  };
}

/** Makes a backup replay the WAL of the server in `source` up to a time when it starts, and then accept writes. */
export function prepareRestore(backup: string, source: string, time: Date): void {
  rmSync(join(backup, 'standby.signal'), { force: true });
  writeFileSync(join(backup, 'recovery.signal'), '');
  const settings = [
    `restore_command = 'cp "${source}/pg_wal/%f" %p'`,
    `recovery_target_time = '${time.toISOString().replace('Z', '+00')}'`,
    'recovery_target_action = promote',
  ];
  appendFileSync(join(backup, 'postgresql.conf'), `${settings.join('\n')}\n`);
}

const cleanUps: (() => void)[] = [];
process.once('exit', () => {
  for (const cleanUp of cleanUps) cleanUp();
});

async function runProgram(program: string, args: readonly string[], input = ''): Promise<string> {
  const running = promisify(execFile)(program, args, getOptions());
  running.child.stdin?.on('error', () => {}).end(input);
  return (await running).stdout.trim();
}

const removeFolder = (folder: string): void => rmSync(folder, { recursive: true, force: true, maxRetries: 3 });

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'muster-postgres-'));
  if (UNPRIVILEGED !== undefined) chownSync(folder, UNPRIVILEGED.uid, UNPRIVILEGED.gid);
  cleanUps.push(() => removeFolder(folder));
  return folder;
}
