import { SELF_TEST } from '../base/kinds.ts';
import type { StepId } from '../engine/steps.ts';
import { STEP_DEFINITIONS } from './registry.ts';

/**
 * Every Lambda function, in one table for the build, the sandbox and the deployment. Deployed names are
 * `<prefix>-<name>`.
 */
export interface FunctionSpec {
  readonly name: string;
  /** The bundle in `dist/lambdas/`. `slack` is `dist/lambdas/slack.cjs` with the export `handler`. */
  readonly bundle: string;
  readonly timeout_s: number;
  /** docs/internals/decisions/steps.md, "Steps and state machines", has the reason. */
  readonly memory_mb: number;
  /** For asynchronous invocations: how often Lambda retries, and the maximum age of an event. */
  readonly maxRetries: 0 | 1 | 2;
  readonly maxEventAge_s: number;
  /** How many may run at once. Undefined if only the account limits it. */
  readonly reservedConcurrency?: number;
  /** The function that gets the asynchronous events which were given up. */
  readonly onFailureFunction?: string;
  /** A schedule expression for EventBridge Scheduler. Cron is in UTC. */
  readonly schedule?: string;
  /** Called by EventBridge when an execution of ours ends so. */
  readonly onExecutionStatuses?: readonly ('FAILED' | 'TIMED_OUT' | 'ABORTED')[];
  /** Environment variables that differ between functions. They tell the step bundle which step it is. */
  readonly environment: Readonly<Record<string, string>>;
}

const buildStepLambdaSpec = (id: StepId): FunctionSpec => ({
  name: `step-${id}`,
  bundle: 'step',
  // A step checks for 50 s (lambdas/engine/runner/poll.ts), and its last check may take its full time.
  timeout_s: 110,
  memory_mb: 512,
  maxRetries: 0,
  maxEventAge_s: 60,
  environment: { MUSTER_STEP: id },
});

export const MAIN_FUNCTIONS: readonly FunctionSpec[] = [
  // A promote must not start hours later. So there are no retries, and an event older than a minute is dropped and
  // reported.
  {
    name: 'slack',
    bundle: 'slack',
    timeout_s: 10,
    memory_mb: 1024,
    maxRetries: 0,
    maxEventAge_s: 60,
    // Kept free for it whatever else the account runs, and the most that a flood through its public URL can cost.
    reservedConcurrency: 60,
    environment: {},
  },
  // Handles the command line, with people's own AWS identities. It waits for the answer of `command`.
  {
    name: 'api',
    bundle: 'api',
    timeout_s: 65,
    memory_mb: 512,
    maxRetries: 0,
    maxEventAge_s: 60,
    environment: {},
  },
  {
    name: 'command',
    bundle: 'command',
    timeout_s: 60,
    memory_mb: 1024,
    maxRetries: 0,
    maxEventAge_s: 60,
    onFailureFunction: 'undelivered',
    environment: {},
  },
  {
    name: 'approve',
    bundle: 'approve',
    timeout_s: 60,
    memory_mb: 512,
    maxRetries: 1,
    maxEventAge_s: 180,
    onFailureFunction: 'undelivered',
    environment: {},
  },
  // Reports dropped events to people. It retries, because Slack may be down for a while.
  {
    name: 'undelivered',
    bundle: 'undelivered',
    timeout_s: 30,
    memory_mb: 512,
    maxRetries: 2,
    maxEventAge_s: 3600,
    environment: {},
  },
  // Only one runs at a time, so that no two fence the same home at once. A missed minute is not repeated.
  {
    name: 'reconciler',
    bundle: 'reconciler',
    timeout_s: 60,
    memory_mb: 512,
    maxRetries: 0,
    maxEventAge_s: 60,
    reservedConcurrency: 1,
    schedule: 'rate(1 minute)',
    environment: {},
  },
  {
    name: 'released',
    bundle: 'released',
    timeout_s: 60,
    memory_mb: 512,
    maxRetries: 2,
    maxEventAge_s: 3600,
    onExecutionStatuses: ['FAILED', 'TIMED_OUT', 'ABORTED'],
    environment: {},
  },
  // Only one runs at a time. The table's stream has several shards, and an older state must never replace a newer one
  // in a message.
  {
    name: 'notify',
    bundle: 'notify',
    timeout_s: 120,
    memory_mb: 512,
    maxRetries: 0,
    maxEventAge_s: 60,
    reservedConcurrency: 1,
    environment: {},
  },
  // Copies every event of the ledger to a place where it cannot be changed, and reports events that were changed. On
  // schedule, after the self-test, it compares the ends of all streams with its copies.
  {
    name: 'archive',
    bundle: 'archive',
    timeout_s: 60,
    memory_mb: 512,
    maxRetries: 2,
    maxEventAge_s: 3600,
    schedule: 'cron(47 9 * * ? *)',
    environment: {},
  },
  // Forwards Aurora's events from home to the standby's topic.
  {
    name: 'relay',
    bundle: 'relay',
    timeout_s: 30,
    memory_mb: 256,
    maxRetries: 2,
    maxEventAge_s: 3600,
    environment: {},
  },
  // Plays the person of the daily self-test, and waits for its end. That may take most of a quarter of an hour.
  {
    name: SELF_TEST,
    bundle: SELF_TEST,
    timeout_s: 900,
    memory_mb: 256,
    maxRetries: 0,
    maxEventAge_s: 3600,
    schedule: 'cron(17 9 * * ? *)',
    environment: {},
  },
  // Checks every minute whether users are served. Only one runs at a time, so that people are told once. An alarm's
  // event waits while a check runs.
  {
    name: 'watch',
    bundle: 'watch',
    timeout_s: 60,
    memory_mb: 256,
    maxRetries: 0,
    maxEventAge_s: 180,
    reservedConcurrency: 1,
    schedule: 'rate(1 minute)',
    environment: {},
  },
  // Checks every hour how ready each standby is. It avoids the full hour, when many other schedules run.
  {
    name: 'readiness',
    bundle: 'readiness',
    timeout_s: 900,
    memory_mb: 512,
    maxRetries: 0,
    // The reconciler starts it after a move, which may have to wait for the hourly run.
    maxEventAge_s: 1_200,
    reservedConcurrency: 1,
    schedule: 'cron(52 * * * ? *)',
    environment: {},
  },
  // Reminds people to rehearse. An hour that is missed is made up for by the next one.
  {
    name: 'reminders',
    bundle: 'reminders',
    timeout_s: 60,
    memory_mb: 512,
    maxRetries: 0,
    maxEventAge_s: 60,
    schedule: 'rate(1 hour)',
    environment: {},
  },
  // Decides whether Muster may be deployed now. CloudFormation calls it before it changes anything.
  {
    name: 'deploy-guard',
    bundle: 'deploy-guard',
    timeout_s: 60,
    memory_mb: 512,
    maxRetries: 0,
    maxEventAge_s: 60,
    environment: {},
  },
  {
    name: 'crashed',
    bundle: 'crashed',
    timeout_s: 30,
    memory_mb: 512,
    maxRetries: 0,
    maxEventAge_s: 60,
    environment: {},
  },
  ...STEP_DEFINITIONS.map(({ id }) => buildStepLambdaSpec(id)),
];

