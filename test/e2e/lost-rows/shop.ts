import type { Schema } from './truth.ts';

const AWKWARD = '"Büro; --"."it\'s a ""table"" $1"';

export const SCHEMA: Schema = {
  keys: {
    'public.accounts': ['id'],
    'public.orders': ['id'],
    'public.items': ['id'],
    'public.parcels': ['item'],
    'public.carts': ['shard', 'id'],
    'Büro; --.it\'s a "table" $1': ['select', 'at time'],
  },
  references: [
    { table: 'public.items', column: 'order_id', parent: 'public.orders' },
    { table: 'public.parcels', column: 'item', parent: 'public.items' },
    { table: 'public.clicks', column: 'order_id', parent: 'public.orders' },
  ],
};

/** Returns the script that creates the shop. `call trade(N)` plays N customers, and rolls a tenth of them back. */
export const formatShop = (orders: number): string => String.raw`
  create table accounts (id int primary key, balance numeric(12, 2));
  create table orders (id bigserial primary key, sum numeric(8, 2), placed timestamptz default clock_timestamp(), note text);
  create table items (id uuid primary key default gen_random_uuid(), order_id bigint references orders);
  create table parcels (item uuid primary key references items, is_sent boolean);
  create table clicks (page text, order_id bigint references orders);
  create table carts (id serial, shard int, note text, primary key (shard, id)) partition by list (shard);
  create table carts_part0 partition of carts for values in (0);
  create table carts_part1 partition of carts for values in (1);
  create schema "Büro; --";
  create table ${AWKWARD} ("select" text, "at time" timestamptz, "a""b" json, t bytea, tags text[], ratio float8,
    span interval, place point, long text, primary key ("select", "at time"));
  select format('alter table %I.%I replica identity full', schemaname, tablename) from pg_tables
    where schemaname not in ('pg_catalog', 'information_schema') \gexec

  insert into accounts select n, 100 from generate_series(-3, 1000) n;
  insert into orders (sum, note) select n % 9000 / 100.0, md5(n::text) from generate_series(1, ${orders}) n;
  insert into carts (shard) select n % 2 from generate_series(1, 500) n;
  insert into clicks select 'start' from generate_series(1, 5);
  insert into ${AWKWARD}
    select name, '2026-03-29 01:30:00.000001+00', '{"a":  1}', '\x00ff', '{"a,b",NULL}', 0.1::float8 + 0.2, '1 mon -2 s', '(1,2)',
      (select string_agg(md5(n::text), '') from generate_series(1, 200) n)
    from unnest(array['', 'NULL', E'\'"\\\n\t{,}🙂', 'gone']) name;
  vacuum analyze;

  create procedure trade(customers int) language plpgsql as $$
  declare payer int; cart int; earlier bigint; placed bigint; item uuid;
  begin
    for n in 1..customers loop
      payer := 1 + random() * 998; cart := random() * 600; earlier := random() * ${orders};
      update accounts set balance = balance - 1 where id = payer;
      update accounts set balance = balance + 1 where id = payer + 1;
      commit;
      update orders set note = case when n % 2 = 0 then '' end where id = earlier;
      insert into orders (sum) values (random() * 90) returning id into placed;
      insert into items (order_id) values (placed) returning id into item;
      perform pg_sleep(0.002);
      insert into parcels values (item, n % 2 = 0);
      insert into clicks values ('paid', placed), ('cart', null);
      insert into carts (shard) values (n % 2);
      delete from carts where id = cart;
      if n % 10 = 0 then rollback; else commit; end if;
    end loop;
  end $$;`;

/** The cases that the customers reach only by chance, or never. */
export const LOST_WRITES = `
  update accounts set balance = 1 where id < 0;
  update accounts set balance = 100 where id = -3;
  update carts set shard = 1 - shard where id <= 20;
  delete from clicks where ctid in (select ctid from clicks where page = 'start' limit 2);
  update ${AWKWARD} set ratio = 0.3 where "select" = '';
  update ${AWKWARD} set "a""b" = '{"a": 1}' where "select" = 'NULL';
  update ${AWKWARD} set "select" = "select" || ' ', t = null where length("select") > 4;
  delete from ${AWKWARD} where "select" = 'gone';`;

export const LATER_WRITES = `
  update accounts set balance = 1 where id = -1;
  delete from accounts where id = -2;
  update ${AWKWARD} set tags = '{}' where "select" = 'gone';`;
