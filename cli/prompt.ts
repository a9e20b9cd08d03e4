import { createInterface, type Interface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { getLayout, printNote, wrapText } from '../client/layout.ts';
import { UsageError } from './usage.ts';

/** Thrown if the user presses Ctrl-C or Ctrl-D at a prompt, or if the input ends. */
export class PromptCancelled extends Error {
  override readonly name = 'PromptCancelled';
}
/** The shell's conventional exit status after Ctrl-C: 128 plus the number of SIGINT. */
export const CANCELLED_EXIT_STATUS = 130;

/** Returns the person's answer to a question. Throws PromptCancelled. */
export type Prompt = (question: string, options?: { readonly isHidden: boolean }) => Promise<string>;

const wrapQuestion = (question: string): string => wrapText(question, getLayout(process.stderr));

let openTerminal: Interface | undefined;

/** Keeps readline open while `use` runs. `terminal` is undefined if the input is not a terminal. */
export async function withOpenTerminal<T>(use: (terminal: Interface | undefined) => Promise<T>): Promise<T> {
  if (process.stdin.isTTY === true) openTerminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return await use(openTerminal);
  } finally {
    openTerminal?.close();
    openTerminal = undefined;
  }
}

/** Opens readline for one question only, so that Ctrl-C and child processes work between the questions. */
export const promptAtTerminal: Prompt = async (question, { isHidden } = { isHidden: false }) => {
  // A second readline would echo each key twice.
  if (openTerminal !== undefined && !isHidden) return readLine(openTerminal, question);
  const output = isHidden ? new Writable({ write: (_chunk, _encoding, done) => done() }) : process.stderr;
  const terminal = createInterface({ input: process.stdin, output, terminal: true, historySize: 0 });
  try {
    if (isHidden) process.stderr.write(wrapQuestion(question));
    return await readLine(terminal, question);
  } finally {
    terminal.close();
    if (isHidden) process.stderr.write('\n');
  }
};

/** Asks until `validate` throws no UsageError, and returns its result. */
export async function promptUntilValid<T>(
  prompt: () => Promise<string>,
  validate: (text: string) => T | Promise<T>,
): Promise<T> {
  for (;;) {
    try {
      return await validate(await prompt());
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      printNote(`  ${error.message}`);
    }
  }
}

/** An empty answer is a no. A typing error is not, because a no may discard all earlier answers. */
export const promptYesOrNo = (prompt: Prompt, question: string): Promise<boolean> =>
  promptUntilValid(
    () => prompt(`${question} [y/N] `),
    (answer) => {
      if (!/^(y|yes|n|no|)$/i.test(answer)) throw new UsageError('answer y or n');
      return /^y/i.test(answer);
    },
  );

/** Prompts for one line. Throws PromptCancelled if the input closes first. */
export async function readLine(terminal: Interface, question: string): Promise<string> {
  const cancellation = new AbortController();
  const cancel = (): void => cancellation.abort();
  terminal.once('close', cancel);
  try {
    return (await terminal.question(wrapQuestion(question), { signal: cancellation.signal })).trim();
  } catch (error) {
    const { name, code } = (error ?? {}) as { name?: string; code?: string };
    if (name === 'AbortError' || code === 'ERR_USE_AFTER_CLOSE') throw new PromptCancelled();
    throw error;
  } finally {
    terminal.off('close', cancel);
  }
}
