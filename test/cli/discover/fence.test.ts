import { afterEach, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { addKubernetesOwners } from '../../../cli/discover/account/read-eks.ts';
import { AccountReader } from '../../../cli/discover/account/reader.ts';
import { draftApplications } from '../../../cli/discover/draft.ts';
import type { Inventory } from '../../../cli/discover/inventory.ts';
import { toCompleteListing } from '../../../cli/discover/search-result.ts';
import { renderConfig } from '../../../cli/discover/write/write.ts';
import { clientError, fakeAws } from '../../lambdas/aws.ts';
import {
  ANSWERS,
  aliasRecord,
  aurora,
  balancer,
  draft,
  elb,
  getBalancerHost,
  HOME,
  inBoth,
  listener,
  type Part,
  service,
  web,
} from '../terraform-shapes.ts';
import { discover, replicated } from './accounts.ts';

afterEach(() => vi.restoreAllMocks());

const RECORD = aliasRecord('desk.desk.example', getBalancerHost(HOME));
const toListenerArn = (port: number, name = 'desk'): string => elb(HOME, `listener/app/${name}/1/${port}`);
const toGroupArn = (name: string, region = HOME): string => elb(region, `targetgroup/${name}/1`);
const FRONT = [RECORD, ...replicated('desk'), ...inBoth((region) => listener(region, 'desk', 'desk', '/up'))];
const BALANCERS = inBoth((region) => [balancer(region, 'desk')]);

const REDIRECT: Part = [
  'aws_lb_listener',
  { arn: toListenerArn(80), port: 80, default_action: [{ type: 'redirect', redirect: [{ port: '443' }] }] },
];
const GROUPS = inBoth((region) => [
  ['aws_autoscaling_group', { region, name: 'desk', max_size: 4, target_group_arns: [toGroupArn('desk', region)] }],
]);

test.each<[string, readonly Part[], readonly string[] | undefined]>([
  ['ECS', [...FRONT, ...web()], [toListenerArn(443)]],
  ['EC2', [...FRONT, ...BALANCERS, ...GROUPS], [toListenerArn(443)]],
  ['a redirect to HTTPS', [...FRONT, ...web(), REDIRECT], [toListenerArn(443)]],
  ['Aurora', [RECORD, ...aurora(), ...web()], undefined],
  [
    'a second target group behind an internal load balancer',
    [
      ...inBoth((region) => [
        balancer(region, 'inner', true),
        ...listener(region, 'inner', 'admin', '/up', 8443),
        ...service(region, 'desk', ['admin', 'desk']),
      ]),
      ...FRONT,
      ...BALANCERS,
    ],
    [toListenerArn(443), toListenerArn(8443, 'inner')],
  ],
])('the fence’s listeners in Terraform state, with %s', async (_, parts, listeners) => {
  const { apps } = await draft(...parts);
  expect(apps.map((app) => app['fence'])).toEqual([listeners && { listeners }]);
});

test('a listener of an Auto Scaling group’s second target group is left out, because a fence would refuse it', async () => {
  const attachment: Part = [
    'aws_autoscaling_attachment',
    { autoscaling_group_name: 'desk', lb_target_group_arn: toGroupArn('admin') },
  ];
  const admin = [...listener(HOME, 'desk', 'admin', '/up', 8443), attachment];
  const { apps, notes } = await draft(...FRONT, ...BALANCERS, ...GROUPS, ...admin);
  expect(apps[0]?.['fence']).toEqual({ listeners: [toListenerArn(443)] });
  expect(notes).toContain('only from the first target group of desk');
});

test('an Auto Scaling group has the target group of its traffic source attachment', async () => {
  const attached = inBoth((region) => [
    ['aws_autoscaling_group', { region, name: 'desk', max_size: 4, target_group_arns: [] }],
    [
      'aws_autoscaling_traffic_source_attachment',
      {
        region,
        autoscaling_group_name: 'desk',
        traffic_source: [{ identifier: toGroupArn('desk', region), type: 'elbv2' }],
      },
    ],
  ]);
  const { apps } = await draft(...FRONT, ...BALANCERS, ...attached);
  expect(apps).toMatchObject([{ services: [{ kind: 'ec2', home: { targetGroupArn: toGroupArn('desk') } }] }]);
  expect(apps).toEqual((await draft(...FRONT, ...BALANCERS, ...GROUPS)).apps);
});

test('a group behind an internal load balancer stays out of the fence, and a NOTE says how to make it a tier', async () => {
  const inner = inBoth((region) => [
    balancer(region, 'inner', true),
    ...listener(region, 'inner', 'api', '/up', 8443),
    ['aws_autoscaling_group', { region, name: 'api', max_size: 4, target_group_arns: [toGroupArn('api', region)] }],
  ]);
  const { apps, notes } = await draft(...FRONT, ...BALANCERS, ...GROUPS, ...inner);
  expect(apps.map((app) => app['services'])).toMatchObject([[{ name: 'desk' }], [{ name: 'api' }]]);
  expect(notes).toContain('an inner tier of another application, move its services there, and delete this entry');
  expect((await draft(...FRONT, ...BALANCERS, ...GROUPS)).notes).not.toContain('inner tier');
});

test('an eleventh listener is named, and the file stays valid', async () => {
  const ports = Array.from({ length: 10 }, (_, index) => 8000 + index);
  const more = ports.flatMap((port) => listener(HOME, 'desk', 'desk', '/up', port));
  const { apps, open, notes } = await draft(...FRONT, ...web(), ...more);
  expect(apps[0]?.['fence']).toEqual({ listeners: [443, ...ports.slice(0, 9)].map((port) => toListenerArn(port)) });
  expect(notes).toContain(`these would stay open: ${toListenerArn(8009)}.`);
  expect(open).toEqual([]);
});

test('a load balancer whose listeners are in another state is named', async () => {
  const group: Part = [
    'aws_lb_target_group',
    { arn: toGroupArn('desk'), load_balancer_arns: [elb(HOME, 'loadbalancer/app/desk/1')] },
  ];
  const parts = [...FRONT, ...web()].filter(([type]) => type !== 'aws_lb_listener');
  const { apps, notes } = await draft(...parts, group);
  expect(apps[0]?.['fence']).toBeUndefined();
  expect(notes).toContain('the load balancer desk: its listeners were not seen');
});

test('the listeners of a Network Load Balancer are not drafted', async () => {
  const parts = JSON.parse(JSON.stringify([...FRONT, ...web()]).replaceAll('/app/', '/net/'));
  const { text, open } = await draft(...parts);
  expect(text).not.toMatch(/fence|turn users away/);
  expect(open).toEqual([]);
});

test('a load balancer that a controller has tagged gets a NOTE with the recipe, and no fence', async () => {
  const tags = { 'elbv2.k8s.aws/cluster': 'main' };
  const tagged = BALANCERS.map(([type, attributes]): Part => [type, { ...attributes, tags }]);
  const { apps, notes } = await draft(...FRONT, ...tagged);
  expect(apps[0]).toMatchObject({ services: [{ kind: 'eks' }] });
  expect(apps[0]?.['fence']).toBeUndefined();
  expect(notes).toMatch(/the EKS cluster main owns it.*controllers\.md#aws-load-balancer-controller/);
});

/** Drafts an account with an EKS cluster, whose load balancers have no tags, or whose tags are denied. */
async function draftOnEks(DescribeTags: object, ...parts: readonly Part[]) {
  const found = await discover(...FRONT, ...BALANCERS, ...parts);
  const { home } = found.inventory;
  fakeAws({ DescribeTags });
  const loadBalancers = await addKubernetesOwners(home.loadBalancers, HOME, new AccountReader());
  const eksClusters = toCompleteListing(['main']);
  const inventory: Inventory = { ...found.inventory, home: { ...home, loadBalancers, eksClusters } };
  const { text } = renderConfig(draftApplications(inventory), ANSWERS, { ...found, inventory });
  return { text, app: parse(text).applications.desk };
}
const NO_TAGS = { TagDescriptions: [{ ResourceArn: elb(HOME, 'loadbalancer/app/desk/1'), Tags: [] }] };

test('pods behind the team’s own load balancer get a fence', async () => {
  const { app } = await draftOnEks(NO_TAGS);
  expect(app).toMatchObject({ services: [{ kind: 'eks' }], fence: { listeners: [toListenerArn(443)] } });
  expect(app.services[0].home).not.toHaveProperty('targetGroupArn');
});

test('among several target groups, the pods’ is left to fill in, because the fence needs it', async () => {
  const { text } = await draftOnEks(NO_TAGS, ...listener(HOME, 'desk', 'admin', '/up', 8443));
  expect(text).toMatch(/targetGroupArn: # FILL IN: .*targetgroup\/desk.*targetgroup\/admin/);
});

test('pods get no fence while the load balancer’s tags are unread', async () => {
  const { app, text } = await draftOnEks(clientError('AccessDenied'));
  expect(app.fence).toBeUndefined();
  expect(text).toContain('its tags were not read, so an EKS cluster may own it');
});
