import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Flavor, type Mysql, PASSWORD, startMysql } from '../../../scripts/mysql.ts';
import type { Team } from '../../cli/team.ts';
import { createCertificate } from '../lost-rows/certificate.ts';
import { readList } from '../lost-rows/list.ts';
import type { Line } from '../lost-rows/truth.ts';

/** The SQL that all three servers run, and what the old writer and production run after it. */
export interface History {
  readonly shared: string;
  readonly lost?: string;
  readonly since?: string;
}

export interface Result {
  readonly status: number;
  readonly said: string;
  /** Undefined if no file was written. */
  readonly rows: readonly Line[] | undefined;
}

export interface World {
  readonly flavor: Flavor;
  readonly servers: readonly [old: Mysql, base: Mysql, live: Mysql];
  /** Trusts all three certificates. Production's is for another host than `localhost`. */
  readonly authorityFile: string;
  /** Creates a database on each server, and returns the URLs. */
  diverge(database: string, histories: readonly History[]): Promise<readonly string[]>;
  compare(urls: readonly string[], options?: string, environment?: NodeJS.ProcessEnv): Promise<Result>;
}

const LOG_OPTIONS = ['--log-bin=bin', '--log-slave-updates', '--relay-log=relay', '--binlog-format=mixed'];

/** Starts three servers whose defaults differ in all that could change how a row is read. */
export async function openWorld(flavor: Flavor, folder: string, type: Team['type']): Promise<World> {
  const [own, other] = [createCertificate(folder, 'localhost'), createCertificate(folder, 'other.example')];
  const authorityFile = join(folder, 'bundle.pem');
  writeFileSync(authorityFile, [own, other].map((file) => readFileSync(`${file}.pem`)).join(''));

  const start = (certificate: string, ...options: readonly string[]): Promise<Mysql> =>
    startMysql(flavor, [`--ssl-cert=${certificate}.pem`, `--ssl-key=${certificate}.key`, ...options]);
  const servers = await Promise.all([
    start(own, ...LOG_OPTIONS, '--default-time-zone=+05:30'),
    start(own, '--sql-mode=ANSI,PAD_CHAR_TO_FULL_LENGTH,NO_BACKSLASH_ESCAPES', '--default-time-zone=+09:00'),
    start(other, ...LOG_OPTIONS, '--default-time-zone=-08:00', '--sql-mode=TRADITIONAL'),
  ]);
  await servers[1].query('set global sql_select_limit = 1');

  let runCount = 0;
  return {
    flavor,
    servers,
    authorityFile,
    diverge: (database, histories) =>
      Promise.all(
        servers.map(async (server, place) => {
          const sql = histories.flatMap(({ shared, lost, since }) => [shared, [lost, undefined, since][place]]);
          await server.query([`create database ${database}; use ${database}`, ...sql].filter(Boolean).join(';\n'));
          return server.getUrl(database);
        }),
      ),
    async compare([OLD, BASE, LIVE], options = '', environment = {}) {
      const OUT = join(folder, `list-${++runCount}.jsonl`);
      const { status, said } = await type(
        `node_modules/.bin/muster lost-rows --old "$OLD" --base "$BASE" --live "$LIVE" --out "$OUT" ${options}`,
        { OLD, BASE, LIVE, OUT, ...environment },
      );
      assert.ok(!said.includes(PASSWORD), 'The password was printed.');
      return { status, said, rows: existsSync(OUT) ? readList(OUT) : undefined };
    },
  };
}

export function assertResult({ status, said }: Result, expected: number, pattern: RegExp): void {
  assert.equal(status, expected, said);
  assert.match(said, pattern);
}

/** Returns each row of a table as `CHANGE STATE`, sorted. */
export const listStates = ({ rows = [] }: Result, name: string): readonly string[] =>
  rows
    .filter(({ table }) => table === name)
    .map(({ change, state }) => `${change} ${state}`)
    .sort();
