import {
  ACCOUNT,
  BALANCER_ZONES,
  type Capacity,
  type Deployed,
  type Estate,
  globalClusterOf,
  hash,
  namesOf,
  type Running,
  recordOf,
  type Side,
  ZONE,
} from './terraform-estates.ts';

export interface StateFile {
  readonly name: string;
  readonly text: string;
}

/** The region of a resource, or undefined if it is global. */
type Place = string | undefined;
interface Resource {
  readonly at: Place;
  readonly type: string;
  readonly of: Readonly<Record<string, unknown>>;
}

/** The state files of an estate, as `terraform state pull` prints them. */
export function statesOf(estate: Estate): readonly StateFile[] {
  const resources = [...globalResources(estate), ...estate.applications.flatMap((app) => sidesOf(app, estate))];
  const { home, standby, files } = estate;
  const parts: readonly (readonly [string, readonly Place[]])[] =
    files === 'one'
      ? [['all', [home, standby, undefined]]]
      : files === 'by-region'
        ? [
            [home, [home, undefined]],
            [standby, [standby]],
          ]
        : [
            ['global', [undefined]],
            [home, [home]],
            [standby, [standby]],
          ];
  return parts.map(([name, places]) => ({
    name: `${name}.tfstate`,
    text: JSON.stringify({
      version: 4,
      terraform_version: '1.13.1',
      serial: 7,
      lineage: '00000000-0000-0000-0000-000000000000',
      outputs: {},
      resources: resources.filter(({ at }) => places.includes(at)).map((each, index) => written(each, index, estate)),
      check_results: null,
    }),
  }));
}

function written({ at, type, of }: Resource, index: number, { provider, home }: Estate): object {
  const alias = at === undefined || at === home ? '' : '.standby';
  const region = provider === 6 && at !== undefined ? { region: at } : {};
  return {
    mode: 'managed',
    type,
    name: `x${index}`,
    provider: `provider["registry.terraform.io/hashicorp/aws"]${alias}`,
    instances: [{ schema_version: 0, attributes: { ...of, ...region }, sensitive_attributes: [] }],
  };
}

function globalResources(estate: Estate): readonly Resource[] {
  const at = undefined;
  const zone = { at, type: 'aws_route53_zone', of: { zone_id: ZONE.id, id: ZONE.id, name: ZONE.name, vpc: [] } };
  const { applications, isRefreshed } = estate;
  const perApp = applications.flatMap((app): readonly Resource[] => {
    const [home, standby] = [namesOf(app, estate, 'home'), namesOf(app, estate, 'standby')];
    const active = app.active === 'home' ? home : standby;
    const id = globalClusterOf(app);
    const members = [home, standby].map((each) => ({ db_cluster_arn: each.databaseArn, is_writer: each === active }));
    const cluster = {
      arn: `arn:aws:rds::${ACCOUNT}:global-cluster:${id}`,
      id,
      global_cluster_identifier: id,
      engine: 'aurora-postgresql',
      engine_version: '16.6',
      global_cluster_members: isRefreshed ? members : [],
    };
    const record = {
      zone_id: ZONE.id,
      name: recordOf(app),
      fqdn: recordOf(app),
      type: 'A',
      alias: [{ name: active.host, zone_id: BALANCER_ZONES[active.region], evaluate_target_health: false }],
    };
    return [
      ...(app.database === 'none' ? [] : [{ at, type: 'aws_rds_global_cluster', of: cluster }]),
      ...(app.dns === 'record' ? [{ at, type: 'aws_route53_record', of: record }] : []),
    ];
  });
  return [zone, ...perApp];
}

const sidesOf = (app: Deployed, estate: Estate): readonly Resource[] =>
  (['home', 'standby'] as const).flatMap((side) => {
    const at = estate[side];
    return [...balancerOf(app, estate, side), ...databaseOf(app, estate, side), ...servicesOf(app, estate, side)].map(
      ([type, of]) => ({ at, type, of }),
    );
  });

type Typed = readonly [string, Readonly<Record<string, unknown>>];

