import { PROTECTION_GAPS } from '../../sandbox/rehearsal/scenarios/protection.ts';
import type { ExpectedRun } from './runs.ts';

const moved = { outcome: 'succeeded', database: 'failover', writer: 'standby', traffic: 'standby' } as const;
const stays = { database: 'none', writer: 'home', traffic: 'home' } as const;

/** AWS breaks, or is slow, or another person has already moved the application. */
export const AWS_RUNS: readonly ExpectedRun[] = [
  { scenario: 'throttled', ...moved },
  { scenario: 'rds-throttled-hard', ...moved, late_s: 50 },
  { scenario: 'home-control-plane-lost', ...moved, mayOverlap: true },
  { scenario: 'replication-lag-high', ...moved },
  { scenario: 'noticed-by-the-watch', ...moved },
  { scenario: 'picked', ...moved },
  { scenario: 'on-call', ...moved },
  { scenario: 'standby-metrics-silent', ...moved, late_s: 8 },
  { scenario: 'standby-scaling-silent', ...moved },
  { scenario: 'rescue-copy-refused', ...moved, mayOverlap: true },
  { scenario: 'slow-database', ...moved },
  { scenario: 'tasks-wont-start', ...moved },
  { scenario: 'switchover-stuck', ...moved, asksHome: true },
  { scenario: 'detach', ...moved, database: 'detach' },
  { scenario: 'no-database', ...moved, database: 'none', writer: null },
  { scenario: 'record', ...moved },
  { scenario: 'ec2', ...moved },
  { scenario: 'another-account', ...moved },
  { scenario: 'half-done-in-console', ...moved, database: 'adopted' },
  // No move of the database hides the timeouts of the calls to the lost home.
  { scenario: 'all-done-by-hand', ...moved, database: 'adopted', late_s: 8 },
  { scenario: 'observe-region-lost', outcome: 'refused', database: 'none', writer: 'home', traffic: 'home' },
  { scenario: 'already-promoted', outcome: 'refused', database: 'none', writer: 'standby', traffic: 'standby' },
  { scenario: 'flag-endpoint-lost-after-promote', ...moved, mayOverlap: true },
  { scenario: 'plan-changed-after-approval', ...moved },
  { scenario: 'abort-before-no-return', outcome: 'aborted', ...stays },
  { scenario: 'approval-aged', outcome: 'aborted', ...stays },
];

/** AWS says something else of the database than expected: `data/database-grey.test.ts`. */
export const DATABASE_RUNS: readonly ExpectedRun[] = [
  { scenario: 'status-of-instances', ...moved },
  { scenario: 'stale-reads', ...moved, database: 'switchover', asksHome: true },
  { scenario: 'failover-cancelled', ...moved },
  { scenario: 'failover-hangs', ...moved, database: 'detach' },
  { scenario: 'failover-hangs-then-ends', ...moved },
  { scenario: 'detached-by-hand', ...moved, database: 'adopted' },
  // Both take writes; the newer writer is the one that was detached.
  { scenario: 'target-not-a-member', outcome: 'refused', ...stays, writer: 'standby', mayOverlap: true },
  { scenario: 'patch-level-differs', outcome: 'refused', ...stays },
  {
    scenario: 'moved-back-by-hand',
    outcome: 'aborted',
    database: 'switchover',
    writer: 'home',
    traffic: 'standby',
    asksHome: true,
  },
  { scenario: 'hidden-patches', ...moved, database: 'detach' },
  { scenario: 'adopt-then-abort', outcome: 'declined', database: 'none', writer: 'standby', traffic: 'home' },
];

/** Users travel while Aurora works: `moves/early.test.ts`. */
export const EARLY_RUNS: readonly ExpectedRun[] = [
  { scenario: 'traffic-travels-early', ...moved },
  { scenario: 'planned-travels-early', ...moved, database: 'switchover', asksHome: true },
  { scenario: 'failover-cancelled-early', outcome: 'failed', database: 'failover', writer: 'home', traffic: 'home' },
  { scenario: 'died-with-users-led-early', outcome: 'failed', database: 'failover', writer: 'home', traffic: 'home' },
  { scenario: 'home-wakes-while-failing-over', ...moved, mayOverlap: true },
  { scenario: 'failover-hangs-early', ...moved, database: 'detach' },
];

/** The goal must still stand at the end, and the traffic is where users are: `moves/goal.test.ts`. */
export const GOAL_RUNS: readonly ExpectedRun[] = [
  { scenario: 'capacity-set-back', ...moved, takenAway: true },
  { scenario: 'scaling-suspended', ...moved },
  { scenario: 'enough-capacity', ...moved },
  { scenario: 'route-53-api-down-after-change', ...moved },
  { scenario: 'rotating-addresses', ...moved },
  { scenario: 'behind-a-cdn', ...moved },
  { scenario: 'several-names', ...moved },
];

/** Home runs more than muster.yaml says: `compute/load.test.ts`. */
export const LOAD_RUNS: readonly ExpectedRun[] = [
  { scenario: 'home-grew', ...moved },
  { scenario: 'home-grew-slow-approval', ...moved },
  { scenario: 'home-grew-quota', ...moved },
];

