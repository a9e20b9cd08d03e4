import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfigOrExample } from '../cli/artifacts.ts';
import { buildConfigured } from '../scripts/build.ts';
import { formatPage, measurePage } from './browser.ts';
import { type BundleReport, bundleReport } from './bundles.ts';
import { bundlesText } from './bundles-text.ts';
import { type ColdStart, type Contender, coldStart } from './cold-start.ts';
import { measureCases, parseCases } from './lambda/cases.ts';
import { formatResults } from './lambda/results.ts';
import { compareLocalCommands, formatLocalCommands, LOCAL_COMMANDS } from './local-commands.ts';
import { formatLostRows, measureLostRows } from './lost-rows.ts';
import { ordersText, plannedOrders } from './orders.ts';
import { comparePlannedMoves, formatPlannedMoves, parseSetUps } from './planned.ts';
import { comparePromotes, formatPromotes } from './promote.ts';
import { compareTimings, formatTimings } from './timings.ts';

const USAGE = `usage: npm run -s bench -- cold-start|bundles|lost-rows|orders|page|promote [--json]
       npm run -s bench -- planned [replica] [aurora] [table] [cname] [--json]
       npm run -s bench -- scale [fleet] [audit] [list] [aged] [debug] [year] [--json]
       npm run -s bench -- timings OTHER_CHECKOUT [simulated] [validate] [rehearse] [init] [audit] [doctor] [setup] [--json]
       npm run -s bench -- lambda [CASE ...] [--json]
A case is [promote:|readiness:]APPLICATIONSxENTRANCES[@MAX_MEMORY_MB], such as 36x6 or promote:2x1@512.`;
const ROUNDS = 45;
/** There are four times as many to load as contenders, and less to tell apart. */
const BUNDLE_ROUNDS = 15;

/** Milliseconds are medians; `bytes` is the receiver's bundle. */
function figures({ ours, stock, minimal }: ColdStart): object {
  return {
    ours_ms: ours.spread_ms.median,
    stock_ms: stock.spread_ms.median,
    minimal_ms: minimal.spread_ms.median,
    bytes: ours.bytes,
    of_stock: ratio(ours, stock),
    of_minimal: ratio(ours, minimal),
    rounds: ROUNDS,
    quartiles_ms: { ours: ours.spread_ms, stock: stock.spread_ms, minimal: minimal.spread_ms },
    stock_bytes: stock.bytes,
    minimal_bytes: minimal.bytes,
  };
}

function table({ ours, stock, minimal }: ColdStart): string {
  const line = (name: string, ...cells: readonly string[]): string =>
    name.padEnd(30) + cells.map((cell) => cell.padStart(13)).join('');
  const row = (name: string, each: Contender): string => {
    const { low, median, high } = each.spread_ms;
    const size = (each.bytes / 1000).toFixed(0);
    const ratios = [minimal, stock].map((other) => ratio(each, other).toFixed(2));
    return line(name, median.toFixed(1), `${low.toFixed(0)}-${high.toFixed(0)}`, ...ratios, size);
  };
  return [
    'Cold start: from process start to the answer to a signed slash command, with two secrets read and one signed',
    `invocation on loopback (plain HTTP). Medians of ${ROUNDS} rounds, the three in turn, Node ${process.versions.node}.`,
    '',
    line('', 'median ms', 'half within', 'x minimal', 'x stock', 'bundle KB'),
    row('hand-written node:crypto', minimal),
    row('the receiver', ours),
    row('stock Bolt and SDK clients', stock),
    '',
    'Wanted of the receiver: at most 1.5 x minimal, at most 0.5 x stock, at most 320 KB.',
  ].join('\n');
}

function ratio(one: Contender, other: Contender): number {
  return Math.round((one.spread_ms.median / other.spread_ms.median) * 100) / 100;
}

/** Returns the text to print, or undefined if the operands are wrong. */
type Benchmark = (operands: readonly string[], json: boolean) => Promise<string | undefined>;

const withoutOperands =
  <Result>(
    measure: () => Promise<Result>,
    format: (result: Result) => string,
    toJson: (result: Result) => unknown = (result) => result,
  ): Benchmark =>
  async (operands, json) => {
    if (operands.length > 0) return undefined;
    const result = await measure();
    return json ? JSON.stringify(toJson(result)) : format(result);
  };

const listSeeds = (count: number): readonly string[] => Array.from({ length: count }, (_, nth) => String(nth + 1));

const BENCHMARKS: Readonly<Record<string, Benchmark>> = {
  'cold-start': withoutOperands(() => coldStart(ROUNDS), table, figures),
  bundles: withoutOperands(deployedBundles, bundlesText),
  'lost-rows': withoutOperands(() => measureLostRows([100_000, 1_000_000]), formatLostRows),
  orders: withoutOperands(() => plannedOrders(listSeeds(5)), ordersText),
  page: withoutOperands(() => measurePage([20, 2_000]), formatPage),
  promote: withoutOperands(() => comparePromotes(listSeeds(10)), formatPromotes),
  planned: measurePlanned,
  scale: measureScale,
  timings: measureTimings,
  lambda: measureLambda,
};

async function measurePlanned(operands: readonly string[], json: boolean): Promise<string | undefined> {
  const setUps = parseSetUps(operands);
  if (setUps === undefined) return undefined;
  const rows = await comparePlannedMoves(setUps, listSeeds(3));
  return json ? JSON.stringify(rows) : formatPlannedMoves(rows);
}

async function measureScale(operands: readonly string[], json: boolean): Promise<string | undefined> {
  // CDK takes seconds to load, and only this benchmark needs it.
  const { runScale } = await import('./scale.ts');
  return runScale(operands, json);
}

async function measureTimings([otherRoot, ...named]: readonly string[], json: boolean): Promise<string | undefined> {
  const known = ['simulated', ...Object.keys(LOCAL_COMMANDS)];
  if (otherRoot === undefined || !named.every((part) => known.includes(part))) return undefined;

  const parts = named.length > 0 ? named : known;
  const simulated = parts.includes('simulated') ? await compareTimings(otherRoot) : [];
  const local = await compareLocalCommands(otherRoot, parts);
  if (json) return JSON.stringify([...simulated, ...local]);
  return [
    ...(simulated.length > 0 ? [formatTimings(simulated)] : []),
    ...(local.length > 0 ? [formatLocalCommands(local)] : []),
  ].join('\n\n');
}

async function measureLambda(operands: readonly string[], json: boolean): Promise<string | undefined> {
  const cases = parseCases(operands);
  if (cases === undefined) return undefined;
  const results = await measureCases(cases);
  if (results.some(({ failures }) => failures.length > 0)) process.exitCode = 1;
  return json ? JSON.stringify(results) : formatResults(results);
}

async function deployedBundles(): Promise<BundleReport> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-bench-'));
  try {
    return await bundleReport(await buildConfigured(await loadConfigOrExample(), folder), BUNDLE_ROUNDS);
  } finally {
    await rm(folder, { recursive: true });
  }
}

const [what = '', ...flags] = process.argv.slice(2);
const operands = flags.filter((flag) => flag !== '--json');
const benchmark = Object.hasOwn(BENCHMARKS, what) ? BENCHMARKS[what] : undefined;
const text = await benchmark?.(operands, flags.includes('--json'));
if (text === undefined) {
  console.error(USAGE);
  process.exitCode = 2;
} else {
  console.log(text);
}
