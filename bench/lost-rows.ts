import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { buildCli } from '../scripts/build-cli.ts';
import { startLink } from '../scripts/link.ts';
import { HAS_POSTGRES, type Postgres, startCopy, startPostgres } from '../scripts/postgres.ts';
import { installTools, TOOLS } from '../scripts/tools.ts';
import { measurePeakMemory } from './peak-memory.ts';

const ROUNDS = 3;
const [INSERTS, UPDATES, DELETES] = [400, 500, 100];
const LOST_ROWS = INSERTS + UPDATES + DELETES;
const TICKS_PER_S = 100;

/** Dumps and sorts both copies at once, in the fastest locale. It does not ask production. */
const BASELINE = `
  dump() { psql -Xc 'copy orders to stdout' "$1" | sort > "$2"; }
  dump "$1" old & dump "$2" base; wait
  diff base old | grep -c '^[<>]'`;

interface Cost {
  readonly took_s: number;
  readonly clientCpu_s: number;
  /** Of all servers together. */
  readonly serverCpu_s: number;
  readonly transferred_mb: number;
  /** Node's largest resident size. The baseline has none. */
  readonly memory_mb: number | undefined;
}

export interface Comparison {
  readonly rows: number;
  readonly muster: Cost;
  readonly baseline: Cost;
}

/** Gets the URLs of old, base and live, and an empty folder. Returns `memory_mb`. Throws if it finds another loss. */
type Method = (urls: readonly string[], folder: string) => Promise<number | undefined>;

/** Compares the built `muster lost-rows` with dumping, sorting and diffing both copies. It needs Linux. */
export async function measureLostRows(sizes: readonly number[]): Promise<readonly Comparison[]> {
  if (!HAS_POSTGRES) await installTools('lost-rows');
  const command = await buildCli();
  const runMuster: Method = async ([old, base, live], folder) => {
    const options = [`--old=${old}`, `--base=${base}`, `--live=${live}`, `--out=${join(folder, 'list')}`, '--json'];
    const { out, memory_mb } = await measurePeakMemory([command, 'lost-rows', ...options], {});
    assert.deepEqual(JSON.parse(out), { rows: LOST_ROWS, states: { missing: LOST_ROWS }, skipped: [] });
    return memory_mb;
  };
  const comparisons: Comparison[] = [];
  for (const rows of sizes) {
    const servers = await startServers(rows);
    const [muster, baseline]: [Cost[], Cost[]] = [[], []];
    for (let round = 0; round < ROUNDS; round++) {
      muster.push(await measure(runMuster, servers));
      baseline.push(await measure(runBaseline, servers));
    }
    comparisons.push({ rows, muster: pickMedian(muster), baseline: pickMedian(baseline) });
    for (const server of servers) await server.stop();
  }
  return comparisons;
}

const runBaseline: Method = async (urls, cwd) => {
  const env = { PATH: TOOLS.path, LC_ALL: 'C' };
  const { stdout } = await promisify(execFile)('sh', ['-c', BASELINE, 'sh', ...urls], { cwd, env });
  assert.equal(Number(stdout), LOST_ROWS + UPDATES);
  return undefined;
};

async function startServers(rows: number): Promise<readonly Postgres[]> {
  const formatInsert = (first: number, last: number): string => `insert into orders
    select n, n % 50000, n % 9000 / 100.0, 'paid', timestamptz '2026-01-01' + n * interval '1.37 s', repeat(md5(n::text), 2)
    from generate_series(${first}, ${last}) n;`;
  const old = await startPostgres(['autovacuum = off']);
  await old.query(`
    create table orders (id bigint, customer int, sum numeric(8, 2), status text, placed timestamptz, note text);
    ${formatInsert(1, rows)}
    alter table orders add primary key (id);
    vacuum analyze orders;`);
  const copies = [await startCopy(await old.backUp()), await startCopy(await old.backUp())];
  await old.query(`
    update orders set status = 'sent' where id % ${rows / UPDATES} = 0;
    delete from orders where id % ${rows / DELETES} = 1;
    ${formatInsert(rows + 1, rows + INSERTS)}`);
  return [old, ...copies];
}

async function measure(method: Method, servers: readonly Postgres[]): Promise<Cost> {
  const links = await Promise.all(servers.map((server) => startLink(server.getUrl())));
  const urls = links.map(({ url }) => url);
  const folder = mkdtempSync(join(tmpdir(), 'muster-bench-'));
  const readServerCpu_s = async (): Promise<number> => {
    // A backend's time counts once it has ended.
    await sleep(500);
    return sum(servers.map(({ pid }) => readChildrenCpu_s(pid)));
  };
  try {
    const [server_s, client_s, start_ms] = [await readServerCpu_s(), readChildrenCpu_s(process.pid), Date.now()];
    const memory_mb = await method(urls, folder);
    return {
      took_s: (Date.now() - start_ms) / 1000,
      clientCpu_s: readChildrenCpu_s(process.pid) - client_s,
      serverCpu_s: (await readServerCpu_s()) - server_s,
      transferred_mb: sum(links.map((link) => link.countBytes())) / 1e6,
      memory_mb,
    };
  } finally {
    for (const link of links) link.stop();
    rmSync(folder, { recursive: true });
  }
}

/** Returns `cutime` plus `cstime` of proc(5). */
function readChildrenCpu_s(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_S;
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

function pickMedian(costs: readonly Cost[]): Cost {
  const median = costs.toSorted((one, other) => one.took_s - other.took_s)[Math.floor(costs.length / 2)];
  assert.ok(median !== undefined);
  return median;
}

export function formatLostRows(comparisons: readonly Comparison[]): string {
  const formatLine = (name: string, cells: readonly string[]): string =>
    name.padEnd(20) + cells.map((cell) => cell.padStart(16)).join('');
  const listFigures = (cost: Cost): readonly number[] => [
    cost.took_s,
    cost.clientCpu_s,
    cost.serverCpu_s,
    cost.transferred_mb,
  ];
  const formatCost = (name: string, cost: Cost): string =>
    formatLine(name, [...listFigures(cost).map((figure) => figure.toFixed(2)), String(cost.memory_mb ?? '-')]);
  return [
    `One table with ${LOST_ROWS} lost rows, through a relay on loopback. Each line is the median run of ${ROUNDS}.`,
    `Node ${process.versions.node}, ${availableParallelism()} cores, load average ${loadavg()[0]?.toFixed(1)}.`,
    ...comparisons.flatMap(({ rows, muster, baseline }) => [
      '',
      formatLine(`${rows.toLocaleString('en')} rows`, [
        'time s',
        'client CPU s',
        'servers CPU s',
        'transferred MB',
        'Node MB',
      ]),
      formatCost('muster lost-rows', muster),
      formatCost('dump, sort, diff', baseline),
      formatLine(
        'ratio',
        listFigures(muster).map((figure, index) => (figure / Number(listFigures(baseline)[index])).toFixed(2)),
      ),
    ]),
    '',
    'Wanted: time grows at most in proportion, and Node stays under 250 MB. Aim: ratios of 1 for time, and 0.1 for bytes.',
  ].join('\n');
}
