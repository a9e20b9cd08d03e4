import assert from 'node:assert/strict';
import type { Flavor } from '../../../scripts/mysql.ts';
import { assertResult, type History, listStates, type World } from './world.ts';

/** `$` stands for the table, which has the name of the case. */
interface Case extends History {
  readonly states: readonly string[];
  readonly says?: RegExp;
  readonly only?: Flavor;
}
type Cases = Readonly<Record<string, Case>>;

const COMPLETE: Cases = {
  'case and padding': {
    shared: "create table $ (id varchar(9) collate utf8mb4_general_ci primary key, v int); insert $ values ('ann', 1)",
    lost: "update $ set id = 'Ann'; insert $ values ('rené', 1)",
    since: "insert $ values ('RENE ', 2)",
    states: ['insert key-reused', 'update missing'],
  },
  'no padding': {
    only: 'mysql',
    shared: 'create table $ (id varchar(9) collate utf8mb4_0900_ai_ci primary key)',
    lost: "insert $ values ('bo')",
    since: "insert $ values ('bo ')",
    states: ['insert missing'],
  },
  'unique prefixes': {
    shared: 'create table $ (id int primary key, v text, b blob, unique (v(4)), unique (b(2)))',
    lost: "insert $ values (1, 'a@x', null), (2, 'long one', null), (3, 'l___', x'ff25'), (4, null, x'ff0001')",
    since: "insert $ values (5, 'A@x', null), (6, 'Long two', x'ff0002')",
    states: [...Array(3).fill('insert key-reused'), 'insert missing'],
  },
  'no key': {
    shared: 'create table $ (v int); insert $ values (1), (1), (1)',
    lost: 'delete from $ limit 2; insert $ values (2), (2)',
    states: ['delete unchecked', 'delete unchecked', 'insert unchecked', 'insert unchecked'],
  },
  'a key that the base lacks': {
    shared: 'create table $ (id int, v int); insert $ values (1, 1), (2, 2), (2, 2)',
    lost: 'delete from $ where id = 2; alter table $ add primary key (id); update $ set v = 5',
    states: ['delete unchecked', 'delete unchecked', 'update unchecked'],
  },
  'a moved comma or null': {
    shared:
      "create table $ (id int primary key, a char(5), b char(5) charset latin1, c int, d int); insert $ values (1, 'a,', 'b', 0, 0), (2, null, 'x', 0, 0), (3, '', '', 1, null)",
    lost: "replace $ values (1, 'a', ',b', 0, 0), (2, 'x', null, 0, 0), (3, '', '', null, 1)",
    states: Array(3).fill('update missing'),
  },
  'invisible and generated': {
    shared:
      'create table $ (id int primary key, v int invisible, w int as (v div 10) virtual, unique (w)); insert $ (id, v) values (1, 1)',
    lost: 'update $ set v = 2; insert $ (id, v) values (2, 50)',
    since: 'insert $ (id, v) values (3, 51)',
    states: ['insert key-reused', 'update missing'],
  },
  'partitions and `odd? names': {
    shared:
      'create table $ (`?` int primary key, `select` int) partition by hash(`?`) partitions 3; create view w as select 1',
    lost: 'insert $ values (1, 1)',
    states: ['insert missing'],
  },
  'a new table': {
    shared: '',
    lost: 'create table $ (id int primary key) engine = myisam; insert $ values (1)',
    says: /Not compared: any rows that RDS failed to restore in the MyISAM table/,
    states: ['insert unchecked'],
  },
  'a later migration': {
    shared: "create table $ (id int primary key, at datetime); insert $ values (1, '2026-01-01')",
    lost: "update $ set at = '2026-01-02'",
    since: 'alter table $ modify at datetime(6)',
    states: ['update unchecked'],
  },
  'a parent elsewhere': {
    shared: 'create table $ (id int primary key, p int, foreign key (p) references app.stock (id))',
    lost: 'insert $ values (1, 1), (2, null)',
    states: ['insert missing', 'insert unchecked'],
    says: /refers to `app`.`stock`/,
  },
  'an unchecked parent': {
    shared:
      'create table keyless (id int unique); create table $ (id int primary key, p int, foreign key (p) references keyless (id)); insert keyless values (1)',
    lost: 'insert keyless values (7); insert $ values (1, 1), (2, 7)',
    states: ['insert missing', 'insert unchecked'],
    says: /in an unchecked parent: it refers to lost rows that are unchecked/,
  },
  'many columns': {
    shared: `create table $ (id int primary key, ${Array.from({ length: 999 }, (_, n) => `c${n} binary(1)`)})`,
    lost: 'insert $ (id) values (1)',
    states: ['insert missing'],
  },
  'bytes that are no text': {
    shared: "create table $ (id int primary key, v varchar(9) charset cp1250); insert $ values (1, x'81')",
    lost: "update $ set v = x'83'",
    states: ['update missing'],
  },
  versioned: {
    says: /Not compared: the history of the table/,
    only: 'mariadb',
    shared:
      'create table $ (id int primary key, v int) with system versioning; create sequence q; insert $ values (1, 1)',
    lost: 'update $ set v = 2',
    states: ['update missing'],
  },
  'hashed and ignored': {
    only: 'mariadb',
    shared: 'create table $ (id int primary key, a text, b int, unique (a), unique (b) ignored)',
    lost: "insert $ values (1, 'a', 1)",
    states: ['insert missing'],
    says: /keys a, b of .* would scan/,
  },
  'expression and invisible': {
    only: 'mysql',
    shared: 'create table $ (id int primary key, v char(9), unique lowered ((lower(v))), unique (v) invisible)',
    lost: "insert $ values (1, 'a')",
    states: ['insert missing'],
    says: /key lowered .* on an expression.*\n.*key v .* would scan/,
  },
  'a generated key': {
    only: 'mysql',
    shared:
      'set global show_gipk_in_create_table_and_information_schema = 0; set sql_generate_invisible_primary_key = 1; create table $ (v int); insert $ values (1)',
    lost: 'update $ set v = 2',
    states: ['update missing'],
  },
};