function balancerOf(app: Deployed, estate: Estate, side: Side): readonly Typed[] {
  const names = namesOf(app, estate, side);
  const { balancerArn: arn, targetGroupArn, certificateArn } = names;
  const domain = app.dns === 'wildcard' ? `*.${ZONE.name}` : recordOf(app);
  const weighted = [
    { arn: `${targetGroupArn}old`, weight: 0 },
    { arn: targetGroupArn, weight: 100 },
  ];
  const forward = app.isBlueGreen
    ? { type: 'forward', target_group_arn: '', forward: [{ target_group: weighted }] }
    : { type: 'forward', target_group_arn: targetGroupArn };
  return [
    ['aws_lb', { arn, name: names.balancer, dns_name: names.host, zone_id: BALANCER_ZONES[names.region] }],
    [
      'aws_lb_target_group',
      {
        arn: targetGroupArn,
        name: names.targetGroup,
        load_balancer_arns: estate.isRefreshed ? [arn] : [],
        health_check: [{ path: app.healthPath }],
      },
    ],
    [
      'aws_lb_listener',
      {
        arn: `${arn.replace(':loadbalancer/', ':listener/')}/1`,
        load_balancer_arn: arn,
        port: app.dns === 'none' ? 80 : 443,
        certificate_arn: app.dns === 'none' ? null : certificateArn,
        default_action: [forward],
      },
    ],
    ...(app.dns === 'none'
      ? []
      : [
          [
            'aws_acm_certificate',
            { arn: certificateArn, domain_name: domain, subject_alternative_names: [domain] },
          ] as const,
        ]),
  ];
}

function databaseOf(app: Deployed, estate: Estate, side: Side): readonly Typed[] {
  if (app.database === 'none') return [];
  const { database, databaseArn } = namesOf(app, estate, side);
  const engine = { engine: 'aurora-postgresql', engine_version: '16.6', engine_version_actual: '16.6' };
  const global_cluster_identifier = globalClusterOf(app);
  return [
    [
      'aws_rds_cluster',
      { arn: databaseArn, id: database, cluster_identifier: database, ...engine, global_cluster_identifier },
    ],
  ];
}

function servicesOf(app: Deployed, estate: Estate, side: Side): readonly Typed[] {
  const { cluster, group, targetGroupArn, arn } = namesOf(app, estate, side);
  const capacityOf = (service: Running): Capacity => (app.active === side ? service.active : service.idle);
  if (app.kind === 'ec2') {
    return app.services.map((service) => {
      const { min, desired, max } = capacityOf(service);
      const size = { min_size: min, desired_capacity: desired, max_size: max };
      return [
        'aws_autoscaling_group',
        {
          arn: arn('autoscaling', `autoScalingGroup:0:autoScalingGroupName/${group}`),
          name: group,
          ...size,
          target_group_arns: [targetGroupArn],
        },
      ];
    });
  }
  // The state has the service as it was made, whatever was deployed since.
  const groups = app.isBlueGreen
    ? {
        target_group_arn: `${targetGroupArn}old`,
        advanced_configuration: [{ alternate_target_group_arn: targetGroupArn }],
      }
    : { target_group_arn: targetGroupArn };
  return app.services.flatMap((service, index): readonly Typed[] => {
    const { min, desired, max } = capacityOf(service);
    const resource_id = `service/${cluster}/${service.name}`;
    const target = {
      arn: arn('application-autoscaling', `scalable-target/${hash(resource_id)}`),
      resource_id,
      scalable_dimension: 'ecs:service:DesiredCount',
      service_namespace: 'ecs',
      min_capacity: min,
      max_capacity: max,
    };
    return [
      [
        'aws_ecs_service',
        {
          id: arn('ecs', `service/${cluster}/${service.name}`),
          name: service.name,
          cluster: arn('ecs', `cluster/${cluster}`),
          desired_count: desired,
          scheduling_strategy: 'REPLICA',
          load_balancer: index === 0 ? [{ ...groups, container_name: 'web', container_port: 80 }] : [],
        },
      ],
      ...(service.isScaled ? [['aws_appautoscaling_target', target] as const] : []),
    ];
  });
}
