import type { _InstanceType } from '@aws-sdk/client-ec2';
import type { ContainerDefinition, TaskDefinition } from '@aws-sdk/client-ecs';
import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import { type Account, type AccountSetup, type Break, EC2 } from './account.ts';

const toSecretArn = (region: string, name = 'key'): string =>
  `arn:aws:secretsmanager:${region}:111122223333:secret:${name}-AbCdEf`;
const WEB = { name: 'web', image: 'web:1' };

const setTasks =
  (home: TaskDefinition, standby: TaskDefinition = {}) =>
  ({ ecs }: Account): void => {
    ecs.seedTaskDefinition(HOME, { cpu: '256', containerDefinitions: [WEB], ...home, family: 'shop-web' });
    ecs.seedTaskDefinition(STANDBY, { cpu: '256', containerDefinitions: [WEB], ...standby, family: 'shop-web' });
  };
const inStandby = (container: ContainerDefinition) =>
  setTasks({}, { containerDefinitions: [{ ...WEB, ...container }] });

const setInstanceTypes = (home: _InstanceType, standby: _InstanceType): AccountSetup => ({
  config: EC2,
  plant: async ({ call, ec2 }) => {
    for (const [region, InstanceType] of [
      [HOME, home],
      [STANDBY, standby],
    ] as const) {
      const groups = JSON.stringify(await call('auto-scaling', 'DescribeAutoScalingGroups', {}, region));
      for (const [id] of groups.matchAll(/lt-[0-9a-f]+/g)) ec2.putLaunchTemplate(region, id, { InstanceType });
    }
  },
});

/** A service of the standby answers its health check, and cannot do the work of its twin at home. */
export const UNLIKE_TWINS: readonly Break[] = [
  [
    'service-settings',
    'warn: is smaller than at home: 0.25 vCPUs instead of 2, and 512 MiB of memory instead of 4096',
    setTasks({ cpu: '2048', memory: '4096' }, { cpu: '256', memory: '512' }),
  ],
  [
    'service-settings',
    'warn: is smaller than at home: 2048 MiB of memory instead of 8192',
    setInstanceTypes('m6i.large', 't3.small'),
  ],
  [
    'service-settings',
    'warn: lacks variables that home has: MODE, PAYMENTS_KEY',
    setTasks({
      containerDefinitions: [
        {
          ...WEB,
          secrets: [{ name: 'PAYMENTS_KEY', valueFrom: toSecretArn(HOME, 'secret-of-payments') }],
          environment: [{ name: 'MODE', value: 'secret-password' }],
        },
      ],
    }),
  ],
  [
    'home-references',
    'warn: the log option awslogs-region of web names us-east-1',
    inStandby({ logConfiguration: { logDriver: 'awslogs', options: { 'awslogs-region': HOME } } }),
  ],
  [
    'home-references',
    'fail: the secret repositoryCredentials of web is in us-east-1',
    inStandby({ repositoryCredentials: { credentialsParameter: toSecretArn(HOME) } }),
  ],
  [
    'home-references',
    'fail: the secret secretOptions.apikey of web is in us-east-1',
    inStandby({
      logConfiguration: { logDriver: 'awsfirelens', secretOptions: [{ name: 'apikey', valueFrom: toSecretArn(HOME) }] },
    }),
  ],
  [
    'home-references',
    'warn: the command of web names us-east-1',
    inStandby({ command: ['work', '--key=secret-password', `--region=${HOME}`] }),
  ],
];

export const SOUND_TWINS: readonly [ReadinessCheckId, string, Break[2]][] = [
  ['service-settings', 'larger instances in the standby', setInstanceTypes('t3.small', 'm6i.large')],
  [
    'service-settings',
    'a migration that only home runs, from the same image',
    setTasks({
      containerDefinitions: [WEB, { ...WEB, name: 'migrate', environment: [{ name: 'MIGRATE', value: '1' }] }],
    }),
  ],
  [
    'home-references',
    'a replica that is named after home',
    inStandby({ repositoryCredentials: { credentialsParameter: toSecretArn(STANDBY, `shop/${HOME}/registry`) } }),
  ],
];
