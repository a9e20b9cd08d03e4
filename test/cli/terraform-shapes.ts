import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { runDiscovery } from '../../cli/discover/discover.ts';

/** One resource of a Terraform state. Tests of `muster discover` assemble architectures from such parts. */
export type Part = readonly [type: string, attributes: Readonly<Record<string, unknown>>];

export const [HOME, STANDBY] = ['eu-west-1', 'eu-central-1'];
export const inBoth = (build: (region: string) => readonly Part[]): Part[] => [HOME, STANDBY].flatMap(build);
export const arn = (service: string, region: string, rest: string) =>
  `arn:aws:${service}:${region}:111122223333:${rest}`;
export const elb = (region: string, rest: string) => arn('elasticloadbalancing', region, rest);
/** Returns the DNS name of a region's load balancer. */
export const getBalancerHost = (region: string, name = 'desk') => `${name}-1.${region}.elb.amazonaws.com`;
export const ZONE: Part = ['aws_route53_zone', { zone_id: 'Z0DESK', name: 'desk.example' }];

export const balancer = (region: string, name: string, internal = false): Part => [
  'aws_lb',
  {
    arn: elb(region, `loadbalancer/app/${name}/1`),
    name,
    dns_name: getBalancerHost(region, name),
    zone_id: 'Z0ELB',
    internal,
  },
];

/** Builds a target group, and a listener of the load balancer `of` that forwards to it. */
export const listener = (region: string, of: string, group: string, path: string, port = 443): Part[] => [
  ['aws_lb_target_group', { arn: elb(region, `targetgroup/${group}/1`), name: group, health_check: [{ path }] }],
  [
    'aws_lb_listener',
    {
      arn: elb(region, `listener/app/${of}/1/${port}`),
      load_balancer_arn: elb(region, `loadbalancer/app/${of}/1`),
      port,
      certificate_arn: arn('acm', region, `certificate/${of}`),
      default_action: [{ target_group_arn: elb(region, `targetgroup/${group}/1`) }],
    },
  ],
];

export const service = (region: string, cluster: string, groups: readonly string[]): Part[] => [
  [
    'aws_ecs_service',
    {
      id: arn('ecs', region, `service/${cluster}/web`),
      name: 'web',
      cluster,
      desired_count: region === HOME ? 3 : 1,
      load_balancer: groups.map((group) => ({ target_group_arn: elb(region, `targetgroup/${group}/1`) })),
    },
  ],
  [
    'aws_appautoscaling_target',
    {
      region,
      resource_id: `service/${cluster}/web`,
      scalable_dimension: 'ecs:service:DesiredCount',
      min_capacity: 1,
      max_capacity: 6,
    },
  ],
];

/** Builds an ECS service behind a load balancer, in both regions. */
export const web = (name = 'desk', internal = false): Part[] =>
  inBoth((region) => [
    balancer(region, name, internal),
    ...listener(region, name, name, '/up'),
    ...service(region, name, [name]),
  ]);

export const aurora = (name = 'desk', withInstance = [HOME, STANDBY]): Part[] =>
  inBoth((region) => [
    [
      'aws_rds_cluster',
      {
        arn: arn('rds', region, `cluster:${name}-${region}`),
        cluster_identifier: `${name}-${region}`,
        engine: 'aurora-mysql',
        global_cluster_identifier: name,
        cluster_members: withInstance.includes(region) ? [`${name}-${region}-1`] : [],
      },
    ],
  ]);

/** Builds an A record in the zone desk.example that is an alias of `target`. */
export const aliasRecord = (name: string, target: string, more: object = {}): Part => [
  'aws_route53_record',
  {
    zone_id: 'Z0DESK',
    type: 'A',
    name,
    alias: [{ name: target, zone_id: target.endsWith('desk.example') ? 'Z0DESK' : 'Z0ELB' }],
    ...more,
  },
];
export const cname = (name: string, target: string, more: object = {}): Part => [
  'aws_route53_record',
  { zone_id: 'Z0DESK', type: 'CNAME', name, ttl: 30, records: [target], ...more },
];
export const failover = (type: string) => ({ set_identifier: type, failover_routing_policy: [{ type }] });
export const weighted = (weight: number) => ({ set_identifier: `w${weight}`, weighted_routing_policy: [{ weight }] });

export const toState = (parts: readonly Part[]) => ({
  version: 4,
  resources: parts.map(([type, attributes]) => ({ mode: 'managed', type, name: 'x', instances: [{ attributes }] })),
});

export const ANSWERS = {
  slackTeamId: 'T0TEAM',
  slackAppId: 'A0APP',
  slackChannelId: 'C0CHANNEL',
  people: ['ana', 'bo', 'chen'].map((id) => ({ id, name: id, slackUserIds: [`U0${id.toUpperCase()}`] })),
};

/** Returns what `muster discover --offline` makes of a file, or of standard input. */
export async function draftFile(file: string) {
  const survey = await runDiscovery(
    { pair: { home: HOME, standby: STANDBY }, stateFiles: [file], isOffline: true },
    ANSWERS,
  );
  if (typeof survey === 'number') throw new Error(`it ended with status ${survey}`);
  const apps = Object.values<Record<string, Record<string, unknown>>>(parse(survey.text).applications);
  const notes = survey.text.match(/# NOTE: .*/g)?.join('\n') ?? '';
  return { text: survey.text, open: survey.problems.map(({ key }) => key), apps, notes };
}

export async function draftJson(json: object) {
  const folder = await mkdtemp(join(tmpdir(), 'muster-shape-'));
  try {
    await writeFile(join(folder, 'state.json'), JSON.stringify(json));
    return await draftFile(join(folder, 'state.json'));
  } finally {
    await rm(folder, { recursive: true });
  }
}

export const draft = (...parts: readonly Part[]) => draftJson(toState([ZONE, ...parts]));
