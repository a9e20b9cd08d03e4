import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PARTS, PARTS_VARIABLE, type Part } from './parts.ts';
import { REPORT_FILE, type TestReport } from './report.ts';

/**
 * Builds, and plays tests. The last line always reads `N passed, N failed`. The first argument may select parts of
 * test/runner/parts.ts. All others are for vitest: `npm test -- test/core`.
 */
const ROOT = fileURLToPath(new URL('../..', import.meta.url));

const SELECTIONS = new Map<string, readonly Part[]>([
  ...PARTS.map((part) => [`--${part}`, [part]] as const),
  ['--rest', PARTS.filter((part) => part !== 'quick')],
  ['--all', PARTS],
]);

const NOT_RUN: TestReport = { passed: 0, failed: 1, files: [] };

/** Returns whether it succeeded. */
function run(command: string, args: readonly string[], environment: NodeJS.ProcessEnv = {}): boolean {
  const PATH = [join(ROOT, 'node_modules/.bin'), process.env['PATH']].join(delimiter);
  const env = { ...process.env, ...(process.stdout.isTTY ? {} : { NO_COLOR: '1' }), PATH, ...environment };
  const { status, error } = spawnSync(command, args, { cwd: ROOT, stdio: 'inherit', env });
  if (error !== undefined) throw error;
  return status === 0;
}

function runVitest(parts: readonly Part[], args: readonly string[]): TestReport {
  const folder = mkdtempSync(join(tmpdir(), 'muster-test-'));
  try {
    const file = join(folder, 'report.json');
    return readReport(file, run('vitest', ['run', ...args], { [REPORT_FILE]: file, [PARTS_VARIABLE]: parts.join() }));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Vitest can also fail without a failed test (a file that does not load, an unhandled error): never zero then. */
function readReport(file: string, isPassed: boolean): TestReport {
  try {
    const report = JSON.parse(readFileSync(file, 'utf8')) as TestReport;
    return { ...report, failed: isPassed ? report.failed : Math.max(1, report.failed) };
  } catch {
    return NOT_RUN;
  }
}

const SLOWEST_FILE_COUNT = 20;

function formatSlowestFiles(files: TestReport['files']): string {
  const slowest = files.toSorted((a, b) => b.wall_s - a.wall_s);
  const formatCell = (seconds: number): string => seconds.toFixed(1).padStart(8);
  const rows = slowest.map(({ path, wall_s, cpu_s }) => `${formatCell(wall_s)}${formatCell(cpu_s)}  ${path}`);
  const heading = '  wall s   CPU s  the slowest files (CPU without the programs that they start)';
  return ['', heading, ...rows.slice(0, SLOWEST_FILE_COUNT)].join('\n');
}

function main([first = '--quick', ...more]: readonly string[]): void {
  const parts = SELECTIONS.get(first);
  // Without this build, each test that needs a bundle would make its own.
  const isBuilt = run(process.execPath, ['scripts/build-cli.ts']);
  if (!isBuilt) console.log('\nThe build (npm run prepare) failed, so no test ran.');
  const { passed, failed, files } = isBuilt ? runVitest(parts ?? PARTS, parts ? more : [first, ...more]) : NOT_RUN;

  if (isBuilt && process.env['CI']) console.log(formatSlowestFiles(files));
  if (first === '--quick')
    console.log('\nThese were the quick tests. `npm run check` has the lint and types, and `.ci/run` plays more.');
  console.log(`\n${passed} passed, ${failed} failed`);
  process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
}

main(process.argv.slice(2));
