import { execFile } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

/** Runs a program, and returns its `stdout` and `stderr`. It rejects if the program fails. */
export const execute = promisify(execFile);

/** Prints a line of the scenario's story. */
export const narrate = (text: string): void => console.log(`${new Date().toISOString().slice(11, 19)} ${text}`);

/** Appends to a log in the scenario's folder, which is the working directory. */
export function appendLog(name: string, entry: object): void {
  appendFileSync(`${name}.jsonl`, `${JSON.stringify({ at: new Date().toISOString(), ...entry })}\n`);
}

/** Logs a failure of a part that plays AWS or Slack. The run goes on, as it would after an error of theirs. */
export function logError(error: unknown): void {
  appendLog('errors', { error: error instanceof Error ? error.stack : error });
}

/** Calls `work` again and again, and never twice at once. */
export async function repeat(interval_ms: number, work: () => Promise<unknown>): Promise<never> {
  for (;;) await Promise.all([sleep(interval_ms), work().catch(logError)]);
}

/** Returns a function that runs `work` after its earlier runs have ended. Calls that come meanwhile share one run. */
export function serialize(work: () => Promise<unknown>): () => Promise<void> {
  let last: Promise<void> = Promise.resolve();
  let isWaiting = false;
  return () => {
    if (isWaiting) return last;
    isWaiting = true;
    last = last.then(async () => {
      isWaiting = false;
      await work().catch(logError);
    });
    return last;
  };
}

type Missing = false | undefined;

/**
 * Polls `find` until it returns a value, and throws after `limit_s`. The limit is generous, so that only a run that
 * hangs reaches it.
 */
export async function waitFor<T>(
  what: string,
  find: () => T | Missing | Promise<T | Missing>,
  limit_s = 300,
): Promise<T> {
  for (const end_ms = Date.now() + limit_s * 1000; Date.now() < end_ms; await sleep(200)) {
    const found = await find();
    if (found !== undefined && found !== false) return found;
  }
  throw new Error(`Waited ${limit_s} s in vain for ${what}.`);
}
