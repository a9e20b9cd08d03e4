import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import type { ReadRequest } from '../../../core/checks/check.ts';
import { GROUP } from './healthy.ts';
import type { Row } from './world.ts';

const service = (change: object) => ({ 'ecs:DescribeServices': { services: [{ status: 'ACTIVE', ...change }] } });

/** Of the checks that look at the services themselves: their tasks, deployments and scaling. */
export const OF_SERVICES = {
  'target-groups': [
    [
      'users are sent to the group that a deployment has emptied',
      {
        ...service({
          runningCount: 2,
          loadBalancers: [{ targetGroupArn: GROUP, advancedConfiguration: { alternateTargetGroupArn: 'a/green/1' } }],
        }),
        'elasticloadbalancing:DescribeTargetHealth': ({ input }: ReadRequest<unknown>) => ({
          TargetHealthDescriptions: input['TargetGroupArn'] === GROUP ? [] : [{ TargetHealth: { State: 'healthy' } }],
        }),
      },
      'fail: empty-group web@us-west-2',
    ],
    [
      'no task is in a group',
      { 'elasticloadbalancing:DescribeTargetHealth': { TargetHealthDescriptions: [] } },
      'fail: no-target web@us-west-2',
    ],
  ],
  'capacity-providers': [
    [
      'Spot alone',
      service({ capacityProviderStrategy: [{ capacityProvider: 'FARGATE_SPOT' }] }),
      'warn: spot-alone web@us-west-2',
    ],
  ],
  deployments: [
    [
      'one failed',
      service({ deployments: [{ status: 'PRIMARY', rolloutState: 'FAILED' }] }),
      'fail: failed web@us-east-1',
    ],
    [
      'ECS rolls a failed one back',
      service({
        deployments: [
          { status: 'PRIMARY', rolloutState: 'IN_PROGRESS' },
          { status: 'ACTIVE', rolloutState: 'FAILED' },
        ],
      }),
      'warn: under-way web@us-east-1',
    ],
    [
      'one under way',
      service({ deployments: [{ status: 'PRIMARY', rolloutState: 'IN_PROGRESS' }] }),
      'warn: under-way web@us-east-1',
    ],
    [
      'two at once',
      service({ deployments: [{ status: 'PRIMARY' }, { status: 'ACTIVE' }] }),
      'warn: under-way web@us-east-1',
    ],
    [
      'CodeDeploy shifts users',
      service({ taskSets: [{ stabilityStatus: 'STABILIZING' }] }),
      'warn: under-way web@us-east-1',
    ],
    [
      'the service is gone',
      { 'ecs:DescribeServices': { services: [], failures: [{ reason: 'MISSING' }] } },
      'fail: absent web@us-east-1',
    ],
    ['the service is being deleted', service({ status: 'DRAINING' }), 'fail: absent web@us-east-1'],
  ],
  scaling: [
    [
      'suspended',
      {
        'application-autoscaling:DescribeScalableTargets': {
          ScalableTargets: [{ SuspendedState: { DynamicScalingOutSuspended: true } }],
        },
      },
      'warn: suspended web DynamicScalingOutSuspended',
    ],
    [
      'a schedule takes away what was scaled out',
      {
        'application-autoscaling:DescribeScheduledActions': {
          ScheduledActions: [
            {
              ScheduledActionName: 'evening',
              Schedule: 'cron(0 22 * * ? *)',
              ScalableTargetAction: { MaxCapacity: 1 },
            },
          ],
        },
      },
      'warn: undone web evening',
    ],
  ],
} satisfies { readonly [Id in ReadinessCheckId]?: readonly Row[] };
