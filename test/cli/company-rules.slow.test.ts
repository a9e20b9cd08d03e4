import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { loadConfigOrExample } from '../../cli/artifacts.ts';
import { runDoctor } from '../../cli/doctor/doctor.ts';
import { checkFixedSettings } from '../../cli/doctor/fixed-settings.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { parseConfig } from '../../core/config/parse.ts';
import { ACCOUNT } from '../../sandbox/world/world.ts';
import { openSetupWorld } from './setup-world.ts';
import { openCliWorld } from './world.ts';

const TARGET = { region: 'us-west-2', homeRegions: [] };
let team: Awaited<ReturnType<typeof openSetupWorld>>;

beforeAll(async () => {
  team = await openSetupWorld();
});
beforeEach(() => {
  Object.assign(team.stack, { isThere: true, status: 1, runs: [] });
  return team.write(team.example);
});
afterAll(() => team.close());

const addSetting = (line: string): string => team.example.replace('protected: true', `${line}\n  protected: true`);
const listCdkVerbs = (): readonly unknown[] => team.stack.runs.map(({ args }) => args.split(' ')[0]);

test.each([
  ['rolePath', ['apps', '/apps', '//', '/a b/', '/a*/', '/aws-service-role/', `/${'a'.repeat(127)}/`], '/apps/'],
  ['permissionsBoundary', ['a b', 'corp/', '*', 'arn:aws:iam::111122223333:policy/corp'], 'corp-boundary'],
  ['entrance', ['alb'], 'api-gateway'],
])('the error for a malformed deployment.%s gives its line and a valid example', (key, values, example) => {
  const line = team.example.split('\n').findIndex((text) => text.includes('protected: true')) + 1;
  for (const value of values)
    expect(parseConfig(addSetting(`${key}: '${value}'`))).toMatchObject({
      failure: [{ key: `deployment.${key}`, line, fix: expect.stringContaining(example) }],
    });
});

test.each([
  ['rolePath: /apps/', 'rolePath: /'],
  ['entrance: api-gateway', 'entrance: function-url'],
])('setup refuses to change an existing deployment to `%s`', async (setting, deployed) => {
  await team.write(addSetting(setting));
  const { status, said } = await team.setup(['--yes']);
  expect(said).toContain(`nothing was deployed: set deployment.${deployed} in muster.yaml`);
  expect([status, listCdkVerbs()]).toEqual([1, []]);
});

test('setup runs cdk bootstrap only after it has confirmed that the bootstrap is missing', async () => {
  team.stack.isThere = false;
  await team.setup(['--yes']);
  team.world.rules.push(({ service }) =>
    service === 'ssm' ? { kind: 'error', latency_ms: 0, status: 403, code: 'AccessDenied', message: 'no' } : undefined,
  );
  expect((await team.setup(['--yes'])).said).toContain('If it has none, first run: npx cdk bootstrap');
  team.world.rules.pop();
  team.world.services.ssm.seedParameter('us-west-2', '/cdk-bootstrap/corp/version', new Date());
  expect((await team.setup(['--yes'])).said).toContain('Its qualifier, corp, must be');
  expect(listCdkVerbs()).toEqual(['bootstrap', 'deploy', 'deploy']);
});

test('setup warns if an S3 flag bucket’s logical ID would change', async () => {
  const tags = { 'aws:cloudformation:stack-name': 'muster-stop', 'aws:cloudformation:logical-id': 'Flags112345678' };
  team.world.services.s3.seedBucket({ name: 'second-flags', region: 'us-west-2', tags });
  team.stack.isThere = false;
  await team.write(team.example.replace('muster-flag-usw2', 'second-flags'));
  expect((await team.setup(['--no-deploy'])).said).toMatch(/Warning: .*second-flags .* from Flags1 to Flags0/);
});

test('doctor reports changes to settings that are fixed after the first deployment', async () => {
  const rules = { rolePath: '/apps/', entrance: 'api-gateway' } as const;
  const cli = await openCliWorld((config) => ({ ...config, deployment: { ...config.deployment, ...rules } }));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    return cli.close();
  });
  for (const [name, value] of Object.entries({ ...cli.environment, AWS_PROFILE: undefined })) vi.stubEnv(name, value);
  const { shop = expect.unreachable() } = (await loadConfigOrExample()).applications;
  const added = JSON.parse(JSON.stringify(shop).replace('muster-flag-usw2', 'new-flags'));
  const check = async (applications: Config['applications']): Promise<readonly string[]> =>
    (await checkFixedSettings({ ...cli.config, applications }, ACCOUNT, TARGET)).map(
      ({ status, what }) => `${status}: ${what}`,
    );
  expect(await check({ shop, added })).toEqual([]);
  expect(await check({ added, shop })).toEqual([
    expect.stringMatching(/^warn: .*muster-flag-usw2 .* from Flags0 to Flags1/),
  ]);
  cli.deny = ({ action }) => action === 'GetBucketTagging';
  expect(await check({ shop })).toEqual([expect.stringMatching(/^skipped: not checked: .*s3:GetBucketTagging/)]);
  const { findings } = await runDoctor(parseConfig(team.example), 'muster.yaml', true);
  expect(findings.filter(({ what }) => what.includes('would change'))).toMatchObject([
    { status: 'bad', todo: expect.stringContaining('rolePath: /apps/') },
    { status: 'bad', todo: expect.stringContaining('entrance: api-gateway') },
  ]);
});
