import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { vi } from 'vitest';
import { debugCommand } from '../../../cli/debug/command.ts';
import { createLimiter } from '../../../lambdas/base/limiter.ts';
import { openPort } from '../../../simulator/aws/port.ts';
import type { Stage } from '../world.ts';

export const CALLER = 'person:reporter';

/** Runs `muster debug` in this process, against the stage's AWS. Returns the file's text, and what it printed. */
export async function runDebug({ world, play }: Stage, yaml: string, ...args: readonly string[]) {
  const oneAtATime = createLimiter(1);
  const aws = await openPort({
    port: 0,
    handle: (request, caller) => oneAtATime.run(() => play(() => world.endpoint.handle(request, caller))),
    callerOf: () => ({ name: CALLER, region: undefined }),
  });
  const folder = mkdtempSync(join(tmpdir(), 'muster-debug-'));
  const [config, out] = [join(folder, 'muster.yaml'), join(folder, 'out.json')];
  writeFileSync(config, yaml);

  const keys = { AWS_ACCESS_KEY_ID: 'AKIDEXAMPLE', AWS_SECRET_ACCESS_KEY: 'any', AWS_EC2_METADATA_DISABLED: 'true' };
  const environment = { ...keys, HOME: folder, AWS_ENDPOINT_URL: aws.url, SLACK_API_URL: aws.url };
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
  const lines: string[] = [];
  const spies = (['log', 'error'] as const).map((level) =>
    vi.spyOn(console, level).mockImplementation((line) => lines.push(String(line))),
  );
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => Math.floor(world.clock.now_ms()));
  try {
    const status = await debugCommand([...args, '--config', config, '--out', out]);
    return { status, printed: lines.join('\n'), text: readFileSync(out, 'utf8') };
  } finally {
    for (const spy of [...spies, clock]) spy.mockRestore();
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
    await aws.close();
  }
}
