import { SELF_TEST } from '../base/kinds.ts';
import { READINESS_MINUTE } from '../base/readiness-ids.ts';
import type { StepId } from '../base/step-rules.ts';
import { STEP_DEFINITIONS } from './registry.ts';

/**
 * Every Lambda function, in one table for the build, the sandbox and the deployment. Deployed names are
 * `muster-<name>`.
 */
export interface FunctionSpec {
  readonly name: string;
  /** The bundle in `dist/lambdas/`. `slack` is `dist/lambdas/slack.cjs` with the export `handler`. */
  readonly bundle: string;
  readonly timeout_s: number;
  /**
   * The memory that a cold start needs, because Lambda gives CPU by memory. People wait for `slack` (3 s at most) and
   * `command`, so those get 1,024 MB. The others wait for AWS. If a `REPORT` line shows more than half of it in use,
   * raise it. `npm run -s bench -- bundles` measures the loading.
   */
  readonly memory_mb: number;
  /** For asynchronous invocations: how often Lambda retries, and the maximum age of an event. */
  readonly maxRetries: 0 | 1 | 2;
  readonly maxEventAge_s: number;
  /** The maximum number of concurrent invocations. Undefined if only the account's quota limits them. */
  readonly reservedConcurrency?: number;
  /** The on-failure destination, which receives the asynchronous events that Lambda discards. */
  readonly onFailureFunction?: string;
  /** A schedule expression for EventBridge Scheduler. Cron is in UTC. */
  readonly schedule?: string;
  /** EventBridge invokes the function when one of Muster's executions ends with one of these statuses. */
  readonly onExecutionStatuses?: readonly ('FAILED' | 'TIMED_OUT' | 'ABORTED')[];
  /** Environment variables that differ between functions. They tell the step bundle which step it is. */
  readonly environment: Readonly<Record<string, string>>;
}

const buildStepLambdaSpec = (id: StepId): FunctionSpec => ({
  name: `step-${id}`,
  bundle: 'step',
  // A step polls for 50 s (lambdas/runner/poll.ts), and its last poll may run until its own timeout.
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
    // Guarantees capacity for Slack's requests, and caps the cost of a flood through the public URL.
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
  // Only one reconciler runs at a time, so that two never fence the same home at once. A failed run is not repeated.
  // An event may have to wait for a run of most of a minute, and Lambda's next retry may come a minute after that.
  {
    name: 'reconciler',
    bundle: 'reconciler',
    timeout_s: 60,
    memory_mb: 512,
    maxRetries: 0,
    maxEventAge_s: 180,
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
  // Updates Slack from the ledger table's stream. Only one invocation runs at a time, because the stream has several
  // shards and an older state must never overwrite a newer message.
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
  // Copies every ledger event to immutable storage, and reports events that were modified. Daily, after the self-test,
  // it also compares the end of every stream with the archive.
  {
    name: 'archive',
    bundle: 'archive',
    // The daily comparison lists the whole archive, which takes minutes after some years.
    timeout_s: 900,
    memory_mb: 512,
    maxRetries: 2,
    maxEventAge_s: 3600,
    schedule: 'cron(47 9 * * ? *)',
    environment: {},
  },
  // Requests and approves the daily self-test, and waits for it to end. That may take almost 15 minutes.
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
    // The watch's own CPU time never counts as a region's silence (lambdas/base/stopwatch.ts). If a run times out
    // instead, the next one continues with its samples.
    environment: { MUSTER_MAX_CPU_MS: '60000' },
  },
  // Checks every hour how ready each standby is. It avoids the full hour, when many other schedules run.
  {
    name: 'readiness',
    bundle: 'readiness',
    timeout_s: 900,
    memory_mb: 512,
    maxRetries: 0,
    // The reconciler also invokes this function after a move. That event may have to wait until the hourly run has
    // finished.
    maxEventAge_s: 1_200,
    reservedConcurrency: 1,
    schedule: `cron(${READINESS_MINUTE} * * * ? *)`,
    environment: {},
  },
  // Sends drill reminders every hour. If a run is missed, the next run sends its reminders.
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

/**
 * CloudFormation calls this function before the Stop stack writes DNS records. It waits until their health check has
 * results.
 */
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
  // Caps the cost of a flood through the public URL. A flood here cannot use up the concurrency of the `slack`
  // function.
  reservedConcurrency: 2,
  environment: {},
};

/** The EKS driver. The `muster-eks` stack deploys it twice per cluster, with names from core/compute/eks/names.ts. */
export const EKS_DRIVER_FUNCTION: FunctionSpec = {
  name: 'eks',
  bundle: 'eks',
  // Longer than the timeouts of the driver's own calls, so that it can report an unresponsive cluster.
  timeout_s: 30,
  memory_mb: 512,
  maxRetries: 0,
  maxEventAge_s: 60,
  environment: {},
};

/** The driver of the strategy `cloudflare`. IAM cannot tell an `observe` from a `set`, so it is two functions. */
export const CLOUDFLARE_FUNCTIONS: readonly FunctionSpec[] = ['observe', 'set'].map((verb) => ({
  ...EKS_DRIVER_FUNCTION,
  name: `cloudflare-${verb}`,
  bundle: 'cloudflare',
  environment: { MUSTER_DRIVER_VERB: verb },
}));

/** All functions, including those of the Stop and Eks stacks and the optional webhook receiver. */
export const ALL_FUNCTIONS: readonly FunctionSpec[] = [
  ...MAIN_FUNCTIONS,
  FLAG_ENDPOINT_FUNCTION,
  AWAIT_HEALTH_CHECK_FUNCTION,
  WEBHOOK_FUNCTION,
  EKS_DRIVER_FUNCTION,
  ...CLOUDFLARE_FUNCTIONS,
];

/** The distinct bundles. Several functions may share one bundle. */
export const LAMBDA_BUNDLES: readonly string[] = [...new Set(ALL_FUNCTIONS.map((spec) => spec.bundle))];

/** Node resolves names on half of its threads, by default two. Each hanging name of a lost region occupies one. */
export const NODE_VARIABLES = { UV_THREADPOOL_SIZE: '64' };
