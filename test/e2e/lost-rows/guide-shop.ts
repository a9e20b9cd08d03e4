import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Postgres } from '../../../scripts/postgres.ts';
import { TOOLS } from '../../../scripts/tools.ts';
import { waitFor } from '../support.ts';
import { createCertificate } from './certificate.ts';
import { giveAway, type LostShop, NEXT_ORDER, type Side } from './recovery.ts';

const PASSWORD = randomUUID();

/** Creates the database of the guide's examples, before the regions diverge. */
export const GUIDE_SHOP = String.raw`
  create role reader login password '${PASSWORD}' in role pg_read_all_data;
  create role app login password '${PASSWORD}';
  create database shop;
  \c shop
  create table orders (id bigint generated always as identity (start 811) primary key, placed_at timestamptz,
    details json, receipt bytea, size int generated always as (length(receipt)) stored);
  create table items (id serial primary key, order_id bigint references orders, weight float8, warranty interval);
  alter sequence items_id_seq restart 2401;
  grant select, insert on orders, items to app;
  grant usage on orders_id_seq, items_id_seq to app;`;

/** Production would misread the formats that the old writer prints by default. */
const LOST_ORDERS = String.raw`
  insert into orders (placed_at, details, receipt)
    select '2026-03-04 01:30:00.000001+00', details::json, decode(string_agg(lpad(to_hex(n), 2, '0'), '' order by n), 'hex')
    from unnest(array['{"a":  [1.10, null]}', E'{"b": "\\"\\\\N\\t é🙂",\n\t"b": 2}', '"a string"']) details,
      generate_series(0, 255) n
    group by details;
  insert into items (order_id, weight, warranty)
    select 811 + n / 2, 0.1::float8 + 0.2, case when n % 2 = 0 then interval '-1 day -2 hours' end
    from generate_series(0, 5) n;
  alter database shop set datestyle = 'SQL, MDY';
  alter database shop set intervalstyle = sql_standard;
  alter database shop set extra_float_digits = -3;`;

const EXACT_FORMATS = `set timezone = utc; set datestyle = iso; set intervalstyle = postgres; set bytea_output = hex;
  set extra_float_digits = 3;`;

/** Loses the orders of the guide's examples. Both servers must have run `GUIDE_SHOP`, and must no longer replicate. */
export async function loseOrders(
  servers: Readonly<Record<Side, Postgres>>,
  folder: string,
  compare: LostShop['compare'],
): Promise<LostShop> {
  const certificate = createCertificate(folder, 'localhost');
  for (const server of Object.values(servers)) await enableTls(server, certificate);

  const queryAsApp = (sql: string): Promise<string> => servers.live.query(`set role app; ${sql}`, 'shop');
  const reserveId = (table: string): Promise<string> => queryAsApp(`select nextval('${table}_id_seq')`);
  await servers.old.query(LOST_ORDERS, 'shop');
  await queryAsApp(NEXT_ORDER);

  return {
    heading: 'Copy rows in PostgreSQL',
    ending: 'tsv',
    authorityFile: `${certificate}.pem`,
    prepareHome(home) {
      writePrivateFile(join(home, '.pgpass'), `localhost:*:shop:*:${PASSWORD}\n`);
      const listVariables = ({ port }: Postgres): NodeJS.ProcessEnv => ({ PATH: TOOLS.path, PGPORT: String(port) });
      return { old: listVariables(servers.old), live: listVariables(servers.live) };
    },
    readOrder: (side, id) =>
      servers[side].query(
        `${EXACT_FORMATS}
        select placed_at, convert_to(details::text, 'UTF8'), receipt, size from orders where id = ${id};
        select weight, warranty from items where order_id = ${id} order by id`,
        'shop',
      ),
    queryAsApp,
    async planNewIds() {
      const [order, first, second] = [await reserveId('orders'), await reserveId('items'), await reserveId('items')];
      return {
        orders: (text) => text.replace(/^811/, order),
        items: (text) => text.replace('2401\t811', `${first}\t${order}`).replace('2402\t811', `${second}\t${order}`),
      };
    },
    compare,
  };
}

async function enableTls(server: Postgres, certificate: string): Promise<void> {
  writePrivateFile(join(server.folder, 'server.crt'), readFileSync(`${certificate}.pem`, 'utf8'));
  writePrivateFile(join(server.folder, 'server.key'), readFileSync(`${certificate}.key`, 'utf8'));
  await server.query('alter system set ssl = on; select pg_reload_conf()');
  await waitFor('TLS', async () => (await server.query('show ssl')) === 'on');
}

function writePrivateFile(path: string, text: string): void {
  writeFileSync(path, text, { mode: 0o600 });
  giveAway(path);
}
