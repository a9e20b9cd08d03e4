import { groupBy } from '../../core/base/group-by.ts';
import { DESCRIPTOR_LIMIT, type Run } from './function-process.ts';

/** Some runs of one function. Its times are means, and its sizes are peaks. */
export interface Row {
  readonly title: string;
  readonly runs: number;
  readonly failedRuns: number;
  readonly cpu_s: number;
  readonly duration_s: number;
  readonly peakMemory_mb: number;
  readonly memory_mb: number;
  readonly peakDescriptors: number;
}

export interface StoryResult {
  readonly rows: readonly Row[];
  readonly figures: Readonly<Record<string, number>>;
  readonly failures: readonly string[];
}

export interface CaseResult extends StoryResult {
  readonly title: string;
  readonly speed: number;
}

/** Lambda's runtime needs some descriptors too. A DNS question that gets none does not report EMFILE. */
const MAX_DESCRIPTORS = DESCRIPTOR_LIMIT - 24;

/** Returns one row for each function. */
export function summarizeRuns(runs: readonly Run[], phase: string): readonly Row[] {
  return [...groupBy(runs, ({ name }) => name)].map(([name, group]) => {
    const getMean_s = (key: 'cpu_ms' | 'duration_ms'): number =>
      group.reduce((sum, run) => sum + run[key], 0) / group.length / 1000;
    const getPeak = (key: keyof Run & keyof Row): number => Math.round(Math.max(...group.map((run) => run[key])));
    return {
      title: `${name}, ${phase}`,
      runs: group.length,
      failedRuns: group.filter(({ outcome }) => outcome.kind !== 'answer').length,
      cpu_s: getMean_s('cpu_ms'),
      duration_s: getMean_s('duration_ms'),
      peakMemory_mb: getPeak('peakMemory_mb'),
      memory_mb: getPeak('memory_mb'),
      peakDescriptors: getPeak('peakDescriptors'),
    };
  });
}

/** A timeout alone is no failure, because the next run continues. Each story checks that it ended in time. */
export function listExceededLimits(runs: readonly Run[]): readonly string[] {
  return runs.flatMap(({ name, emfileErrors, peakDescriptors, peakMemory_mb, memory_mb, outcome }) =>
    [
      emfileErrors > 0 && `${emfileErrors} connections of ${name} failed with EMFILE.`,
      peakDescriptors > MAX_DESCRIPTORS && `${name} used ${peakDescriptors} of ${DESCRIPTOR_LIMIT} descriptors.`,
      peakMemory_mb > memory_mb && `${name} used ${Math.ceil(peakMemory_mb)} MB, and has only ${memory_mb}.`,
      outcome.kind === 'failure' &&
        outcome.failure.errorType !== 'Sandbox.Timedout' &&
        `${name} failed: ${outcome.failure.errorMessage.slice(0, 200)}`,
    ].filter((failure) => failure !== false),
  );
}

export function formatResults(results: readonly CaseResult[]): string {
  const formatLine = (title: string, ...cells: readonly (string | number)[]): string =>
    `  ${title.padEnd(42)}${cells.map((cell) => String(cell).padStart(12)).join('')}`;
  return [
    'The deployed bundles run as real processes against the simulator. A lost home drops packets, and its names hang.',
    "CPU time is this machine's. Other times are simulated waiting, plus CPU time at the function's share of a vCPU.",
    ...results.flatMap(({ title, speed, rows, figures, failures }) => [
      '',
      `${title} (a vCPU of Lambda counts as ${speed.toFixed(2)} of this machine's cores)`,
      formatLine('', 'runs', 'failed', 'mean CPU, s', 'mean run, s', 'memory, MB', 'descriptors'),
      ...rows.map((row) =>
        formatLine(
          row.title,
          row.runs,
          row.failedRuns,
          row.cpu_s.toFixed(2),
          row.duration_s.toFixed(2),
          `${row.peakMemory_mb}/${row.memory_mb}`,
          row.peakDescriptors,
        ),
      ),
      ...Object.entries(figures).map(([name, value]) => formatLine(name, Math.round(value * 10) / 10)),
      ...(failures.length === 0 ? ['  Passed.'] : failures.map((failure) => `  FAILED: ${failure}`)),
    ]),
  ].join('\n');
}
