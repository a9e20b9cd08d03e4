import { appendFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { prepareRestore } from '../../../scripts/postgres.ts';
import type { Faults } from '../faults.ts';
import { DATABASE_PASSWORD, getDatabaseAddress, HOME, REGIONS, type Region, STANDBY } from '../shop.ts';
import { execute, narrate, waitFor } from '../support.ts';

/** How long a change travels to the other region. */
const DISTANCE_MS = 1500;
/** How long Aurora takes here before it moves the writer. */
const MOVE_MS = 10_000;
const REPLICATION_PORT = 5433;
const RESTORED_PORT = 5434;
const BACKUP = 'scratch/backup';
/** moto reports `pending-resync` while this file exists. */
const DIVERGED = 'scratch/diverged';

/** Aurora's global database: two PostgreSQL servers with streaming replication. */
export interface Databases {
  start(): Promise<void>;
  /** Returns the rows, one a line. */
  query(region: Region, sql: string): Promise<string>;
  failOver(from: Region, to: Region): Promise<void>;
  switchOver(from: Region, to: Region): Promise<void>;
  /** Replaces the old writer with a copy of the new one, as Aurora does when a lost region returns. */
  rejoin(region: Region, writer: Region): Promise<void>;
  backUp(region: Region): Promise<void>;
  /** Restores the region's backup to a time, as a third server. Returns its host and port. */
  restore(region: Region, time: Date): Promise<string>;
}

export function createDatabases(faults: Faults): Databases {
  return {
    query,
    restore,
    backUp: (region) => backUp(region, BACKUP),
    async start() {
      for (const region of REGIONS) startLink(region, faults);
      await createWriter(HOME);
      await copy(STANDBY, HOME);
    },
    async failOver(_from, to) {
      writeFileSync(DIVERGED, '');
      await sleep(MOVE_MS);
      await promote(to);
    },
    async switchOver(from, to) {
      await sleep(MOVE_MS);
      // A clean stop waits until the follower has everything.
      await control(from, 'stop', '--mode=fast');
      await promote(to);
      await follow(from, to);
    },
    async rejoin(region, writer) {
      await control(region, 'stop', '--mode=immediate');
      await copy(region, writer);
      rmSync(DIVERGED);
    },
  };
}

const getFolder = (region: Region): string => `scratch/${region}`;

/** PostgreSQL refuses to run as root. In a user namespace of its own, the same user has another id. */
const executeUnprivileged = (...command: readonly string[]): Promise<unknown> =>
  execute('unshare', ['--user', '--map-user=65534', '--map-group=65534', ...command]);

const PG_CTL = ['pg_ctl', '--silent', '--wait', '--timeout=300', '-D'];

const control = (region: Region, ...args: readonly string[]): Promise<unknown> =>
  executeUnprivileged(...PG_CTL, getFolder(region), ...args);

const startServer = (region: Region): Promise<unknown> =>
  control(region, 'start', `--log=postgres-${region}.log`, '-o', `-h ${getDatabaseAddress(region)}`);

async function promote(region: Region): Promise<void> {
  await control(region, 'promote');
  narrate(`PostgreSQL's writer is in ${region}`);
}

async function query(region: Region, sql: string, database = 'shop', port = 5432): Promise<string> {
  const args = ['-XAt', '-h', getDatabaseAddress(region), '-p', String(port), '-U', 'shop', '-c', sql, database];
  const { stdout } = await execute('psql', args, { env: { ...process.env, PGPASSWORD: DATABASE_PASSWORD } });
  return stdout.trim();
}

async function createWriter(region: Region): Promise<void> {
  const folder = getFolder(region);
  writeFileSync('scratch/password', DATABASE_PASSWORD);
  await executeUnprivileged('initdb', '-N', '-A', 'scram-sha-256', '-U', 'shop', '--pwfile=scratch/password', folder);
  // The application needs TLS and SCRAM, as with Aurora. Replication has no handshake that the distance would prolong.
  writeFileSync(`${folder}/pg_hba.conf`, 'hostssl all all all scram-sha-256\nhostnossl replication all all trust\n');
  const settings = [
    "unix_socket_directories = ''",
    'fsync = off',
    // A restore reads the WAL from the server's own folder.
    "wal_keep_size = '256MB'",
    // This kind of shared memory ends with the namespace.
    'dynamic_shared_memory_type = sysv',
    'ssl = on',
    `ssl_cert_file = '${resolve('cert.pem')}'`,
    `ssl_key_file = '${resolve('key.pem')}'`,
  ];
  appendFileSync(`${folder}/postgresql.conf`, `${settings.join('\n')}\n`);
  await startServer(region);
  await query(region, 'create database shop', 'postgres');
}

async function copy(region: Region, writer: Region): Promise<void> {
  rmSync(getFolder(region), { recursive: true, force: true });
  await backUp(writer, getFolder(region));
  await follow(region, writer);
}

async function backUp(region: Region, folder: string): Promise<void> {
  const source = `host=${getDatabaseAddress(region)} user=shop sslmode=disable`;
  await executeUnprivileged('pg_basebackup', '-N', '--checkpoint=fast', '-d', source, '-D', folder);
}

async function restore(region: Region, time: Date): Promise<string> {
  prepareRestore(BACKUP, resolve(getFolder(region)), time);
  const address = getDatabaseAddress(region);
  await executeUnprivileged(
    ...PG_CTL,
    BACKUP,
    'start',
    '--log=postgres-restored.log',
    '-o',
    `-h ${address} -p ${RESTORED_PORT}`,
  );
  await waitFor(
    'the restore',
    async () => (await query(region, 'select pg_is_in_recovery()', 'shop', RESTORED_PORT)) === 'f',
  );
  return `${address}:${RESTORED_PORT}`;
}

async function follow(region: Region, writer: Region): Promise<void> {
  const source = `host=${getDatabaseAddress(writer)} port=${REPLICATION_PORT} user=shop sslmode=disable`;
  writeFileSync(`${getFolder(region)}/standby.signal`, '');
  appendFileSync(`${getFolder(region)}/postgresql.auto.conf`, `primary_conninfo = '${source}'\n`);
  await startServer(region);
}

/** Replication from a region passes here, and is delayed by the distance. */
function startLink(region: Region, faults: Faults): void {
  const delay = (deliver: () => void): void => void setTimeout(() => faults.isReplicationCut || deliver(), DISTANCE_MS);
  createServer((follower) => {
    const writer = connect(5432, getDatabaseAddress(region)).on('error', () => {});
    writer.on('data', (chunk) => delay(() => follower.write(chunk))).on('close', () => delay(() => follower.end()));
    follower.on('error', () => {}).pipe(writer);
  }).listen(REPLICATION_PORT, getDatabaseAddress(region));
}
