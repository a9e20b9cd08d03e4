import { formatDuration } from '../core/base/units.ts';

/** The last line of a terminal, which is drawn again and again. A file or a pipe gets nothing of it. */
export interface ProgressLine {
  /** An empty text removes the line. */
  show(text: string): void;
  /** Takes the line away while `print` writes. */
  printAbove(print: () => void): void;
  /** Prints a line that stays. */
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
      // A line that wraps cannot be erased.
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

/** Runs differ tenfold in length, and the first ones also compile the code. */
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
