import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { App, Stack } from 'aws-cdk-lib';
import { CfnTopic } from 'aws-cdk-lib/aws-sns';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { loadConfigOrExample } from '../../cli/artifacts.ts';
import { addMuster } from '../../infra/add-muster.ts';
import { createMusterApp } from '../../infra/muster-app.ts';
import { resolvePackagePath } from '../../infra/package-path.ts';
import { buildDeployed } from '../../scripts/build.ts';

/** Muster's stacks in a team's own CDK app, and the flags of `cdk deploy` that come by the app's context. */
const folder = mkdtempSync(join(tmpdir(), 'muster-add-'));
const options = { config: resolvePackagePath('muster.yaml') };
/** The templates of `muster app`, by stack, and the feature flags that a new CDK app sets. */
let alone: Readonly<Record<string, object>>;
let recommended: Readonly<Record<string, unknown>>;
beforeAll(async () => {
  await buildDeployed();
  const { app } = createMusterApp(await loadConfigOrExample(), { outdir: join(folder, 'alone') });
  alone = templatesIn(app);
  recommended = recommendedBy(app);
});
afterAll(() => rmSync(folder, { recursive: true }));

const appWith = (name: string, context: Record<string, unknown> = {}): App =>
  new App({ outdir: join(folder, name), context, builtinCloudFormationValidation: false });

const templatesIn = (app: App) =>
  Object.fromEntries(app.synth().stacks.map(({ id, template }) => [id, template as object]));

/** As the assembly lists them. */
function recommendedBy(app: App): Record<string, unknown> {
  const manifest = JSON.parse(readFileSync(join(app.outdir, 'manifest.json'), 'utf8'));
  const { flags } = manifest.artifacts['aws-cdk-lib/feature-flag-report'].properties;
  return Object.fromEntries(
    Object.entries<{ recommendedValue: unknown }>(flags).map(([flag, { recommendedValue }]) => [
      flag,
      recommendedValue,
    ]),
  );
}

test('addMuster creates the same templates as `muster app`, regardless of CDK feature flags', () => {
  expect(Object.keys(recommended).length).toBeGreaterThan(50);
  const app = appWith('flags', recommended);
  const stacks = addMuster(app, options);
  expect(stacks.map(({ node }) => node.id).toSorted()).toEqual(Object.keys(alone));
  expect(templatesIn(app)).toEqual(alone);
});

test('addMuster tags only Muster’s own stacks', () => {
  const app = appWith('tags');
  const own = new Stack(app, 'Own');
  new CfnTopic(own, 'Topic');
  addMuster(app, options);
  const { Own, Muster } = templatesIn(app);
  expect(JSON.stringify(Own)).not.toContain('muster-prefix');
  expect(JSON.stringify(Muster)).toContain('{"Key":"muster-prefix","Value":"muster"}');
});

test('addMuster throws an error that lists the configuration’s problems', () => {
  const broken = resolvePackagePath('package.json');
  expect(() => addMuster(appWith('broken'), { config: broken })).toThrow(/applications/);
});

test('a CDK context value overrides its `deployment` setting and prints a notice', () => {
  const flags = [
    ['email', 'ops@example.com', 'alarmEmail', '"Endpoint":"ops@example.com"'],
    ['warm', 'yes', 'warmReceiver', '"AWS::Lambda::Alias"'],
    ['runbook', 'https://wiki.example.com/muster', 'runbookUrl', 'https://wiki.example.com/muster#'],
  ] as const;
  const app = appWith('choices', Object.fromEntries(flags));
  const error = vi.spyOn(console, 'error').mockImplementation(() => {});
  addMuster(app, options);
  const said = error.mock.calls.map(String);
  error.mockRestore();
  const deployed = JSON.stringify(templatesIn(app));
  expect(said).toHaveLength(flags.length);
  for (const [flag, value, key, expected] of flags) {
    expect(said.join('\n')).toContain(`-c ${flag}=${value} sets deployment.${key} for this deployment only.`);
    expect(deployed).toContain(expected);
    expect(JSON.stringify(alone)).not.toContain(expected);
  }
});

test('an invalid CDK context value fails synth with the expected format', () => {
  expect(() => addMuster(appWith('bad-email', { email: 'ops' }), options)).toThrow(
    "-c email=ops: write an e-mail address, such as 'ops@example.com'",
  );
  expect(() => addMuster(appWith('bad-warm', { warm: 'maybe' }), options)).toThrow('-c warm=maybe: write yes or no');
  expect(() => addMuster(appWith('bad-runbook', { runbook: 'wiki' }), options)).toThrow(
    '-c runbook=wiki: write an address that starts with',
  );
});