/** The standby's database is headless or small: `data/standby-instance.test.ts`. */
export const INSTANCE_RUNS: readonly ExpectedRun[] = [
  { scenario: 'headless', ...moved },
  { scenario: 'headless-declined', outcome: 'declined', ...stays },
  { scenario: 'headless-no-capacity', ...moved },
  { scenario: 'small-standby', ...moved },
];

/** Teams have record sets of every kind: `traffic/routing.test.ts`. */
export const ROUTING_RUNS: readonly ExpectedRun[] = [
  { scenario: 'pair-planned', ...moved, database: 'switchover', asksHome: true },
  { scenario: 'weighted-home-lost', ...moved, mayOverlap: true },
  { scenario: 'latency-home-lost', ...moved, mayOverlap: true },
  { scenario: 'cname-home-lost', ...moved, mayOverlap: true },
  { scenario: 'static-page-home-lost', ...moved, mayOverlap: true },
  { scenario: 'weighted-page-home-lost', ...moved, mayOverlap: true },
  { scenario: 'pair-home-lost', ...moved, mayOverlap: true },
  { scenario: 'pair-with-flag', ...moved, mayOverlap: true },
  { scenario: 'arc-home-lost', ...moved, mayOverlap: true },
  { scenario: 'arc-endpoints-silent', ...moved, mayOverlap: true, late_s: 20 },
  { scenario: 'arc-conflict', ...moved, mayOverlap: true, late_s: 20 },
  { scenario: 'arc-safety-rule', ...moved, database: 'switchover', asksHome: true, takenAway: true },
  { scenario: 'page-while-moving', ...moved, mayOverlap: true },
  { scenario: 'api-gateway-home-lost', ...moved, mayOverlap: true, late_s: 8 },
  // Route 53's API is back 40 minutes after the loss.
  { scenario: 'weighted-no-check', ...moved, mayOverlap: true, late_s: 2_400 },
];

/** Other tools have changed what muster.yaml names: `moves/changed-elsewhere.test.ts`. */
export const CHANGED_RUNS: readonly ExpectedRun[] = [
  { scenario: 'blue-green-deployed', ...moved },
  { scenario: 'service-deleted', ...moved },
  { scenario: 'weighted-group', ...moved },
];

/** Muster's own parts break, or people press everything at once. */
export const MUSTER_RUNS: readonly ExpectedRun[] = [
  { scenario: 'home-region-lost', ...moved },
  { scenario: 'planned', ...moved, database: 'switchover', asksHome: true },
  { scenario: 'declined', outcome: 'declined', ...stays },
  { scenario: 'slack-down-mid-run', ...moved },
  { scenario: 'enterprise-grid', ...moved },
  { scenario: 'channel-archived', ...moved },
  { scenario: 'bot-removed', ...moved },
  { scenario: 'other-app-has-the-command', ...moved },
  { scenario: 'without-slack', ...moved },
  { scenario: 'slack-down-at-approval', ...moved },
  { scenario: 'notify-fails', ...moved },
  { scenario: 'stream-late', ...moved },
  { scenario: 'ledger-throttled', ...moved, ownFault: true },
  { scenario: 'two-ways-at-once', ...moved },
  { scenario: 'decided-alone', ...moved },
  { scenario: 'step-lambda-dies', ...moved, ownFault: true },
  { scenario: 'lambda-throttled', ...moved, ownFault: true },
  { scenario: 'two-engineers-at-once', ...moved },
];

/**
 * The region being left is kept quiet, however it comes back and however the operation ends: `compute/fence.test.ts`.
 */
export const FENCE_RUNS: readonly ExpectedRun[] = [
  { scenario: 'fence-confirmed-by-listener', ...moved },
  { scenario: 'shared-load-balancer', ...moved },
  { scenario: 'shared-cache', ...moved, database: 'switchover', asksHome: true },
  { scenario: 'home-wakes-during-failover', ...moved, mayOverlap: true },
  { scenario: 'scheduled-action-lifts-home', ...moved, mayOverlap: true },
  {
    scenario: 'failed-after-no-return-is-fenced',
    outcome: 'failed',
    database: 'failover',
    writer: 'standby',
    traffic: 'home',
    mayOverlap: true,
  },
  { scenario: 'switchover-stuck-home-healthy', ...moved, asksHome: true },
  {
    scenario: 'cancelled-failover-restores-home',
    outcome: 'failed',
    database: 'failover',
    writer: 'home',
    traffic: 'home',
  },
  { scenario: 'unfenced-by-two', ...moved },
];

/** Workers move too: `compute/workers.test.ts`. */
export const WORKER_RUNS: readonly ExpectedRun[] = [
  { scenario: 'workers', ...moved, mayOverlap: true },
  { scenario: 'workers-planned', ...moved, database: 'switchover', asksHome: true },
];

