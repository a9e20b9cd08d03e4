import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { createMusterApp } from '../../infra/muster-app.ts';

interface Resource {
  readonly Type: string;
  readonly Properties?: Readonly<Record<string, unknown>>;
  readonly DependsOn?: string | readonly string[];
}

/** Muster's stack as CloudFormation gets it, and what is said at synth. */
function synth(config: Config, context: Readonly<Record<string, string>> = {}) {
  const outdir = mkdtempSync(join(tmpdir(), 'muster-'));
  try {
    const { app, muster } = createMusterApp(config, { outdir, context, builtinCloudFormationValidation: false });
    const artifact = app.synth().getStackArtifact(muster.artifactId);
    const resources = Object.entries(artifact.template.Resources as Readonly<Record<string, Resource>>);
    const check = resources.find(([, { Type }]) => Type === 'Custom::MusterDeployCheck');
    return { resources, check, said: artifact.messages.map(({ entry }) => String(entry.data)) };
  } finally {
    rmSync(outdir, { recursive: true, force: true });
  }
}

let config: Config;
let made: ReturnType<typeof synth>;
beforeAll(async () => {
  config = await loadConfigOrExample();
  await loadArtifacts(config);
  made = synth(config);
}, 120_000);

describe('the DeployCheck custom resource', () => {
  test('every resource depends on DeployCheck, except DeployCheck’s own dependencies', () => {
    const [id = ''] = made.check ?? [];
    expect(id).toMatch(/^DeployCheck[0-9a-f]{16}$/);
    const free = made.resources.filter(([, { DependsOn = [] }]) => ![DependsOn].flat().includes(id));
    // Its own end may look like the hash of another: it is left out by its whole name.
    const without = free.filter(([name]) => name !== id).map(([name]) => name.replace(/[0-9A-F]{8}$/, ''));
    expect(without.sort()).toEqual([
      'DeployGuardFunction',
      'DeployGuardLogs',
      'DeployGuardRole',
      'LedgerDataKey',
      'LedgerDataKeyAlias',
      'LedgerMacKey',
      'LedgerMacKeyAlias',
    ]);
    expect(made.resources.length).toBeGreaterThan(150);
    expect(made.check?.[1].Properties).toEqual({ ServiceToken: expect.anything(), ServiceTimeout: '120' });
  });

  test('DeployCheck’s logical id changes only when the template changes', () => {
    expect(synth(config).check?.[0]).toBe(made.check?.[0]);
    const { bo, ...people } = config.people;
    expect(bo).toBeDefined();
    expect(synth({ ...config, people }).check?.[0]).not.toBe(made.check?.[0]);
  }, 120_000);

  test('every function’s code key is a hash, so that new code reruns DeployCheck', () => {
    const functions = made.resources.filter(([, { Type }]) => Type === 'AWS::Lambda::Function');
    for (const [, { Properties }] of functions) {
      expect(Properties?.['Code']).toMatchObject({ S3Key: expect.stringMatching(/^[0-9a-f]{64}\.zip$/) });
    }
  });

  test('`deployDuringOperation` passes the operation’s id to DeployCheck and prints a warning', () => {
    const forced = synth(config, { deployDuringOperation: 'promote-shop-20261120-2314-7f3a' });
    expect(forced.check?.[1].Properties).toMatchObject({ DeployDuringOperation: 'promote-shop-20261120-2314-7f3a' });
    // The same template otherwise, so it is the same check.
    expect(forced.check?.[0]).toBe(made.check?.[0]);
    expect(forced.said.join()).toContain('GOES ON WHILE promote-shop-20261120-2314-7f3a IS RUNNING');
    expect(made.said.join()).not.toContain('DEPLOYMENT');
  }, 120_000);

  test('`deployDuringOperation=unchecked` removes DeployCheck and prints a warning', () => {
    const unchecked = synth(config, { deployDuringOperation: 'unchecked' });
    expect(unchecked.check).toBeUndefined();
    expect(unchecked.said.join()).toContain('THIS DEPLOYMENT IS NOT CHECKED');
  }, 120_000);
});
