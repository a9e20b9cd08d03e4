import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { SetupContext } from '../../../cli/setup/context.ts';
import { offerHomeStacks } from '../../../cli/setup/deploy.ts';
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
