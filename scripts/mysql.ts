import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { findFreePort } from './free-port.ts';
import { TOOLS_FOLDER } from './tools.ts';

export type Flavor = 'mysql' | 'mariadb';

const MYSQL_BIN = join(TOOLS_FOLDER, 'mysql/bin');
export const PROGRAMS = {
  mysql: { server: `${MYSQL_BIN}/mysqld`, client: `${MYSQL_BIN}/mysql`, binlog: `${MYSQL_BIN}/mysqlbinlog` },
  mariadb: { server: '/usr/sbin/mariadbd', client: '/usr/bin/mariadb', binlog: '/usr/bin/mariadb-binlog' },
} as const;

export const PASSWORD = randomUUID();

const COMMON_OPTIONS = [
  '--no-defaults',
  `--user=${userInfo().username}`,
  '--innodb-log-file-size=32M',
  '--innodb-flush-log-at-trx-commit=2',
  '--bind-address=127.0.0.1',
  '--skip-name-resolve',
  // MySQL's X plugin listens on every address, and MariaDB's feedback plugin reports to its makers.
  '--loose-mysqlx=OFF',
  '--loose-mysqlx-bind-address=127.0.0.1',
  '--loose-feedback=OFF',
];
const SERVER_OPTIONS = [
  '--performance-schema=0',
  '--skip-log-bin',
  '--sync-binlog=0',
  '--character-set-server=utf8mb4',
];

/** A MySQL or MariaDB server on loopback. It ends with this process at the latest. */
export interface Mysql {
  readonly port: number;
  readonly pid: number;
  /** Its data directory. */
  readonly folder: string;
  /** Returns a URL with the password and `sslmode=disable`. The user `reader` may read each database `app*`. */
  getUrl(database?: string, user?: string): string;
  /** Runs a script as root. Returns the rows, one a line. */
  query(sql: string | Buffer): Promise<string>;
  /** Also deletes its files. */
  stop(): Promise<void>;
}

const cleanUps: (() => void)[] = [];
process.once('exit', () => {
  for (const cleanUp of cleanUps) cleanUp();
});

const emptyFolders: Partial<Record<Flavor, Promise<string>>> = {};

/** Starts an empty server with these command-line options. */
export async function startMysql(flavor: Flavor, options: readonly string[] = []): Promise<Mysql> {
  const folder = createFolder();
  emptyFolders[flavor] ??= initialize(flavor);
  // auto.cnf holds the server's UUID, which a replica must not share with its source.
  cpSync(await emptyFolders[flavor], folder, { recursive: true, filter: (file) => !file.endsWith('auto.cnf') });

  const [port, socket] = [await findFreePort(), `--socket=${folder}/socket`];
  const place = [`--datadir=${folder}`, `--pid-file=${folder}/pid`, `--port=${port}`, `--server-id=${port}`, socket];
  const child = spawn(PROGRAMS[flavor].server, [...COMMON_OPTIONS, ...SERVER_OPTIONS, ...place, ...options]);
  const kill = (): void => void child.kill('SIGKILL');
  cleanUps.unshift(kill);

  const ended = once(child, 'close');
  const log: string[] = [];
  await new Promise<void>((resolve, reject) => {
    createInterface({ input: child.stderr }).on('line', (line) => {
      log.push(line);
      if (line.includes('ready for connections')) resolve();
    });
    ended.then(() => reject(new Error(`${flavor} did not start:\n${log.join('\n')}`)), reject);
  });

  const client = ['--no-defaults', '-uroot', socket, '-NB', '--binary-mode', '--default-character-set=utf8mb4'];
  const start =
    "--init-command=set sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+00:00', sql_select_limit = 99999999";
  const query: Mysql['query'] = (sql) => runProgram(PROGRAMS[flavor].client, [...client, start], sql);
  await query(`set sql_log_bin = 0; drop user if exists root@'127.0.0.1';
    create user reader identified by '${PASSWORD}'; grant select on \`app%\`.* to reader`);

  return {
    port,
    pid: Number(child.pid),
    folder,
    query,
    getUrl: (database = 'app', user = 'reader') =>
      `mysql://${user}:${PASSWORD}@127.0.0.1:${port}/${database}?sslmode=disable`,
    async stop() {
      kill();
      await ended;
      removeFolder(folder);
    },
  };
}

async function initialize(flavor: Flavor): Promise<string> {
  const folder = createFolder();
  const options = [...COMMON_OPTIONS, `--datadir=${folder}`];
  if (flavor === 'mysql') await runProgram(PROGRAMS.mysql.server, [...options, '--initialize-insecure']);
  else
    await runProgram('/usr/bin/mariadb-install-db', [
      ...options,
      '--auth-root-authentication-method=normal',
      '--skip-test-db',
    ]);
  return folder;
}

async function runProgram(program: string, args: readonly string[], input: string | Buffer = ''): Promise<string> {
  const running = promisify(execFile)(program, args, { env: { PATH: '/usr/bin:/bin' }, maxBuffer: 2 ** 28 });
  running.child.stdin?.on('error', () => {}).end(input);
  return (await running).stdout.trim();
}

const removeFolder = (folder: string): void => rmSync(folder, { recursive: true, force: true, maxRetries: 3 });

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'muster-mysql-'));
  cleanUps.push(() => removeFolder(folder));
  return folder;
}
