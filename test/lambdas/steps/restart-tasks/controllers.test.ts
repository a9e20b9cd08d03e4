import {
  DeploymentControllerType,
  DeploymentLifecycleHookStage,
  DeploymentStrategy,
  type Service,
  type Task,
} from '@aws-sdk/client-ecs';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { known } from '../../../../core/base/observed.ts';
import type { ServiceOfKind } from '../../../../core/compute/rules.ts';
import { getClientOptions } from '../../../../lambdas/base/client-options.ts';
import { STANDARD_RETRY } from '../../../../lambdas/base/clients.ts';
import { createEcsTaskClient } from '../../../../lambdas/compute/ecs/tasks.ts';
import { chooseTasksToStop } from '../../../../lambdas/steps/restart-tasks/pace.ts';
import { decideRestart } from '../../../../lambdas/steps/restart-tasks/step.ts';
import { getShop, timeAt } from '../../../core/fixture.ts';
import { fakeAws } from '../../aws.ts';
import { buildStepContext, stepDone } from '../fixture.ts';

afterEach(() => vi.restoreAllMocks());

const WEB = getShop().services[0] as ServiceOfKind<'ecs'>;
const PROMOTED_S = 90;
const BLUE = { id: 'blue', status: 'ACTIVE', createdAt: new Date(timeAt(0)) };
const GREEN = { id: 'green', status: 'PRIMARY', createdAt: new Date(timeAt(100)) };
const BLUE_GREEN = { strategy: 'BLUE_GREEN', bakeTimeInMinutes: 5 } as const;

interface Situation {
  readonly service?: Service;
  readonly task?: Task;
  readonly oldCount?: number;
  readonly newCount?: number;
  /** So many of the last tasks are not healthy. */
  readonly unhealthyCount?: number;
  readonly worker?: boolean;
}

function observe({ service, task, oldCount = 6, newCount = 6, unhealthyCount = 0, worker = false }: Situation) {
  const addresses = Array.from({ length: oldCount + newCount }, (_, nth) => `10.0.0.${nth}`);
  const defaults = {
    status: 'ACTIVE',
    desiredCount: 6,
    deployments: [GREEN, BLUE],
    deploymentConfiguration: BLUE_GREEN,
  };
  fakeAws({
    DescribeServices: { services: [{ ...defaults, loadBalancers: [{ targetGroupArn: 'web' }], ...service }] },
    ListTasks: { taskArns: addresses },
    DescribeTasks: {
      tasks: addresses.map((value, nth) => ({
        taskArn: value,
        desiredStatus: 'RUNNING',
        lastStatus: 'RUNNING',
        startedBy: nth < oldCount ? BLUE.id : GREEN.id,
        startedAt: new Date(timeAt(nth < oldCount ? 10 : 130)),
        attachments: [{ details: [{ name: 'privateIPv4Address', value }] }],
        ...task,
      })),
    },
    DescribeTargetHealth: {
      TargetHealthDescriptions: addresses
        .toReversed()
        .map((Id, nth) => ({ Target: { Id }, TargetHealth: { State: nth < unhealthyCount ? 'initial' : 'healthy' } })),
    },
  });
  return createEcsTaskClient(
    { ...WEB, worker },
    'us-west-2',
    'standby',
    getClientOptions({}, STANDARD_RETRY),
  ).observe();
}

const CONTEXT = buildStepContext('restart-tasks', 150, {
  events: [stepDone('promote-database', PROMOTED_S)],
  app: { ...getShop(), restartTasks: true, services: [WEB] },
});

async function decide(situation: Situation): Promise<string> {
  const decision = decideRestart([known(await observe(situation))], CONTEXT);
  if (decision.do === 'change') return decision.changes.map(({ action }) => action.kind).join();
  return decision.do === 'done' ? decision.outcome : decision.do;
}

