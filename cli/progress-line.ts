import { formatDuration } from '../core/base/units.ts';

/** A status line that is redrawn in place at the bottom of a terminal. Writes nothing to a file or a pipe. */
export interface ProgressLine {
  /** An empty text removes the line. */
  show(text: string): void;
  /** Hides the status line while `print` writes, and then redraws it. */
  printAbove(print: () => void): void;
  /** Prints a permanent line above the status line, if the stream is a terminal. */
  printOnTerminal(text: string): void;
}

const ERASE_LINE = '\r\x1b[K';

export function createProgressLine(stream: {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}): ProgressLine {
  let shown = '';
  const write = (text: string): void => void (stream.isTTY === true && stream.write(`${ERASE_LINE}${text}`));
  return {
    show(text) {
      // Truncate to the terminal's width, because a wrapped line cannot be erased.
      shown = text.slice(0, (stream.columns || 80) - 1);
      write(shown);
    },
    printAbove(print) {
      write('');
      print();
      write(shown);
    },
    printOnTerminal: (text) => write(`${text}\n${shown}`),
  };
}

/** The remaining time is estimated only after this many runs. Durations vary tenfold, and early runs include compilation. */
const MIN_RUNS_FOR_ESTIMATE = 5;

export function formatSearchProgress(
  { total, played, failed }: Readonly<Record<'total' | 'played' | 'failed', number>>,
  elapsed_s: number,
): string {
  const counts = `${played} of ${total} runs played, ${failed} failed`;
  if (played < MIN_RUNS_FOR_ESTIMATE || played === total) return counts;
  const left_min = Math.ceil(((elapsed_s / played) * (total - played)) / 60);
  return `${counts}, about ${formatDuration(left_min * 60)} left`;
}
