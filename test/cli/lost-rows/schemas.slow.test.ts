import { statSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { HAS_POSTGRES, type Postgres, startPostgres } from '../../../scripts/postgres.ts';
import { createSides, expectRefusal, mapUrls, type Run, runLostRows, type Sides } from './fixture.ts';

describe.skipIf(!HAS_POSTGRES)('muster lost-rows', () => {
  let server: Postgres;
  beforeAll(async () => {
    server = await startPostgres();
  });
  afterAll(() => server.stop());

  async function compare(scripts: Partial<Sides>, ...args: readonly string[]): Promise<Run> {
    const run = await runLostRows(await createSides(server, scripts), ...args);
    expect(run.status, run.stdout + run.stderr).toBe(0);
    return run;
  }

  test('lost-rows reports each changed row’s current state in production', async () => {
    const run = await compare({
      base: `create table t(id int primary key, v text); insert into t select generate_series(1, 8), 'first'`,
      old: `update t set v = v; update t set v = 'private' where id < 5; delete from t where id in (5, 6, 7);
        insert into t select generate_series(11, 13), 'private'`,
      live: `update t set v = 'private' where id = 2; update t set v = null where id in (3, 7); delete from t where id in (4, 6);
        insert into t values (12, 'private'), (13, 'other'); alter table t add later int, alter id type bigint`,
    });
    expect(run.summary).toEqual([
      't 1 update missing',
      't 11 insert missing',
      't 12 insert same',
      't 13 insert key-reused',
      't 2 update same',
      't 3 update changed-since',
      't 4 update changed-since',
      't 5 delete missing',
      't 6 delete same',
      't 7 delete changed-since',
    ]);
    expect(run.rows).toContainEqual({
      table: 'public.t',
      key: { id: '3' },
      change: 'update',
      state: 'changed-since',
      transaction: await server.query('select xmin from t where id = 3', 'old'),
      before: { id: '3', v: 'first' },
      after: { id: '3', v: 'private' },
      live: { id: '3', v: null },
    });
    expect(statSync(run.file).mode & 0o777).toBe(0o600);
    expect(run.stdout).toContain('public.t  3 missing, 3 same, 1 key-reused, 3 changed-since');
    expect(run.stdout).toContain('only as exact as the base');
    expect(run.stdout).toContain('Keep both copies until you have the rows back');
    expect(run.stdout.replace(run.file, '') + run.stderr).not.toContain('private');
  });

  test('lost-rows follows foreign keys to find rows whose parent’s key was reused', async () => {
    const { summary } = await compare({
      base: `create extension citext; create table z(id bigint primary key, mail citext unique, a int);
        create table a(id int primary key, mail citext references z(mail), up int references a);
        alter table z add foreign key (a) references a; create table log(z int references z); insert into a values (8), (9)`,
      old: `insert into z values (1, 'Ann'), (2, 'Bob'); update a set mail = 'ann';
        insert into a values (1, 'ANN', 2), (2, null, 1), (3, 'bob', 9); update z set a = 2 where id = 1; insert into log values (1), (2)`,
      live: `insert into z values (1, 'Eve'); delete from a where id = 8`,
    });
    expect(summary).toEqual([
      'a 1 insert parent-reused',
      'a 2 insert parent-reused',
      'a 3 insert missing',
      'a 8 update changed-since',
      'a 9 update parent-reused',
      'log - insert parent-reused',
      'log - insert unchecked',
      'z 1 insert key-reused',
      'z 2 insert missing',
    ]);
  });

  test('lost-rows marks a row `unchecked` if its parent table was not compared', async () => {
    const run = await compare(
      {
        base: 'create table p(id int primary key); create table c(id int primary key, p int references p)',
        old: 'insert into p values (1); insert into c values (1, 1), (2, null)',
      },
      '--table',
      'public.c',
      '--json',
    );
    expect(JSON.parse(run.stdout)).toEqual({ rows: 2, states: { missing: 1, unchecked: 1 }, skipped: [] });
    expect(run.stderr).toContain('it refers to public.p, which was not compared');
  });

  test('lost-rows calls no row `missing` that descends from an unchecked row', async () => {
    const run = await compare({
      base: `create table orders(id int primary key, buyer text, note text);
        create table item(id int primary key, parent int references orders);
        create table parcel(id int primary key, item int references item); insert into orders values (1, 'eve')`,
      old: `insert into orders values (7, 'ann'); update orders set buyer = 'Eve' where id = 1;
        insert into item values (1, 1), (2, 7), (3, 7); insert into parcel values (1, 1), (2, 2), (3, 3)`,
      live: `insert into orders values (7, 'bo'); insert into item values (3, 7); alter table orders drop note`,
    });
    expect(run.summary).toEqual([
      'item 1 insert missing',
      'item 2 insert unchecked',
      'item 3 insert same',
      'orders 1 update unchecked',
      'orders 7 insert unchecked',
      'parcel 1 insert missing',
      'parcel 2 insert unchecked',
      'parcel 3 insert unchecked',
    ]);
    expect(run.stdout).toContain('Unchecked rows in public.item: it refers to lost rows that are unchecked.');
  });

  test('a row that refers to the new value of an unchecked update is `unchecked`', async () => {
    const { summary } = await compare({
      base: `create table u(id int primary key, email text unique, note text); insert into u values (1, 'a');
        create table c(id int primary key, email text references u(email), u int references u)`,
      old: `update u set email = 'b'; insert into c values (1, 'b', null), (2, null, 1)`,
      live: `insert into u values (2, 'b'); alter table u drop note`,
    });
    expect(summary).toEqual(['c 1 insert unchecked', 'c 2 insert missing', 'u 1 update unchecked']);
  });

  test('a row stays `unchecked` down the chain if the first parent’s table was not compared', async () => {
    const scripts = {
      base: `create table p(id int primary key); create table c(id int primary key, p int references p);
        create table g(id int primary key, c int references c)`,
      old: 'insert into p values (1); insert into c values (1, 1); insert into g values (1, 1)',
    };
    const { summary } = await compare(scripts, '--table', 'public.c', '--table', 'public.g');
    expect(summary).toEqual(['c 1 insert unchecked', 'g 1 insert unchecked']);
  });

  test('lost-rows marks rows `unchecked` if production’s schema has changed incompatibly', async () => {
    const forEach = (sql: string): string => [...'abcd'].map((name) => sql.replace('?', name)).join(';');
    const run = await compare({
      base: forEach('create table ?(id text primary key, v int)'),
      old: `${forEach("insert into ? values ('hidden')")}; create table e(id int primary key); insert into e values (1)`,
      live: 'drop table a; alter table b drop v; alter table c drop constraint c_pkey; alter table d alter id type int using 1; insert into d values (1)',
    });
    expect(run.rows.map(({ state }) => state)).toEqual(Array(5).fill('unchecked'));
    expect(run.stdout).toMatch(/lacks the table.*lacks the column v.*no unique index.*error 22P02/s);
    expect(run.stdout).not.toContain('hidden');
  });

  test('lost-rows counts duplicate rows in a table without a primary key', async () => {
    const { rows, summary } = await compare({
      base: `create table t(v json); insert into t values ('1'), ('1'), ('1'), (null); create table bare()`,
      old: `truncate t; insert into t values ('1'), (null), (null), (null); insert into bare default values`,
    });
    expect(summary).toEqual(
      ['bare - insert', 't - delete', 't - delete', 't - insert', 't - insert'].map((row) => `${row} unchecked`),
    );
    expect(rows.filter(({ transaction }) => transaction !== null)).toEqual([]);
  });

  test('lost-rows detects values that were swapped between rows or columns', async () => {
    const { rows } = await compare({
      base: `create table t(id int primary key, a text, b text); insert into t values (1, null, 'x'), (2, 'a', 'b'), (3, 'ab', 'c');
        create table swap(id int primary key, v int); insert into swap select g, g % 2 from generate_series(1, 40) g`,
      old: `delete from t; insert into t values (1, '', 'x'), (2, 'b', 'a'), (3, 'a', 'bc'); update swap set v = 1 - v`,
    });
    expect(rows.map(({ change }) => change)).toEqual(Array(43).fill('update'));
  });

  test('lost-rows detects integer changes that PostgreSQL’s own hash would miss', async () => {
    const { summary } = await compare({
      base: 'create table t(id smallint primary key, v bigint); insert into t values (1, 0), (2, null)',
      old: 'update t set v = case id when 1 then 4294967297 else 0 end',
    });
    expect(summary).toEqual(['t 1 update missing', 't 2 update missing']);
  });

  test('lost-rows looks up keys of every type in production without a sequential scan', async () => {
    const keys = Object.entries({
      mood: 'sad',
      felt: 'sad',
      'mood[]': '{sad}',
      'text[]': '{"a,b",NULL,"\\\\"}',
      pair: '(1,"a b")',
      bytea: '\\x00ff',
      citext: 'Ann',
      'char(4)': 'ab',
      'varchar(9)': 'NULL',
      'bit(3)': '101',
      float8: '0.30000000000000004',
      real: 'NaN',
      jsonb: '{"a": 1.0}',
      timestamptz: '2026-01-02 03:04:05.678901+00',
      interval: '-1 days +02:00:00',
      money: '$1,000.50',
      boolean: 'true',
      cidr: '10.0.0.0/8',
      int4range: '[1,5)',
      'text collate blind': 'É\t😀\n',
      bigint: '9007199254740993',
    });
    const forEach = (toSql: (table: string, type: string, value: string) => string): string =>
      keys.map(([type, value], place) => toSql(`t${place + 10}`, type, value)).join(';');
    const { rows } = await compare({
      base: `create extension citext; create type mood as enum ('sad'); create domain inner_felt as mood; create domain felt as inner_felt not null;
        create type pair as (a int, b text); create collation blind (provider = icu, locale = 'und-u-ks-level1', deterministic = false);
        ${forEach((table, type, value) => `create table ${table}(id ${type} primary key, v text collate "POSIX"); insert into ${table} values ('${value}')`)}`,
      old: `${forEach((table) => `update ${table} set v = 'x'`)}; alter database old set timezone = 'Asia/Tokyo'; alter database old set datestyle = 'German';
        alter database old set extra_float_digits = -3; alter database old set quote_all_identifiers = on; alter database old set standard_conforming_strings = off`,
      live: `alter database live set bytea_output = 'escape'; alter database live set intervalstyle = 'sql_standard'; alter database live set client_encoding = 'LATIN1';
        ${forEach((table, type) => (type === 'citext' ? `insert into ${table} select generate_series(1, 50)` : ''))}`,
    });
    expect(rows.map(({ key, change, state }) => [key?.['id'], change, state])).toEqual(
      keys.map(([, value]) => [value, 'update', 'missing']),
    );
    const readScans = (): Promise<string> =>
      server.query('select sum(seq_tup_read), sum(idx_tup_fetch) from pg_stat_user_tables', 'live');
    await expect.poll(readScans, { timeout: 30_000 }).toBe(`0|${keys.length}`);
  });

  test('lost-rows treats equal keys with different spellings, such as 1.0 and 1.00, as one key', async () => {
    const { summary } = await compare({
      base: `create extension citext; create table t(a citext, b numeric, c int, primary key (b, a) include (c)); insert into t values ('ann', 1.0)`,
      old: `update t set a = 'ANN', b = 1.00; insert into t values ('bob', 2)`,
      live: `insert into t values ('BOB', 2.0)`,
    });
    expect(summary).toEqual(['t 1.00,ANN update missing', 't 2,bob insert key-reused']);
  });

  test('lost-rows handles table and column names that contain quotes, SQL or control characters', async () => {
    const table = `"My.Schema"."a""; select '$1' \\ \x1b"`;
    const run = await compare(
      {
        base: `create schema "My.Schema"; create table ${table}("k""ey" int primary key, t int references ${table}, k int, "__proto__" int, "$1" int, place int, hash int)`,
        old: `insert into ${table} values (1, 1, 3, 4, 5, 6, 7)`,
        live: `insert into ${table} values (1)`,
      },
      '--table',
      `My.Schema.a"; select '$1' \\ \x1b`,
    );
    expect(run.rows).toMatchObject([{ table: `My.Schema.a"; select '$1' \\ \x1b`, state: 'key-reused' }]);
    expect(JSON.stringify(run.rows[0]?.after)).toBe(
      '{"k\\"ey":"1","t":"1","k":"3","__proto__":"4","$1":"5","place":"6","hash":"7"}',
    );
    expect(run.stdout).not.toContain('\x1b');
  });

  test('lost-rows handles very wide tables, large values and thousands of rows', async () => {
    const { rows } = await compare({
      base: `create table a(id int primary key, gone int, twice int generated always as (id * 2) stored, ${Array.from({ length: 1597 }, (_, place) => `c${place} text`)});
        alter table a drop gone; create table b(id int primary key, v int); insert into b select generate_series(1, 12000)`,
      old: `insert into a(id, c1596) values (2, repeat('€', 1000000)); update b set v = id where id % 10 = 0`,
    });
    const [wide, ...others] = rows;
    expect(Object.keys(wide?.after ?? {})).toHaveLength(1599);
    expect(wide?.after).toMatchObject({ twice: '4', c1596: '€'.repeat(1_000_000) });
    expect(others.map(({ before, after, state }) => state === 'missing' && before?.['id'] === after?.['v'])).toEqual(
      Array(1200).fill(true),
    );
  });

  test('lost-rows reports a partition’s rows under its parent table', async () => {
    const urls = await createSides(server, {
      base: `create table p(id int primary key, v int) partition by list (id); create table p1 partition of p for values in (1);
        create table p2(v int, id int not null); alter table p attach partition p2 default;
        create table up(id int primary key, p int references p); create table down(primary key (id), foreign key (p) references p2) inherits (up)`,
      old: 'insert into p values (1, 1), (2, 2); insert into up values (1, 1), (2, 2); insert into down values (1, 2)',
      live: 'insert into p values (2, 0); insert into down values (2)',
    });
    expect((await runLostRows(urls)).summary).toEqual([
      'down 1 insert parent-reused',
      'p 1 insert missing',
      'p 2 insert key-reused',
      'up 1 insert missing',
      'up 2 insert parent-reused',
    ]);
    expectRefusal(await runLostRows(urls, '--table', 'public.p1'), 2, 'name its parent, public.p');
  });

  test('lost-rows lists the tables that it had to skip and exits with 1', async () => {
    const urls = await createSides(server, {
      base: `create role reader login password 'reader' in role pg_read_all_data; create unlogged table a(id int); create table b(id int);
        create table c(id int); alter table c enable row level security; create table d(id int primary key); create table e(id int primary key);
        begin; insert into d values (1); insert into e values (1); commit`,
      old: 'alter table b rename id to v; alter table d rename to f; delete from e',
    });
    const run = await runLostRows(
      mapUrls(urls, (url) => `${url}&user=reader&password=reader`),
      '--json',
    );
    expect(run).toMatchObject({ status: 1, summary: ['e 1 delete missing', 'f 1 insert unchecked'] });
    expect(JSON.parse(run.stdout).skipped).toEqual(
      Object.entries({ a: 'unlogged', b: 'other columns', c: 'row-level security', d: 'dropped' }).map(
        ([name, why]) => ({ table: `public.${name}`, why: expect.stringContaining(why) }),
      ),
    );
  });

  test('lost-rows applies --max-rows to the total of changed rows in all tables', async () => {
    const urls = await createSides(server, {
      base: 'create table a(id int primary key, v int); create table b(id int primary key); insert into a values (1), (2); insert into b values (1)',
      old: 'update a set v = 1; update b set id = 2',
    });
    expect((await runLostRows(urls, '--max-rows', '4')).rows).toHaveLength(4);
    expectRefusal(await runLostRows(urls, '--max-rows', '3'), 1, '--max-rows 3 allows: public.b');
    expectRefusal(await runLostRows(urls, '--table', 'b'), 2, "did you mean 'public.b'");
  });

  test('lost-rows rejects databases that have no tables', async () => {
    expectRefusal(await runLostRows(await createSides(server, {})), 2, 'have no tables');
    expect(statSync((await compare({ base: 'create table t as select 1' })).file).size).toBe(0);
  });
});
