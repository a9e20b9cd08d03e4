import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Threads } from '../../bench/lambda/threads.ts';

/** Starts a program, and waits until it sleeps in the kernel. */
async function startWaitingProcess(command: string, ...args: string[]) {
  const child = spawn(command, args);
  const threads = new Threads(() => child.pid);
  onTestFinished(() => {
    threads.close();
    child.kill();
  });
  await expect.poll(() => readFileSync(`/proc/${child.pid}/stat`, 'utf8'), { timeout: 30_000 }).toContain(') S ');
  // On a busy machine, the kernel shows the state before it names the function in which the process waits.
  await expect.poll(() => readFileSync(`/proc/${child.pid}/wchan`, 'utf8'), { timeout: 30_000 }).not.toBe('0');
  return threads;
}

describe.runIf(process.platform === 'linux')('the threads of a benchmark’s process', () => {
  test('are asleep while it waits for input', async () => {
    const threads = await startWaitingProcess('cat');
    expect([threads.isMainAsleep(), threads.areAllAsleep()]).toEqual([true, true]);
  });

  test('are not asleep while it pauses for some real time, so that the world’s clock waits for it', async () => {
    const threads = await startWaitingProcess('sleep', '600');
    expect([threads.isMainAsleep(), threads.areAllAsleep()]).toEqual([false, false]);
  });
});
