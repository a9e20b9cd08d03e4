import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { SetupContext } from '../../../cli/setup/context.ts';
import { confirmAndDeploy } from '../../../cli/setup/deploy.ts';
import { buildTestConfig } from '../../core/fixture.ts';

test.each([
  [
    "'MemorySize' value failed to satisfy constraint: Member must have value less than or equal to 512 (Service: Lambda)",
    /Set deployment\.maxMemory_mb: 512, /,
  ],
  ['muster-ledger already exists', /fix the cause that it names above/],
])('setup shows the error "%s" of CDK, and says what to do', async (text, advice) => {
  const folder = mkdtempSync(join(tmpdir(), 'muster-setup-'));
  vi.spyOn(console, 'log').mockImplementation(() => {});
  const printError = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => {
    vi.restoreAllMocks();
    rmSync(folder, { recursive: true });
  });
  writeFileSync(join(folder, 'cdk.json'), '{}');
  mkdirSync(join(folder, 'node_modules/.bin'), { recursive: true });
  writeFileSync(join(folder, 'node_modules/.bin/cdk'), `#!/bin/sh\necho "${text}" >&2\nexit 1\n`, { mode: 0o755 });
  const context = {
    config: buildTestConfig(),
    configFile: join(folder, 'muster.yaml'),
    flags: { yes: true },
    target: { region: 'us-west-2' },
  };
  await expect(confirmAndDeploy(context as SetupContext, 'a test', { isFirstDeployment: false })).rejects.toThrow(
    advice,
  );
  expect(printError.mock.calls.join('')).toContain(text);
});
