export type Attributes = Record<string, unknown>;
export const resource = (type: string, ...instances: Attributes[]) => ({
  mode: 'managed',
  type,
  name: 'x',
  provider: 'provider["registry.terraform.io/hashicorp/aws"]',
  instances: instances.map((attributes) => ({ schema_version: 0, attributes })),
});
export const elb = (region: string, rest: string): string =>
  `arn:aws:elasticloadbalancing:${region}:111122223333:${rest}`;

/** One region of a team that puts the region into every name. */
function side(region: string, word: string, desired: number, zoneId: string) {
  const targetGroup = elb(region, `targetgroup/till-${word}/0`);
  const balancer = elb(region, `loadbalancer/app/till-${word}/1`);
  const cluster = `arn:aws:ecs:${region}:111122223333:cluster/till-${word}`;
  return [
    resource('aws_rds_cluster', {
      cluster_identifier: `till-${word}`,
      arn: `arn:aws:rds:${region}:111122223333:cluster:till-${word}`,
      engine_version_actual: '16.6',
      master_password: 'hunter2',
    }),
    resource('aws_lb', {
      arn: balancer,
      name: `till-${word}`,
      dns_name: `Till-${word}-9.${region}.elb.amazonaws.com`,
      zone_id: zoneId,
    }),
    resource('aws_lb_target_group', {
      arn: targetGroup,
      name: `till-${word}`,
      load_balancer_arns: [balancer],
      health_check: [{ path: '/up' }],
    }),
    resource('aws_ecs_service', {
      id: `arn:aws:ecs:${region}:111122223333:service/till-${word}/pay`,
      name: 'pay',
      cluster,
      desired_count: desired,
      load_balancer: [{ target_group_arn: targetGroup, container_name: 'pay', container_port: 80 }],
    }),
    resource('aws_appautoscaling_target', {
      arn: `arn:aws:application-autoscaling:${region}:111122223333:scalable-target/0`,
      resource_id: `service/till-${word}/pay`,
      scalable_dimension: 'ecs:service:DesiredCount',
      min_capacity: desired,
      max_capacity: desired + 4,
    }),
    resource('aws_scheduler_schedule', {
      arn: `arn:aws:scheduler:${region}:111122223333:schedule/till/till-bills`,
      name: 'till-bills',
      group_name: 'till',
      state: word === 'euw1' ? 'ENABLED' : 'DISABLED',
      target: [{ arn: 'arn:aws:lambda:x', role_arn: `arn:aws:iam::111122223333:role/bills-${word}` }],
    }),
  ];
}

/** The state of a team with one application in two regions. */
export const STATE = {
  version: 4,
  terraform_version: '1.13.0',
  resources: [
    ...side('eu-west-1', 'euw1', 3, 'Z32O12XQLNTSW2'),
    ...side('eu-central-1', 'euc1', 1, 'Z215JYRZR1TBD5'),
    resource('aws_rds_global_cluster', {
      global_cluster_identifier: 'till',
      engine: 'aurora-postgresql',
      global_cluster_members: [
        { db_cluster_arn: 'arn:aws:rds:eu-central-1:111122223333:cluster:till-euc1', is_writer: false },
        { db_cluster_arn: 'arn:aws:rds:eu-west-1:111122223333:cluster:till-euw1', is_writer: true },
      ],
    }),
    resource('aws_route53_zone', { zone_id: 'Z0TILL', name: 'till.example', vpc: [] }),
    resource('aws_route53_record', {
      zone_id: 'Z0TILL',
      name: 'till.example',
      fqdn: 'till.example',
      type: 'A',
      alias: [{ name: 'dualstack.till-euw1-9.eu-west-1.elb.amazonaws.com', zone_id: 'Z32O12XQLNTSW2' }],
    }),
    { mode: 'data', type: 'aws_region', name: 'here', instances: [{ attributes: { id: 'eu-west-1' } }] },
  ],
};
