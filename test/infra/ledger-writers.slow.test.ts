import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { App, Aspects, type Stack } from 'aws-cdk-lib';
import { CfnRole, Role } from 'aws-cdk-lib/aws-iam';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Config } from '../../core/base/config/schema.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { restrictLedgerWriters } from '../../infra/constructs/ledger-writers.ts';
import { createDeploymentTarget } from '../../infra/deployment-target.ts';
import { addMusterStacks } from '../../infra/muster-app.ts';
import { writeDeploymentPackage } from '../../infra/terraform/package.ts';
import { buildLedgerPolicy } from '../../sandbox/world/policies.ts';
import { ACCOUNT } from '../../sandbox/world/world.ts';
import { buildDeployed } from '../../scripts/build.ts';
import { evaluate, list, type Statement } from '../../simulator/aws/policy-evaluator.ts';
import { withObserveOnly } from '../sim/observe-only.ts';
import { buildShape } from '../sim/stories/shape.ts';
import { type Resource, readTemplate, type Template } from './template.ts';

/** The table's Deny of foreign appends, in every way of deploying Muster. It must never lock out one of Muster's roles. */
const CONFIG = buildShape(['aurora', 'ecs', 'record']);
const TABLE_ARN = `arn:aws:dynamodb:us-west-2:${ACCOUNT}:table/muster-ledger`;
const REPLICATION = 'role/aws-service-role/replication.dynamodb.amazonaws.com/AWSServiceRoleForDynamoDBReplication';
const STRANGERS = [
  'root',
  'user/ana',
  'user/muster-ana-us-west-2',
  'role/admin',
  'role/aws-reserved/sso.amazonaws.com/AWSReservedSSO_PowerUserAccess_0a1b2c3d',
  'role/muster-reconciler-eu-west-1',
];

const folder = mkdtempSync(join(tmpdir(), 'muster-writers-'));
let plain: ReturnType<typeof synthesizeApp>;
/** The functions whose roles may append, by the grants in the default template. */
let appenders: readonly string[];
beforeAll(async () => {
  await buildDeployed();
  plain = synthesizeApp(CONFIG);
  const appends = ({ Action, Resource }: Statement) =>
    list(Action).includes('dynamodb:PutItem') && list(Resource).includes(TABLE_ARN);
  appenders = listFunctions(plain.template)
    .map(({ FunctionName }) => FunctionName)
    .filter((name) => plain.template.grantsOf(name).some(appends));
  // No role of another kind, such as a state machine's, may append.
  expect(plain.template.listRoles().filter(([, statements]) => statements.some(appends))).toHaveLength(
    appenders.length,
  );
}, 120_000);
afterAll(() => rmSync(folder, { recursive: true }));

function synthesizeApp(config: Config, customize: (app: App) => void = () => undefined) {
  const app = new App({
    outdir: mkdtempSync(join(folder, 'app-')),
    stackTraces: false,
    treeMetadata: false,
    builtinCloudFormationValidation: false,
    context: { 'aws:cdk:disable-asset-staging': true },
  });
  customize(app);
  const { muster } = addMusterStacks(app, config);
  const { template: raw, messages } = app.synth().getStackArtifact(muster.artifactId);
  const notes = messages.map(({ level, entry }) => `${level}: ${entry.data}`);
  return { muster, raw, template: readTemplate({ raw, account: ACCOUNT }), notes };
}

const listFunctions = (template: Template) => template.ofType('AWS::Lambda::Function').map((one) => one.Properties);
const getPolicy = (template: Template) =>
  template.ofType('AWS::DynamoDB::Table')[0]?.Properties.ResourcePolicy.PolicyDocument;

/** Returns whether a principal whose own policies allow everything may do this to the table. */
const isAllowed = (template: Template, principal: string, action = 'PutItem'): boolean =>
  evaluate([{ Effect: 'Allow', Action: '*', Resource: '*' }, ...getPolicy(template).Statement], {
    action: `dynamodb:${action}`,
    resource: TABLE_ARN,
    context: { 'aws:PrincipalArn': `arn:aws:iam::${ACCOUNT}:${principal}` },
  }).allowed;

