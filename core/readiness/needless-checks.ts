import type { DatabaseConfig, ServiceConfig, TrafficConfig } from '../base/config/schema.ts';
import type { ReadinessCheckId } from '../base/readiness-ids.ts';

/** Says why some kinds do not need checks that another kind has. */
export interface Exemption<Kind extends string> {
  readonly checks: readonly ReadinessCheckId[];
  readonly kinds: readonly Kind[];
  readonly why: string;
}

/**
 * The checks that do not apply to a kind. Muster lists every other check that a kind lacks, and that a sibling has, under
 * "Not checked" (`listGaps`). So a new kind or a new check leaves no silent gap.
 */
export const NEEDLESS_CHECKS: {
  readonly service: readonly Exemption<ServiceConfig['kind']>[];
  readonly database: readonly Exemption<DatabaseConfig['kind']>[];
  readonly traffic: readonly Exemption<TrafficConfig['strategy']>[];
} = {
  service: [
    {
      checks: ['execution-roles', 'capacity-providers', 'scaling-targets'],
      kinds: ['ec2', 'eks', 'lambda', 'function'],
      why: 'Only ECS has these resources.',
    },
    {
      checks: ['other-services'],
      kinds: ['ec2', 'eks', 'lambda', 'function'],
      why: 'Every verdict lists the workers outside ECS as not checked.',
    },
    { checks: ['launch-templates'], kinds: ['ecs'], why: 'A task starts from its task definition.' },
    { checks: ['count-drivers'], kinds: ['ecs', 'ec2', 'lambda'], why: 'Muster sets these counts without a driver.' },
    { checks: ['functions'], kinds: ['ecs', 'ec2', 'eks', 'function'], why: 'Only Lambda has these settings.' },
    {
      checks: ['launch-templates', 'hosts', 'deployments', 'target-groups'],
      kinds: ['lambda'],
      why: 'Lambda runs the deployed code on its own hosts, and a move starts no new copy of it.',
    },
    {
      checks: ['secrets', 'parameters', 'roles', 'file-systems', 'zones', 'address-ranges'],
      kinds: ['lambda'],
      why: '`functions` lists a function’s role and subnets as not checked.',
    },
    { checks: ['quotas', 'scaling'], kinds: ['lambda'], why: '`lambda-concurrency` and `functions` check its limits.' },
    { checks: ['hosts'], kinds: ['ec2'], why: 'An instance needs no host.' },
    { checks: ['scaling'], kinds: ['eks'], why: 'The driver reports on autoscalers, in `count-drivers`.' },
  ],
  database: [
    { checks: ['read-replica'], kinds: ['aurora-global', 'none'], why: 'There is no read replica.' },
    {
      checks: ['global-cluster', 'home-instances', 'engine-versions'],
      kinds: ['rds-replica', 'none'],
      why: 'There is no global cluster, and RDS promotes a replica of any version.',
    },
    { checks: ['instance-class'], kinds: ['rds-replica'], why: '`read-replica` compares the sizes.' },
    { checks: ['instance-class', 'kms-keys'], kinds: ['none'], why: 'There is no database.' },
  ],
  traffic: [
    {
      checks: ['health-check', 'flag-bucket', 'flag-endpoint'],
      kinds: ['record', 'arc', 'accelerator', 'cloudflare', 'function', 'manual'],
      why: 'Only `stop` has a flag.',
    },
    {
      checks: ['own-rights', 'routing'],
      kinds: ['stop', 'record', 'arc', 'accelerator', 'cloudflare', 'function', 'manual'],
      why: 'Every application has these checks, and a strategy only adds to them.',
    },
    {
      checks: ['accelerated-recovery', 'needs-home'],
      kinds: ['stop', 'arc', 'accelerator', 'cloudflare', 'manual'],
      why: 'Users move without Route 53’s API, and muster.yaml refuses an accelerator whose API is at home.',
    },
    {
      checks: ['record-sets', 'routing-controls', 'traffic-switch', 'public-names'],
      kinds: ['stop', 'record', 'arc', 'accelerator', 'cloudflare', 'function', 'manual'],
      why: 'Each strategy has the one of these checks that reads its own switch.',
    },
    { checks: ['accelerated-recovery'], kinds: ['function'], why: 'Muster knows of no hosted zone.' },
  ],
};
