import { DescribeListenersCommand, ElasticLoadBalancingV2Client } from '@aws-sdk/client-elastic-load-balancing-v2';
import { DescribeRuleCommand, EventBridgeClient } from '@aws-sdk/client-eventbridge';
import { GetEventSourceMappingCommand, LambdaClient } from '@aws-sdk/client-lambda';
import { GetScheduleCommand, SchedulerClient } from '@aws-sdk/client-scheduler';
import { GetTopicAttributesCommand, SNSClient } from '@aws-sdk/client-sns';
import type { ApplicationConfig, Config, WorkerConfig } from '../../core/base/config/schema.ts';
import { parseRoleName } from '../../lambdas/aws/workers.ts';
import { createCliClientConfig } from '../aws-account.ts';
import { bad, ok, type PendingChecks, runAwsCheck, warn } from './finding.ts';

export function startWorkerChecks(area: string, app: ApplicationConfig): PendingChecks {
  return app.workers.flatMap((worker) =>
    (['home', 'standby'] as const).map((side) => {
      const { action, readState } = createWorkerRead(worker, side, app[side]);
      const resource = `${worker.kind} ${worker.name}`;
      return runAwsCheck({
        area,
        resource,
        region: app[side],
        action,
        read: readState,
        evaluate: ({ status, blocker }) =>
          blocker === undefined
            ? [ok(area, `${resource} in ${app[side]}: ${status ?? '?'}`)]
            : [
                bad(area, {
                  what: `${resource} in ${app[side]}: ${blocker.what}`,
                  means: 'Muster may not pass that role (iam:PassRole), so it cannot switch the schedule',
                  todo: blocker.todo,
                }),
              ],
        adviceIfAbsent: {
          means: 'it cannot be switched over',
          todo: `fix the worker ${worker.name}, ${side}, in muster.yaml`,
        },
      });
    }),
  );
}

interface WorkerRead {
  readonly action: string;
  readonly readState: () => Promise<WorkerState>;
}
interface WorkerState {
  readonly status: string | undefined;
  readonly blocker?: { readonly what: string; readonly todo: string };
}

function createWorkerRead(worker: WorkerConfig, side: 'home' | 'standby', region: string): WorkerRead {
  const clientConfig = createCliClientConfig(region);
  switch (worker.kind) {
    case 'eventbridge-rule': {
      const { name, bus } = worker[side];
      const command = new DescribeRuleCommand({ Name: name, EventBusName: bus });
      return {
        action: 'events:DescribeRule',
        readState: async () => ({ status: (await new EventBridgeClient(clientConfig).send(command)).State }),
      };
    }
    case 'schedule': {
      const { name, group, roleName } = worker[side];
      const command = new GetScheduleCommand({ Name: name, GroupName: group });
      return {
        action: 'scheduler:GetSchedule',
        readState: async () => {
          const { State: status, Target } = await new SchedulerClient(clientConfig).send(command);
          const actualRole = parseRoleName(Target?.RoleArn);
          if (actualRole === roleName) return { status };
          const what = `it has the role ${actualRole ?? 'of no name'}, not ${roleName}`;
          const todo = `fix ${side}.roleName of the worker ${worker.name} in muster.yaml, and deploy Muster again`;
          return { status, blocker: { what, todo } };
        },
      };
    }
    case 'event-source-mapping': {
      const command = new GetEventSourceMappingCommand({ UUID: worker[side].uuid });
      return {
        action: 'lambda:GetEventSourceMapping',
        readState: async () => ({ status: (await new LambdaClient(clientConfig).send(command)).State }),
      };
    }
  }
}

export function startListenerChecks(area: string, { listener, standby }: ApplicationConfig): PendingChecks {
  if (listener === undefined) return [];
  const elb = new ElasticLoadBalancingV2Client(createCliClientConfig(standby));
  return [
    runAwsCheck({
      area,
      resource: `listener ${listener.arn}`,
      region: standby,
      action: 'elasticloadbalancing:DescribeListeners',
      read: () => elb.send(new DescribeListenersCommand({ ListenerArns: [listener.arn] })),
      evaluate: ({ Listeners }) => {
        const lastActionType = Listeners?.[0]?.DefaultActions?.at(-1)?.Type;
        if (listener.page !== true || lastActionType === 'fixed-response') return [ok(area, 'the listener is there')];
        return [
          warn(area, {
            what: `listener.page is true, and the default action of the listener is ${lastActionType ?? 'none'}`,
            means: 'there is no page, so a promote leads users to the standby only when its database is on its way',
            todo: 'give the listener a fixed response (503) as its default action, or remove listener.page',
          }),
        ];
      },
      adviceIfAbsent: {
        means: 'users would keep seeing what the standby shows now',
        todo: 'fix listener.arn in muster.yaml',
      },
    }),
  ];
}

export function startPagingChecks(config: Config): PendingChecks {
  const area = 'paging';
  const topicArn = config.paging?.topicArn;
  if (topicArn === undefined) {
    const what = 'muster.yaml names no paging topic';
    const consequence = 'if no one answers a request in Slack, no one is paged';
    return [
      Promise.resolve([
        warn(area, { what, means: consequence, todo: "add paging.topicArn: the deployment's output PagesTopicArn" }),
      ]),
    ];
  }
  const region = topicArn.split(':')[3] ?? '';
  const sns = new SNSClient(createCliClientConfig(region));
  return [
    runAwsCheck({
      area,
      resource: `SNS topic ${topicArn}`,
      region,
      action: 'sns:GetTopicAttributes',
      read: () => sns.send(new GetTopicAttributesCommand({ TopicArn: topicArn })),
      evaluate: ({ Attributes }) =>
        Number(Attributes?.['SubscriptionsConfirmed'] ?? 0) > 0
          ? [ok(area, `the paging topic has ${Attributes?.['SubscriptionsConfirmed']} subscribers`)]
          : [
              warn(area, {
                what: 'the paging topic has no confirmed subscriber',
                means: 'if no one answers a request in Slack, no one is paged',
                todo: 'subscribe your pager to it, and confirm',
              }),
            ],
      adviceIfAbsent: {
        means: 'no one is paged',
        todo: 'deploy Muster, which creates it (npx muster setup), or fix paging.topicArn in muster.yaml',
      },
    }),
  ];
}