/** Returns the role of each function that appends, as `role/<path><name>`. */
const listAppendingRoles = (template: Template): readonly string[] =>
  listFunctions(template)
    .filter(({ FunctionName }) => appenders.includes(FunctionName))
    .map(({ Role: arn }) => {
      const id = /^AWS::IAM::Role\/(\w+)\.Arn$/.exec(arn)?.[1];
      if (id === undefined) return arn.split(':').at(-1);
      const { Path = '/', RoleName } = template.resources[id]?.Properties ?? {};
      return `role${Path}${RoleName}`;
    });

function expectWriters(template: Template, isRestricted: boolean): void {
  const roles = listAppendingRoles(template);
  expect(roles.length).toBeGreaterThan(3);
  expect([...roles, REPLICATION].filter((role) => !isAllowed(template, role))).toEqual([]);
  expect(STRANGERS.filter((one) => isAllowed(template, one))).toEqual(isRestricted ? [] : STRANGERS);
  for (const action of [
    'UpdateItem',
    'DeleteItem',
    'BatchWriteItem',
    'PartiQLInsert',
    'PartiQLUpdate',
    'PartiQLDelete',
  ])
    expect([...roles, ...STRANGERS, REPLICATION].filter((one) => isAllowed(template, one, action))).toEqual([
      REPLICATION,
    ]);
}

const withSettings = (settings: Partial<Config['deployment']>): Config => ({
  ...CONFIG,
  deployment: { ...CONFIG.deployment, ...settings },
});

const changeRoles = (change: (role: CfnRole, name: string) => void, priority?: number) => (app: App) => {
  const visit = (node: unknown) => {
    if (!(node instanceof CfnRole)) return;
    const name = node.stack.resolve(node.roleName);
    if (name !== undefined) change(node, name);
  };
  Aspects.of(app).add({ visit }, priority === undefined ? {} : { priority });
};

/** Replaces every role of the stack by one that the team has created. */
const precreateRoles = (rename: (name: string) => string) => (app: App) => {
  const roles = plain.muster.node.findAll().filter((node) => node instanceof CfnRole);
  const names = roles.map((role, index) => [
    role.node.scope?.node.path,
    rename(role.stack.resolve(role.roleName) ?? `other-${index}`),
  ]);
  Role.customizeRoles(app, { usePrecreatedRoles: Object.fromEntries(names) });
};

test('with the default names, only Muster’s roles append, under the same policy as in the sandbox', () => {
  expectWriters(plain.template, true);
  expect(getPolicy(plain.template)).toEqual(buildLedgerPolicy(CONFIG, ACCOUNT));
  expect(plain.notes.filter((note) => !note.startsWith('info') || note.includes('ledger'))).toEqual([]);
});

