import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { SetupContext } from '../../../cli/setup/context.ts';
import { confirmAndDeploy, offerHomeStacks } from '../../../cli/setup/deploy.ts';
import { buildTestConfig } from '../../core/fixture.ts';
import { fakeAws } from '../../lambdas/aws.ts';

vi.mock('../../../cli/doctor/heartbeat.ts', () => ({ hasHeartbeatAlarm: async () => false }));
vi.mock('../../../cli/setup/bootstrap.ts', () => ({ needsBootstrap: async () => false }));

test('setup names the folder in which to run a home stack’s deploy command, and a bucket that takes its name', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'muster-setup-'));
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => {
    vi.restoreAllMocks();
    rmSync(folder, { recursive: true });
  });
  writeFileSync(join(folder, 'cdk.json'), '{}');
  fakeAws({ GetBucketVersioning: {} });
  const target = { prefix: 'muster', region: 'us-west-2', homeRegions: ['us-east-1'] };
  await offerHomeStacks({
    configFile: join(folder, 'muster.yaml'),
    account: '111122223333',
    flags: {},
    target,
  } as unknown as SetupContext);
  expect(log.mock.calls.join('\n')).toContain(`from ${folder}:\n  npx cdk deploy Home-us-east-1`);
  expect(log.mock.calls.join('\n')).toMatch(/us-east-1 already has the bucket muster-runbook.*the stack muster-home/);
});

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
