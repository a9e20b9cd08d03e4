import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { App, Stack } from 'aws-cdk-lib';
import { Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { addMuster } from '../../infra/add-muster.ts';
import { type PackagedStack, writeDeploymentPackage } from '../../infra/terraform/package.ts';
import { ELSEWHERE, inAnotherAccount } from '../../sandbox/rehearsal/scenarios/accounts.ts';
import { withDrivers } from '../../sandbox/rehearsal/scenarios/count-drivers.ts';
import { lastOf, WAY_HOME_SCENARIOS } from '../../sandbox/rehearsal/scenarios/failback.ts';
import { withIsolation } from '../../sandbox/rehearsal/scenarios/isolation.ts';
import { ACCOUNT } from '../../sandbox/world/world.ts';
import { evaluate, trusts } from '../../simulator/aws/policy-evaluator.ts';
import { playScenario } from '../sim/runs.ts';
import { filledIn } from './call-rights.ts';
import { listLintErrors } from './cfn-lint.ts';
import { listNeeds } from './recorded-calls.ts';
import { knownOf, type Resource, synthesize } from './template.ts';
import { unzip } from './unzip.ts';

const RULES = {
  permissionsBoundary: 'corp/boundary',
  rolePath: '/apps/dr/',
  entrance: 'api-gateway',
  webhooks: true,
} as const;
const withRules = (config: Config): Config => ({ ...config, deployment: { ...config.deployment, ...RULES } });

const folder = mkdtempSync(join(tmpdir(), 'muster-company-'));
let example: Config;
let stacks: readonly PackagedStack[];

beforeAll(async () => {
  example = await loadConfigOrExample();
  await loadArtifacts(example);
  stacks = writeDeploymentPackage(withRules(inAnotherAccount(withDrivers('eks')(example))), folder);
}, 300_000);
afterAll(() => rmSync(folder, { recursive: true }));

function expectRoleRules(templates: readonly { readonly Resources: Record<string, Resource> }[]): void {
  const resources = templates.flatMap(({ Resources }) => Object.values(Resources));
  const listValues = (type: string, key: string): Set<string> =>
    new Set(
      resources
        .filter(({ Type }) => Type === `AWS::IAM::${type}`)
        .map(({ Properties }) => JSON.stringify(Properties[key])),
    );
  expect(listValues('Role', 'Path')).toEqual(new Set(['"/apps/dr/"']));
  expect(listValues('ManagedPolicy', 'Path')).toEqual(new Set(['"/apps/dr/"']));
  expect(listValues('Role', 'PermissionsBoundary')).toEqual(
    new Set([`{"Fn::Sub":"arn:\${AWS::Partition}:iam::\${AWS::AccountId}:policy/corp/boundary"}`]),
  );
  expect(JSON.stringify(templates).match(/:role\/muster[\w-]*/g)).toBeNull();
}

test('every packaged role uses the configured permissions boundary and role path', () => {
  expect(new Set(stacks.map(({ name }) => name))).toEqual(
    new Set(['muster', 'muster-stop', 'muster-home', 'muster-eks', 'muster-access']),
  );
  expectRoleRules(stacks.map(({ template }) => JSON.parse(readFileSync(join(folder, template), 'utf8'))));
});

test('code deployed to another account contains no Slack user ids or other applications', () => {
  const archives = stacks.flatMap(({ account, code }) => (account === null ? [] : code));
  const code = archives.map((file) => unzip(readFileSync(join(folder, file)))).join('');
  expect(['shop', 'U0CHEN', 'blog-usw2', ELSEWHERE.externalId].filter((text) => code.includes(text))).toEqual(['shop']);
});

test('cfn-lint finds no error with a boundary, a path, API Gateway and a second account', (context) => {
  expect(listLintErrors(context, folder, stacks)).toEqual([]);
}, 300_000);

test('the permissions boundary in muster.yaml overrides the CDK app’s only for Muster’s roles', () => {
  const config = join(folder, 'muster.yaml');
  writeFileSync(config, JSON.stringify(withRules(withIsolation('shop')(example))));
  const context = {
    '@aws-cdk/core:permissionsBoundary': { name: 'of-the-team' },
    'aws:cdk:disable-asset-staging': true,
  };
  const app = new App({ outdir: join(folder, 'app'), context, builtinCloudFormationValidation: false });
  new Role(new Stack(app, 'Team'), 'Role', { assumedBy: new ServicePrincipal('lambda.amazonaws.com') });
  const added = addMuster(app, { config });
  const assembly = app.synth();
  expectRoleRules(added.map(({ artifactId }) => assembly.getStackArtifact(artifactId).template));
  expect(JSON.stringify(assembly.getStackArtifact('Team').template).match(/of-the-team|corp|apps/g)).toEqual([
    'of-the-team',
  ]);
}, 300_000);

test('IAM allows a cross-account promote and failback when a boundary and role path are configured', async () => {
  const wayHome = WAY_HOME_SCENARIOS[0] ?? expect.unreachable();
  const { world, config } = await playScenario(
    { ...wayHome, config: (base) => withRules(inAnotherAccount(base)) },
    '1',
  );
  for (const kind of ['promote', 'failback']) expect(lastOf(world, kind)?.ended?.outcome, kind).toBe('succeeded');
  const { muster, others } = await synthesize(config);
  const { access } = others.get(ELSEWHERE.id) ?? expect.unreachable();
  const known = knownOf(muster);
  const needed = listNeeds(world.calls);
  expect(needed.filter(({ role }) => role !== undefined).length).toBeGreaterThan(20);
  const denied = needed.filter(({ by, role, ...need }) => {
    const asked = { ...need, resource: filledIn(need.resource, known) };
    if (role === undefined) return !evaluate(muster.grantsOf(`muster-${by}`), asked).allowed;
    const { grants = [], trust = [] } = access.role(role.name) ?? {};
    const callerArn = `arn:aws:iam::${ACCOUNT}:role/apps/dr/${muster.roleNameOf(`muster-${by}`)}`;
    return (
      !evaluate(grants, asked).allowed || !trusts(trust, callerArn, { 'sts:ExternalId': ELSEWHERE.externalId }).allowed
    );
  });
  expect(denied).toEqual([]);
}, 300_000);