test.each<[string, boolean, Config, ((app: App) => void)?]>([
  ['rolePath', true, withSettings({ rolePath: '/apps/dr/' })],
  ['resourcePrefix', true, withSettings({ resourcePrefix: 'shop' })],
  ['a trial', true, withObserveOnly(CONFIG)],
  ['an aspect that sets a path', true, CONFIG, changeRoles((role) => Object.assign(role, { path: '/corp/' }))],
  [
    'an aspect that adds a suffix',
    false,
    CONFIG,
    changeRoles((role, name) => Object.assign(role, { roleName: `${name}-prod` })),
  ],
  [
    'a last aspect that overrides one role’s name',
    false,
    CONFIG,
    changeRoles((role, name) => name.includes('crashed') && role.addPropertyOverride('RoleName', 'other'), 1_000_000),
  ],
  ['Role.customizeRoles with the team’s names', false, CONFIG, precreateRoles((name) => name.replace('muster', 'dr'))],
  ['Role.customizeRoles with Muster’s names', true, CONFIG, precreateRoles((name) => name)],
])('with %s, every function can append, and strangers are refused: %s', (_, isRestricted, config, customize) => {
  const { template, notes } = synthesizeApp(config, customize);
  expectWriters(template, isRestricted);
  expect(notes.filter((note) => !note.startsWith('info') || note.includes('ledger'))).toEqual(
    isRestricted ? [] : [expect.stringMatching(/^info: The ledger's table .* within \*muster-\*-us-west-2/)],
  );
});

test('in Terraform’s package, only Muster’s roles append', () => {
  writeDeploymentPackage(CONFIG, join(folder, 'package'));
  const raw = JSON.parse(readFileSync(join(folder, 'package/templates/Muster.json'), 'utf8'));
  expectWriters(readTemplate({ raw, account: ACCOUNT }), true);
});

describe('a final template that a team’s app has changed', () => {
  type Parts = Record<'table' | 'role' | 'lambda' | 'readerRole', Resource['Properties']> & { raw: object };
  const getTable = (stack: Stack) => stack.node.findChild('Ledger').node.findChild('Table');

  /** Changes the default template, and returns whether it gets the Deny. */
  function isRestrictedAfter(change: (parts: Parts) => unknown): boolean {
    const raw = structuredClone(plain.raw);
    const find = (key: string, name: string) =>
      Object.values<Resource>(raw.Resources).find(({ Properties }) => Properties?.[key] === name)?.Properties;
    const table = find('TableName', 'muster-ledger');
    const reader = MAIN_FUNCTIONS.find(({ name }) => !appenders.includes(`muster-${name}`));
    table.ResourcePolicy.PolicyDocument.Statement.pop();
    change({
      raw,
      table,
      role: find('RoleName', 'muster-watch-us-west-2'),
      lambda: Object.values<Resource>(raw.Resources).find(
        ({ Type, Properties }) => Type === 'AWS::Lambda::Function' && Properties.FunctionName === 'muster-watch',
      )?.Properties,
      readerRole: find('RoleName', `muster-${reader?.name}-us-west-2`),
    });
    restrictLedgerWriters(raw, getTable(plain.muster), createDeploymentTarget(CONFIG));
    return JSON.stringify(table).includes('OnlyMusterAppends');
  }

  test.each<[unknown, boolean]>([
    ['corp-muster-watch-us-west-2', true],
    [{ 'Fn::Join': ['-', [{ Ref: 'Team' }, 'muster-watch', { Ref: 'AWS::Region' }]] }, true],
    [{ 'Fn::Sub': `muster-watch-\${Stage}-\${AWS::Region}` }, true],
    [{ 'Fn::Sub': [`\${Name}-us-west-2`, { Name: 'muster-watch' }] }, true],
    [undefined, false],
    ['Muster-watch-us-west-2', false],
    [{ Ref: 'Name' }, false],
    [{ 'Fn::Join': ['', ['muster-watch-us-west-2', { Ref: 'Suffix' }]] }, false],
    [{ 'Fn::Sub': `\${muster-name}-us-west-2` }, false],
    [{ 'Fn::If': ['IsProd', 'muster-watch-us-west-2', 'watch'] }, false],
    ['{{resolve:ssm:muster-name}}-us-west-2', false],
  ])('the role name %j gets the Deny: %s', (RoleName, expected) => {
    expect(isRestrictedAfter(({ role }) => Object.assign(role, { RoleName }))).toBe(expected);
  });

  test.each<[string, boolean, (parts: Parts) => unknown]>([
    ['a path from a parameter', true, ({ role }) => Object.assign(role, { Path: { Ref: 'Path' } })],
    ['another name for a role that only reads', true, ({ readerRole }) => Object.assign(readerRole, { RoleName: 'x' })],
    ['a transform of AWS', true, ({ raw }) => Object.assign(raw, { Transform: 'AWS::LanguageExtensions' })],
    ['a macro of the team', false, ({ raw }) => Object.assign(raw, { Transform: ['RenameRoles'] })],
    ['an imported role', false, ({ lambda }) => Object.assign(lambda, { Role: { 'Fn::ImportValue': 'role' } })],
    ['no policy on the table', false, ({ table }) => Object.assign(table, { ResourcePolicy: undefined })],
  ])('%s gets the Deny: %s', (_, expected, change) => {
    expect(isRestrictedAfter(change)).toBe(expected);
  });
});
