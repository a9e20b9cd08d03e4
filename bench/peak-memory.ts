import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';

const PRINT_MEMORY = `data:text/javascript,process.on('exit', () => console.error('peak_kib', process.resourceUsage().maxRSS))`;

/** Runs a script in Node. Returns its output, and the largest resident size of its process. Throws if it prints nothing. */
export async function measurePeakMemory(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<{ readonly out: string; readonly memory_mb: number }> {
  // Linux hands a parent's peak memory on to its child, so a small shell stands between them.
  const child = spawn('/bin/sh', ['-c', '"$@"; exit', 'sh', process.execPath, '--import', PRINT_MEMORY, ...args], {
    env,
  });
  const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  const [, peak_kib] = /peak_kib (\d+)/.exec(err) ?? [];
  if (out === '' || peak_kib === undefined) throw new Error(`the measured command has failed: ${err}`);
  return { out, memory_mb: Math.round((Number(peak_kib) * 1024) / 1e6) };
}
