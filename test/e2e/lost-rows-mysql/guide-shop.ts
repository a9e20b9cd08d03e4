import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type Mysql, PASSWORD, PROGRAMS } from '../../../scripts/mysql.ts';
import { TOOLS_FOLDER } from '../../../scripts/tools.ts';
import { type LostShop, NEXT_ORDER } from '../lost-rows/recovery.ts';
import { assertResult, type World } from './world.ts';

const SHOP = `create table orders (id bigint auto_increment primary key, placed_at timestamp(6) null, details json,
    receipt blob, note text, size int as (length(receipt)) stored) auto_increment = 811;
  create table items (id int auto_increment primary key, order_id bigint, weight double, flags bit(9),
    foreign key (order_id) references orders (id)) auto_increment = 2401;
  grant select on shop.* to reader;
  create user app identified by '${PASSWORD}'; grant select, insert on shop.* to app`;

const EVERY_BYTE = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)).toString('hex');
const DOCUMENTS = [
  `json_object('a', json_array(1.5e0, null))`,
  String.raw`json_object('b', '"\\\t é🙂')`,
  `'"a string"'`,
];
const formatOrder = (details: string): string => String.raw`
  insert orders (placed_at, details, receipt, note)
    values ('2026-03-04 01:30:00.000001', ${details}, x'${EVERY_BYTE}', 'it''s\r\n\\ é🙂\0');
  insert items (order_id, weight, flags)
    values (last_insert_id(), 0.1e0 + 0.2e0, b'100100111'), (last_insert_id(), null, null);`;

/** Loses the orders of the guide's examples. */
export async function loseOrders(world: World): Promise<LostShop> {
  // The second server plays production: its certificate is for localhost, and its sql_mode would misread a dump.
  const [old, live, base] = world.servers;
  await world.diverge('shop', [{ shared: SHOP, lost: DOCUMENTS.map(formatOrder).join('') }]);
  // A dump with this histogram would commit after the orders.
  await old.query('analyze table shop.orders update histogram on placed_at');

  const queryAsApp = async (sql: string): Promise<string> =>
    execFileSync(PROGRAMS.mysql.client, ['--no-defaults', '-NB', '-uapp', '-h127.0.0.1', `-P${live.port}`, 'shop'], {
      input: sql,
      encoding: 'utf8',
      env: { MYSQL_PWD: PASSWORD },
    }).trim();
  await queryAsApp(NEXT_ORDER);

  return {
    heading: 'Copy rows in MySQL',
    ending: 'sql',
    authorityFile: world.authorityFile,
    prepareHome(home) {
      copyPrograms(home);
      // MySQL's programs take `localhost` for a Unix socket.
      writeFileSync(join(home, '.my.cnf'), '[client]\nprotocol = tcp\n');
      const listVariables = ({ port }: Mysql): NodeJS.ProcessEnv => ({
        PATH: `${home}/bin:/usr/bin:/bin`,
        MYSQL_TCP_PORT: String(port),
        MYSQL_PWD: PASSWORD,
      });
      return { old: listVariables(old), live: listVariables(live) };
    },
    readOrder: (side, id) =>
      ({ old, live })[side].query(`use shop;
        select placed_at, json_type(details), details, hex(receipt), hex(note), size from orders where id = ${id};
        select weight, hex(flags) from items where order_id = ${id} order by id`),
    queryAsApp,
    planNewIds: async () => ({
      orders: (text) => `${text.replace('(811,', '(NULL,')}set @id = last_insert_id(); select @id;\n`,
      items: (text) => text.replace(/\(240[12],811,/g, '(NULL,@id,'),
    }),
    async compare() {
      const result = await world.compare([old, base, live].map((server) => server.getUrl('shop')));
      assertResult(result, 0, /9 lost rows/);
      return result.rows ?? [];
    },
  };
}

/** Copies the client programs and their libraries, because other users cannot read the tools in root's home. */
function copyPrograms(home: string): void {
  const programs = ['mysql', 'mysqldump'].map((name) => join(dirname(PROGRAMS.mysql.client), name));
  const libraries = execFileSync('ldd', programs, { encoding: 'utf8' })
    .split(/\s/)
    .filter((path) => path.startsWith(TOOLS_FOLDER) && path.includes('/lib/'));

  for (const folder of ['bin', 'lib']) mkdirSync(join(home, folder));
  for (const path of new Set([...programs, ...libraries]))
    copyFileSync(path, join(home, basename(dirname(path)), basename(path)));
}
