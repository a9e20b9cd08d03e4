import { beforeAll, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample, loadScenarioDeployment } from '../../cli/artifacts.ts';
import type { ServiceConfig } from '../../core/base/config/schema.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { changeShop } from '../../sandbox/rehearsal/scenarios/aws.ts';
import { withDriver } from '../../sandbox/rehearsal/scenarios/count-drivers.ts';
import { ACCOUNT } from '../../sandbox/world/world.ts';
import { evaluate } from '../../simulator/aws/policy-evaluator.ts';
import { synthesize, type Templates } from './template.ts';

const VPC = { subnets: ['subnet-0a1b2c3d'], securityGroups: ['sg-0a1b2c3d'] };
let templates: Templates;

/** The shop has `web` three times: on ECS, on EKS with a private cluster at home, and with the team's driver. */
beforeAll(async () => {
  const example = await loadConfigOrExample();
  await loadArtifacts(example);
  const listTwins = (web: ServiceConfig): ServiceConfig[] => {
    const pods = withDriver('eks', { ...web, name: 'pods' });
    const own = withDriver('function', { ...web, name: 'own' });
    return [web, pods.kind === 'eks' ? { ...pods, home: { ...pods.home, vpc: VPC } } : pods, own];
  };
  const { config } = await loadScenarioDeployment(example, {
    name: 'twins',
    config: (base) => changeShop(base, (shop) => ({ ...shop, services: shop.services.slice(0, 1).flatMap(listTwins) })),
  });
  templates = await synthesize(config);
}, 300_000);

const listAllowed = (action: string, resource: string): readonly string[] =>
  MAIN_FUNCTIONS.map(({ name }) => name).filter(
    (name) => evaluate(templates.muster.grantsOf(`muster-${name}`), { action, resource, context: {} }).allowed,
  );

test.each(['us-east-1', 'us-west-2'])(
  'in %s, a role’s access to capacity driver functions mirrors its access to ECS',
  (region) => {
    const ofEcs = (action: string) => listAllowed(action, `arn:aws:ecs:${region}:${ACCOUNT}:service/shop/web`);
    const ofLambda = (name: string, action = 'lambda:InvokeFunction') =>
      listAllowed(action, `arn:aws:lambda:${region}:${ACCOUNT}:function:${name}`);
    for (const [observe, set] of [
      ['muster-eks-observe-main', 'muster-eks-set-main'],
      ['shop-look', 'shop-set'],
    ] as const) {
      expect(ofLambda(set)).toEqual(ofEcs('ecs:UpdateService'));
      expect(ofEcs('ecs:DescribeServices')).toEqual(expect.arrayContaining([...ofLambda(observe)]));
      expect(ofLambda(observe)).toEqual(expect.arrayContaining(['command', 'watch', 'readiness', 'reconciler']));
      expect(ofLambda(set, 'lambda:GetFunctionConcurrency')).toEqual(['readiness']);
    }
    expect(ofLambda('shop-set-other')).toEqual([]);
  },
);

test('the EKS driver gets a VPC configuration and a schedule only for a private cluster', () => {
  const summaries = templates.eks.map((template) => ({
    roles: template.roleNames,
    actions: template.grantsOf('muster-eks-set-main').flatMap(({ Action }) => Action).length,
    functions: template
      .ofType('AWS::Lambda::Function')
      .map(({ Properties }) => [Properties.FunctionName, Properties.VpcConfig]),
    rules: template.ofType('AWS::Events::Rule').length,
  }));
  const network = { SubnetIds: VPC.subnets, SecurityGroupIds: VPC.securityGroups };
  const listFunctions = (vpc?: object) => ['observe', 'set'].map((verb) => [`muster-eks-${verb}-main`, vpc]);
  expect(summaries).toEqual([
    { roles: ['muster-eks-us-east-1'], actions: 9, functions: listFunctions(network), rules: 1 },
    { roles: ['muster-eks-us-west-2'], actions: 3, functions: listFunctions(), rules: 0 },
  ]);
});
