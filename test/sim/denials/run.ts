// Denies each changing call of each move in turn. `DENY=REGEX` selects cells by their titles, and `JOBS=N` limits the processes.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { loadBundles } from '../../../cli/built.ts';
import { V8_FLAGS } from '../../../cli/v8-flags.ts';
import { shellQuote } from '../../../core/base/shell.ts';
import { formatExactPattern, formatReplay } from '../../runner/replay.ts';
import { listNeededActions, updateSweptActions } from './coverage.ts';
import { addResult, getResultsFile, type Result, readResults } from './results.ts';
import { formatRow, ROWS, type Row } from './rows.ts';
import { type Outcome, playCell, playSound } from './sweep.ts';

const { DENY = '', JOBS } = process.env;
const LONG_DOWNTIME_S = 300;

/** What stands before a colon and a space selects the rows, so that the others' sound moves need not be played. */
const [ROW_PATTERN = '', CALL_PATTERN = ''] = DENY.split(': ');
const rows = ROWS.filter((row) => new RegExp(ROW_PATTERN).test(formatRow(row)));

const listCalls = (sound: Result | undefined): readonly string[] =>
  (sound?.calls ?? []).filter((call) => new RegExp(CALL_PATTERN).test(call));

function readCpu_s(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

async function playRow(file: string, row: Row): Promise<void> {
  const known = readResults(file);
  const playOnce = async (title: string, play: () => Promise<Outcome>): Promise<Result> => {
    const earlier = known.get(title);
    if (earlier?.problems.length === 0) return earlier;

    const began_s = readCpu_s();
    const outcome = await play().catch((error: Error) => ({ problems: [`not played: ${error.stack}`], down_s: 0 }));
    const result = { title, ...outcome, cpu_s: readCpu_s() - began_s };
    addResult(file, result);
    console.log(`${outcome.problems.length === 0 ? 'passed' : 'failed'} ${title}`);
    return result;
  };

  const sound = await playOnce(formatRow(row), async () => {
    const { cells, ...outcome } = await playSound(row);
    return { ...outcome, calls: [...cells.keys()], actions: listNeededActions([...cells.values()]) };
  });
  for (const call of listCalls(sound)) await playOnce(`${sound.title}: ${call}`, () => playCell(row, call));
}

/** Plays each row that the parent names, and then asks for the next. */
function serveParent(file: string): void {
  process.on('message', async (row: Row) => {
    await playRow(file, row);
    process.send?.('next');
  });
  process.send?.('next');
}

async function playInChildren(file: string): Promise<void> {
  const waiting = [...rows];
  const children = Array.from({ length: Math.min(Number(JOBS ?? availableParallelism()), rows.length) }, () => {
    const child = fork(import.meta.filename, [file], { execArgv: V8_FLAGS });
    child.on('message', () => {
      const row = waiting.shift();
      if (row === undefined) child.disconnect();
      else child.send(row);
    });
    return once(child, 'exit');
  });
  await Promise.all(children);
}

function formatFailure({ title, problems }: Result): string {
  const selection = title.split(': ').map(formatExactPattern).join(': ');
  const command = `DENY=${shellQuote(selection)} TIMELINE=cell.txt npm run test:denials`;
  return `${title}\n  ${problems.join('\n  ')}\n${formatReplay(command)}`;
}

function printSummary(file: string): void {
  const known = readResults(file);
  const getResult = (title: string): Result =>
    known.get(title) ?? { title, problems: ['not played'], down_s: 0, cpu_s: 0 };
  const sounds = rows.map((row) => getResult(formatRow(row)));
  const cells = sounds.flatMap((sound) => listCalls(sound).map((call) => getResult(`${sound.title}: ${call}`)));
  const results = [...sounds, ...cells];

  console.log('\nUsers were down for over five minutes in:');
  for (const { down_s, title } of results.filter((one) => one.down_s > LONG_DOWNTIME_S))
    console.log(`${String(down_s).padStart(6)} s  ${title}`);
  console.log('\nThese losses follow from a choice or an outage:');
  for (const { excusedLoss, title } of results)
    if (excusedLoss !== undefined) console.log(`  ${title}: ${excusedLoss}`);
  const cpu_min = Math.round(results.reduce((sum_s, { cpu_s }) => sum_s + cpu_s, 0) / 60);
  console.log(`\n${sounds.length} sound moves and ${cells.length} cells took ${cpu_min} CPU minutes.`);

  const failed = results.filter(({ problems }) => problems.length > 0);
  const gaps = DENY === '' ? updateSweptActions(sounds.flatMap(({ actions = [] }) => actions)) : [];
  const failures = [...failed.map(formatFailure), ...gaps];
  for (const failure of failures) console.log(`FAILED ${failure}`);
  console.log(`\n${results.length - failed.length} passed, ${failures.length} failed`);
  process.exitCode = failures.length === 0 && cells.length > 0 ? 0 : 1;
}

if (process.send === undefined) {
  // Build the bundles first, so that the child processes do not all build them.
  await loadBundles('direct');
  const file = getResultsFile();
  await playInChildren(file);
  printSummary(file);
} else {
  serveParent(process.argv[2] ?? '');
}