describe.each(Object.values(DeploymentControllerType))('the controller %s', (type) => {
  test.each(Object.values(DeploymentStrategy))(
    'restarts a %s service, with each hook and without',
    async (strategy) => {
      for (const stage of [undefined, ...Object.values(DeploymentLifecycleHookStage)]) {
        const lifecycleHooks = stage === undefined ? [] : [{ lifecycleStages: [stage] }];
        const service = {
          deploymentController: { type },
          deploymentConfiguration: { ...BLUE_GREEN, strategy, lifecycleHooks },
        };
        const onceHealthy = strategy === 'BLUE_GREEN' && stage === undefined ? 'unconfirmed' : 'wait';

        const decisions = [
          await decide({ service: { ...service, deployments: [BLUE] }, newCount: 0 }),
          await decide({ service }),
        ];
        expect(decisions, stage).toEqual(type === 'ECS' ? ['redeploy', onceHealthy] : ['stop', 'stop']);
      }
    },
  );
});

const NETWORK_LISTENER = 'arn:aws:elasticloadbalancing:us-west-2:111122223333:listener/net/shop/1/2';

test.each<[string, Situation]>([
  ['a new task is not healthy', { unhealthyCount: 1 }],
  ['the service has grown, and lacks new tasks', { service: { desiredCount: 8 } }],
  ['tasks have no address of their own', { task: { attachments: [] } }],
  ['containers fail their own health check', { task: { healthStatus: 'UNHEALTHY' } }],
  ['the deployment has failed', { service: { deployments: [{ ...GREEN, rolloutState: 'FAILED' }, BLUE] } }],
  [
    'ECS rolls back',
    {
      service: {
        deployments: [
          { ...BLUE, status: 'PRIMARY' },
          { ...GREEN, status: 'ACTIVE' },
        ],
      },
    },
  ],
  ['there is no bake time', { service: { deploymentConfiguration: { ...BLUE_GREEN, bakeTimeInMinutes: 0 } } }],
  [
    'a Network Load Balancer delays the shift',
    {
      service: {
        loadBalancers: [{ targetGroupArn: 'web', advancedConfiguration: { productionListenerRule: NETWORK_LISTENER } }],
      },
    },
  ],
])('blue/green still waits if %s', async (_, situation) => {
  expect(await decide(situation)).toBe('wait');
});

test('users do not wait for the bake of a service without a load balancer', async () => {
  expect(await decide({ service: { loadBalancers: [] } })).toBe('unconfirmed');
});

describe('the pace of a service with 20 tasks in a task set', () => {
  const buildTaskSets = (...counts: readonly number[]): Service => ({
    deploymentController: { type: 'CODE_DEPLOY' },
    taskSets: counts.map((count) => ({ computedDesiredCount: count, runningCount: count })),
  });

  test.each<[string, number, Situation]>([
    ['the first replacement is healthy', 6, {}],
    ['it only runs', 1, { unhealthyCount: 1 }],
    ['it does not run, although more tasks run than the move awaits', 0, { newCount: 0 }],
    ['only two thirds are healthy', 0, { oldCount: 13, newCount: 7, unhealthyCount: 6 }],
    ['it is a worker', 1, { worker: true }],
    ['its tasks have no address of their own', 1, { task: { attachments: [] } }],
    ['half of them are in a second task set', 1, { service: buildTaskSets(10, 10) }],
    ['it has shrunk to five', 1, { service: buildTaskSets(5), oldCount: 4 }],
    ['it has grown to 90', 20, { service: buildTaskSets(90), oldCount: 89 }],
  ])('if %s, Muster stops %i', async (_, count, situation) => {
    const observation = await observe({ service: buildTaskSets(20), oldCount: 19, newCount: 1, ...situation });
    const progress = { promotedAt_ms: Date.parse(timeAt(PROMOTED_S)), awaitedCount: 4, stoppedArns: ['first'] };
    expect(chooseTasksToStop(observation, progress)).toHaveLength(count);
  });
});