const formatLarge = (end: number): string => `concat(repeat('x', 1500000), '${end}')`;

const INCOMPLETE: Cases = {
  memory: {
    shared: 'create table $ (id int primary key) engine = memory',
    states: [],
    says: /Skipped memory: .*MEMORY/,
  },
  'a lost migration': {
    shared:
      "create table $ (id int(5) zerofill primary key, v varchar(9) charset latin1); insert $ values (1, 'é'), (2, 'é')",
    lost: "alter table $ modify id bigint, modify v text charset utf8mb4, add extra int; update $ set v = 'e' where id = 2",
    states: ['update missing'],
    says: /Not compared: the column extra/,
  },
  'large values': {
    shared: `create table $ (id int primary key, b longblob, t longtext charset latin1); insert $ values (1, ${formatLarge(1)}, ''), (2, '', ${formatLarge(1)})`,
    lost: `update $ set b = ${formatLarge(2)} where id = 1; update $ set t = ${formatLarge(2)} where id = 2`,
    since: `update $ set b = ${formatLarge(3)}`,
    states: Array(2).fill('update changed-since'),
  },
  json: {
    only: 'mysql',
    shared: `create table $ (id int primary key, j json); insert $ values (1, json_array(${formatLarge(1)}))`,
    lost: `update $ set j = json_array(${formatLarge(2)})`,
    states: [],
    says: /Skipped json: .*Raise max_allowed_packet/s,
  },
};

export async function checkSchemas(world: World): Promise<void> {
  await checkCases(world, 'app_complete', COMPLETE, 0);
  await checkCases(world, 'app_incomplete', INCOMPLETE, 1);
  await checkScans(world);
  if (world.flavor === 'mariadb') return;

  await setGlobal(world, 'max_allowed_packet = 1048576, max_error_count = 0');
  const urls = world.servers.map((server) => server.getUrl('app_incomplete'));
  assertResult(await world.compare(urls, '--table json'), 1, /Skipped json: .*Raise max_error_count/s);
}

const setGlobal = ({ servers }: World, settings: string): Promise<unknown> =>
  Promise.all(servers.map((server) => server.query(`set global ${settings}`)));

async function checkCases(world: World, database: string, all: Cases, status: number): Promise<void> {
  const cases = Object.entries(all).filter(([, { only = world.flavor }]) => only === world.flavor);
  const histories = cases.map(([name, { shared, lost, since }]): History => {
    const fill = (sql = ''): string => sql.replaceAll('$', `\`${name.replaceAll('`', '``')}\``);
    return { shared: fill(shared), lost: fill(lost), since: fill(since) };
  });
  const urls = await world.diverge(database, histories);

  await setGlobal(world, 'max_allowed_packet = 1048576');
  const result = await world.compare(urls);
  await setGlobal(world, 'max_allowed_packet = default');

  for (const [name, { states, says = /lost rows/ }] of cases) {
    assertResult(result, status, says);
    assert.deepEqual([name, ...listStates(result, name)], [name, ...states]);
  }
}

/** A table without a key is scanned three times, however many batches its lost rows fill. */
async function checkScans(world: World): Promise<void> {
  const [old] = world.servers;
  const values = Array.from({ length: 12_000 }, (_, n) => n);
  const urls = await world.diverge('app_scans', [
    { shared: 'create table keyless (v int)', lost: `insert keyless values (${values.join('),(')})` },
  ]);

  await old.query("set global log_output = 'TABLE', general_log = 1");
  const { rows } = await world.compare(urls);
  assert.deepEqual(
    rows?.map(({ after }) => Number(after?.['v'])).sort((a, b) => a - b),
    values,
  );
  assert.equal(
    await old.query(
      "set global general_log = 0; select count(*) from mysql.general_log where argument like '%from `keyless`%'",
    ),
    '3',
  );

  assertResult(await world.compare(urls, '--max-rows 1'), 1, /more rows differ.*No file was written/s);
}