/**
 * Answers the health check of the traffic strategy `stop`. It is in a stack of its own, so that no fault of Muster can
 * make it fail (infra/stacks/stop-stack.ts).
 */
export const FLAG_ENDPOINT_FUNCTION: FunctionSpec = {
  name: 'flag-endpoint',
  bundle: 'flag-endpoint',
  timeout_s: 3,
  memory_mb: 256,
  maxRetries: 0,
  maxEventAge_s: 60,
  // Sixteen of Route 53's checkers ask every 10 s, which is about two a second. Each request takes some tens of
  // milliseconds.
  reservedConcurrency: 5,
  environment: {},
};

/** CloudFormation calls it before the stack Stop writes records. It waits until their health check has data. */
export const AWAIT_HEALTH_CHECK_FUNCTION: FunctionSpec = {
  name: 'await-check',
  bundle: 'await-check',
  timeout_s: 900,
  memory_mb: 256,
  maxRetries: 0,
  maxEventAge_s: 60,
  environment: {},
};

/** Receives the webhooks of incident tools. It is deployed only if `deployment.webhooks` is set. */
export const WEBHOOK_FUNCTION: FunctionSpec = {
  name: 'webhook',
  bundle: 'webhook',
  timeout_s: 10,
  memory_mb: 512,
  maxRetries: 0,
  maxEventAge_s: 60,
  // Limits the cost of a flood through its public URL. This reserves no capacity of Slack's receiver.
  reservedConcurrency: 2,
  environment: {},
};

/** The stack `muster-eks` has it twice for each cluster, under the names of core/compute/eks/names.ts. */
export const EKS_DRIVER_FUNCTION: FunctionSpec = {
  name: 'eks',
  bundle: 'eks',
  // It must outlast its calls, so that a silent cluster is reported as silent.
  timeout_s: 30,
  memory_mb: 512,
  maxRetries: 0,
  maxEventAge_s: 60,
  environment: {},
};

/** With those of the stacks Stop and Eks, and the optional one. */
export const ALL_FUNCTIONS: readonly FunctionSpec[] = [
  ...MAIN_FUNCTIONS,
  FLAG_ENDPOINT_FUNCTION,
  AWAIT_HEALTH_CHECK_FUNCTION,
  WEBHOOK_FUNCTION,
  EKS_DRIVER_FUNCTION,
];

/** Every bundle, each once: several functions may run the same. */
export const LAMBDA_BUNDLES: readonly string[] = [...new Set(ALL_FUNCTIONS.map((spec) => spec.bundle))];