/** What is reported of the loss: `data/loss.test.ts`. */
export const LOSS_RUNS: readonly ExpectedRun[] = [
  { scenario: 'slow-approval', ...moved },
  { scenario: 'home-flickers', ...moved },
  { scenario: 'home-fenced', ...moved },
  { scenario: 'global-writer-endpoint', ...moved },
  { scenario: 'write-forwarding', ...moved },
  { scenario: 'home-wakes-mid-move', ...moved, mayOverlap: true },
  { scenario: 'home-flickers-mid-move', ...moved },
];

/**
 * What home's state asks for, and what one look is not enough for: `alerts/verdict.test.ts`; locks of people:
 * `approvals/locks.test.ts`.
 */
export const VERDICT_RUNS: readonly ExpectedRun[] = [
  { scenario: 'burst-of-three-seconds', ...moved, database: 'switchover', asksHome: true },
  { scenario: 'front-door-503-database-healthy', ...moved, database: 'switchover', asksHome: true },
  { scenario: 'apis-fail-in-part', ...moved, database: 'switchover', asksHome: true, homeKeepsCapacity: true },
  { scenario: 'dead-connections', ...moved },
  { scenario: 'slow-cpu', ...moved, database: 'switchover', asksHome: true },
  { scenario: 'slow-lag', ...moved },
];

/** Muster is deployed in the middle: `engine/deploys.test.ts`. */
export const DEPLOY_RUNS: readonly ExpectedRun[] = [
  { scenario: 'deploy-mid-operation', ...moved },
  { scenario: 'deploy-before-decision', ...moved },
  { scenario: 'deploy-after-approval', ...moved, ownFault: true },
];

/** Data beside the database: `data/stores.test.ts`. */
export const STORE_RUNS: readonly ExpectedRun[] = [
  { scenario: 'stores-only', ...moved, database: 'none', writer: null },
  { scenario: 'strongly-consistent-table', ...moved, database: 'none', writer: null },
  { scenario: 'replication-metrics-off', ...moved, database: 'none', writer: null },
  { scenario: 'copies-failed', ...moved, database: 'none', writer: null },
  { scenario: 'partial-replication-rule', ...moved, database: 'none', writer: null },
];

export const EVERY_RUN: readonly ExpectedRun[] = [
  ...AWS_RUNS,
  ...CHANGED_RUNS,
  ...DATABASE_RUNS,
  ...DEPLOY_RUNS,
  ...EARLY_RUNS,
  ...FENCE_RUNS,
  ...GOAL_RUNS,
  ...LOAD_RUNS,
  ...INSTANCE_RUNS,
  ...MUSTER_RUNS,
  ...ROUTING_RUNS,
  ...WORKER_RUNS,
  ...LOSS_RUNS,
  ...STORE_RUNS,
  ...VERDICT_RUNS,
];

/**
 * Approvals that do not come, and what the reconciler does later: `engine/reconciler.test.ts`; fifty clicks:
 * `rehearsals/first-slice.test.ts`; no request: `alerts/verdict.test.ts`; a home that stops before users move:
 * `data/stores.test.ts`.
 */
export const ELSEWHERE: readonly string[] = [
  ...Object.keys(PROTECTION_GAPS),
  'fifty-clicks',
  'group',
  'group-in-waves',
  'group-one-fails',
  'group-aborted',
  'group-approval-aged',
  'group-shared-listener',
  'group-of-two-teams',
  'other-team-approves',
  'expired',
  'forged-vote',
  'one-approver-only',
  'requester-approves-self',
  'two-accounts-one-person',
  'home-wakes-up-later',
  'execution-dies',
  'standby-wakes-after-force-home',
  'moved-back-in-the-bake',
  'only-apis-dead',
  'standby-fails',
  'standby-targets-unhealthy',
  'only-apis-silent',
  'partial-outage',
  'control-planes-down',
  'standby-short-of-capacity',
  'locked-by-people',
  'one-region-table',
  'one-region-aborted',
  // approvals/armed.test.ts
  'users-moved-people-asleep',
  'armed-home-lost',
  'armed-slack-gone',
  'armed-paused',
  'armed-path-broken',
  'armed-locked',
  'armed-not-ready',
  'armed-declined',
  'armed-home-returns',
  'armed-apis-then-lost',
  'armed-blip-then-lost',
  'armed-short-cut',
  // access/withheld-rights.test.ts
  'lowered-while-away',
  // data/replica.test.ts
  'replica',
  'replica-planned',
  'replica-shared-name',
  'replica-backing-up',
  'replica-broken',
  // compute/count-drivers.test.ts
  'eks',
  'eks-pods-linger',
  'eks-scaled-back',
  'eks-forbidden',
  'driver-answers-nonsense',
  // traffic/switches.test.ts
  'accelerator-both-open',
  'accelerator-unhealthy',
  'accelerator-ignores-dial',
  'name-changed-by-hand',
  'name-api-lost',
  'switch-functions',
  'switches-undone',
  // moves/own-steps.test.ts
  'own-steps',
  'own-step-fails',
  'own-step-silent',
  'own-step-undone',
  'own-step-undone-later',
  'own-step-page',
];
