import { beforeAll, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import { withIsolation } from '../../sandbox/rehearsal/scenarios/isolation.ts';
import { ACCOUNT } from '../../sandbox/world/world.ts';
import { evaluate, list, type Statement } from '../../simulator/aws/policy-evaluator.ts';
import { statementsOf, synthesize, type Template } from './template.ts';

let plain: Template;
let isolated: Template;
beforeAll(async () => {
  const config = await loadConfigOrExample();
  await loadArtifacts(config);
  plain = (await synthesize(config)).muster;
  isolated = (await synthesize(withIsolation('shop')(config))).muster;
}, 300_000);

const arn = (service: string, rest: string, region = 'us-west-2') => `arn:aws:${service}:${region}:${ACCOUNT}:${rest}`;
const findFisRole = () =>
  isolated
    .ofType('AWS::IAM::Role')
    .find((role) => JSON.stringify(role.Properties.AssumeRolePolicyDocument).includes('fis.'));

test('the stack has no FIS resources unless isolation is configured', () => {
  expect(JSON.stringify(plain.resources)).not.toMatch(/\bfis\b|::FIS::/);
});

test('the FIS template disconnects the subnets from home and uses the alarms as stop conditions', () => {
  const [template, ...others] = isolated.ofType('AWS::FIS::ExperimentTemplate');
  const { Actions, Targets, StopConditions } = template?.Properties ?? {};
  expect(others).toEqual([]);
  expect(Object.values(Actions)).toEqual([
    {
      ActionId: 'aws:network:route-table-disrupt-cross-region-connectivity',
      Parameters: { region: 'us-east-1', duration: 'PT5M' },
      Targets: { Subnets: 'subnets' },
    },
  ]);
  const ResourceArns = ['subnet-0a1b2c3d', 'subnet-0e4f5a6b'].map((id) => arn('ec2', `subnet/${id}`));
  expect(Targets).toEqual({ subnets: { ResourceType: 'aws:ec2:subnet', ResourceArns, SelectionMode: 'ALL' } });
  expect(StopConditions).toEqual([
    { Source: 'aws:cloudwatch:alarm', Value: arn('cloudwatch', 'alarm:shop-no-healthy-targets') },
  ]);
});

test('only the `isolate` step may call FIS, and it receives the template id', () => {
  const listFisActions = (statements: readonly Statement[]) =>
    statements.flatMap(({ Action }) => list(Action)).filter((action) => action.startsWith('fis:'));
  const actions = ['fis:GetExperiment', 'fis:StartExperiment', 'fis:StopExperiment'];
  expect(listFisActions(statementsOf([isolated])).sort()).toEqual(actions);
  expect(listFisActions(isolated.grantsOf('muster-step-isolate')).sort()).toEqual(actions);
  const step = isolated
    .ofType('AWS::Lambda::Function')
    .find(({ Properties }) => Properties.FunctionName === 'muster-step-isolate');
  expect(JSON.parse(step?.Properties.Environment.Variables.MUSTER_EXPERIMENT_TEMPLATES)).toEqual({ shop: 'EXTshop' });
});

test('the role of FIS trusts this account only', () => {
  expect(findFisRole()?.Properties.AssumeRolePolicyDocument.Statement).toMatchObject([
    { Principal: { Service: 'fis.amazonaws.com' }, Condition: { StringEquals: { 'aws:SourceAccount': ACCOUNT } } },
  ]);
});

test.each([
  ['ec2:ReplaceRouteTableAssociation', arn('ec2', 'subnet/subnet-0a1b2c3d'), {}, true],
  ['ec2:ReplaceRouteTableAssociation', arn('ec2', 'subnet/subnet-99999999'), {}, false],
  ['ec2:AssociateRouteTable', arn('ec2', 'route-table/rtb-1', 'us-east-1'), {}, false],
  ['ec2:CreateRoute', arn('ec2', 'route-table/rtb-1'), { 'aws:ResourceTag/managedByFIS': 'true' }, true],
  ['ec2:CreateRoute', arn('ec2', 'route-table/rtb-1'), {}, false],
  ['ec2:DeleteRouteTable', arn('ec2', 'route-table/rtb-1'), {}, false],
  ['ec2:CreateTags', arn('ec2', 'route-table/rtb-1'), { 'aws:RequestTag/managedByFIS': 'true' }, false],
])('the FIS role’s policy evaluates %s on %s with %j to allowed: %s', (action, resource, context, allowed) => {
  const statements = findFisRole()?.Properties.Policies[0].PolicyDocument.Statement;
  expect(evaluate(statements, { action, resource, context }).allowed).toBe(allowed);
});
