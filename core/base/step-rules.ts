import type { OwnStepPoint } from './config/own-steps.ts';

/** The rules that the engine applies to a step: approval, skipping, pauses, and rollback of its changes. */
export interface StepRules {
  /** The step's title in messages and reports. */
  readonly title: string;
  /**
   * True if the step may run before approval, because it writes only to the ledger or makes changes that are safe by
   * then.
   */
  readonly runsWithoutApproval: boolean;
  /** Why the step cannot be skipped. Undefined if it can be. */
  readonly noSkipReason: string | undefined;
  /** True if only an approver other than the requester may skip the step. False if skipping costs nothing but time. */
  readonly skipNeedsSecondPerson: boolean;
  /**
   * How long a pause waits for an answer before the operation continues. The final message lists the unfinished work.
   * Undefined if the operation waits for people.
   */
  readonly pauseTimeout_minutes: number | undefined;
  /** How long a pause waits for people before the operation fails, if the usual time is too short. */
  readonly decideWithin_s?: number;
  /**
   * What Muster does if the step's function crashes repeatedly: ask people, or keep retrying. Steps that handle
   * approvals or end the operation must keep retrying.
   */
  readonly afterCrash: 'ask-people' | 'call-again';
  /** True if Muster rolls back the step's changes when the operation ends without a move. */
  readonly isRolledBack: boolean;
  /** True for a clean-up step, which also runs after an abort or a failure. */
  readonly alwaysRuns: boolean;
  /**
   * For a team's own step, the key under `steps` in muster.yaml that defines its action and title. Absent for built-in
   * steps.
   */
  readonly ownStepPoint?: OwnStepPoint;
}

/** By default a step needs the approval, needs a second person to skip it, and asks people after repeated crashes. */
const DEFAULT_RULES = {
  runsWithoutApproval: false,
  noSkipReason: undefined,
  skipNeedsSecondPerson: true,
  pauseTimeout_minutes: undefined,
  afterCrash: 'ask-people',
  isRolledBack: false,
  alwaysRuns: false,
} as const;

/** A rebuild runs overnight and moves no users, so its pauses last a day. */
const REBUILD_RULES = { ...DEFAULT_RULES, decideWithin_s: 24 * 3600 } as const;

/** A drill's checks need no approval and page no one. If a pause gets no answer, the drill continues. */
const DRILL_CHECK_RULES = {
  ...DEFAULT_RULES,
  runsWithoutApproval: true,
  skipNeedsSecondPerson: false,
  pauseTimeout_minutes: 1,
} as const;

/** Rules for the steps that handle approvals or end the operation. They cannot pause for people, so a crash is retried. */
const INTERNAL_RULES = {
  ...DEFAULT_RULES,
  runsWithoutApproval: true,
  skipNeedsSecondPerson: false,
  afterCrash: 'call-again',
} as const;
const CLOSING_RULES = { ...INTERNAL_RULES, alwaysRuns: true } as const;

/** Every step of any operation, by its id: the name of its folder, of its Task state and of its function. */
export const STEP_RULES = {
  'await-sync': {
    ...REBUILD_RULES,
    title: 'Wait for replication',
    noSkipReason: 'a planned move to a database that does not follow would be refused, or wait with users cut off',
  },
  'check-buckets': { ...DRILL_CHECK_RULES, title: 'Check S3 replication' },
  'check-database': { ...DRILL_CHECK_RULES, title: 'Check the database' },
  'check-tables': { ...DRILL_CHECK_RULES, title: 'Check the DynamoDB replicas' },
  'clean-up': { ...CLOSING_RULES, title: 'Clean up' },
  close: { ...CLOSING_RULES, title: 'Close' },
  confirm: { ...INTERNAL_RULES, title: 'Confirm the message' },
  'delete-stale': {
    ...REBUILD_RULES,
    title: 'Delete the old database',
    noSkipReason: 'AWS makes a database follow the writer only by creating it, and the old one has its name',
  },
  'early-traffic': {
    ...DEFAULT_RULES,
    title: 'Move the traffic early',
    skipNeedsSecondPerson: false,
    isRolledBack: true,
  },
  fence: { ...DEFAULT_RULES, title: 'Fence the old region', isRolledBack: true },
  'health-checks': { ...DRILL_CHECK_RULES, title: 'Probe the standby ten times' },
  // The pause lasts long enough for FIS to end even the longest experiment.
  isolate: { ...DEFAULT_RULES, title: 'Cut the standby off from home', pauseTimeout_minutes: 30 },
  'lift-fence': {
    ...DEFAULT_RULES,
    title: 'Open the load balancer',
    noSkipReason: 'users would be sent to a region that answers them with 503',
  },
  'own-capacity': { ...DEFAULT_RULES, title: 'Own step: capacity', ownStepPoint: 'capacity', isRolledBack: true },
  'own-ready': { ...DEFAULT_RULES, title: 'Own step: ready', ownStepPoint: 'ready' },
  'own-served': { ...DEFAULT_RULES, title: 'Own step: served', ownStepPoint: 'served', pauseTimeout_minutes: 30 },
  preflight: {
    ...DEFAULT_RULES,
    title: 'Check that the plan is still valid',
    runsWithoutApproval: true,
    noSkipReason: 'nothing may run that was not approved',
  },
  prewarm: {
    ...DEFAULT_RULES,
    title: 'Pre-warm the standby',
    runsWithoutApproval: true,
    skipNeedsSecondPerson: false,
    isRolledBack: true,
  },
  'promote-caches': { ...DEFAULT_RULES, title: 'Promote the caches' },
  'promote-database': {
    ...DEFAULT_RULES,
    title: 'Promote the database',
    noSkipReason: 'traffic must never move to a region without a writer',
  },
  'read-approval': { ...INTERNAL_RULES, title: 'Read the votes' },
  'recreate-home': {
    ...REBUILD_RULES,
    title: 'Create the database again',
    noSkipReason: 'without it there is no second copy, and the writer has nowhere to move to',
  },
  report: { ...INTERNAL_RULES, title: 'Write the report' },
  'request-approval': { ...INTERNAL_RULES, title: 'Ask for approval' },
  'rescue-snapshot': { ...DEFAULT_RULES, title: 'Keep the rescue snapshot' },
  'restart-tasks': { ...DEFAULT_RULES, title: 'Restart the tasks', skipNeedsSecondPerson: false },
  'restore-infrastructure-code': {
    ...DEFAULT_RULES,
    title: 'Check the infrastructure code',
    pauseTimeout_minutes: 30,
  },
  'scale-out': { ...DEFAULT_RULES, title: 'Scale out', isRolledBack: true },
  'scale-test': { ...DRILL_CHECK_RULES, title: 'Test the scaling', isRolledBack: true },
  'set-rotation': {
    ...DEFAULT_RULES,
    title: 'Set the standby’s traffic',
    noSkipReason: 'users must never be sent to a region that fails',
  },
  'set-switches': { ...DEFAULT_RULES, title: 'Set the switches', isRolledBack: true },
  'smoke-tests': { ...DRILL_CHECK_RULES, title: 'Run the smoke tests' },
  'snapshot-stale': {
    ...REBUILD_RULES,
    title: 'Snapshot the old database',
    noSkipReason: 'the old database is deleted afterwards, and its unreplicated writes would be lost',
  },
  'stop-writes': { ...DEFAULT_RULES, title: 'Stop writes in the old region', isRolledBack: true },
  'switch-listener': { ...DEFAULT_RULES, title: 'Open the standby load balancer', isRolledBack: true },
  'switch-traffic': { ...DEFAULT_RULES, title: 'Move the traffic' },
  'switch-workers': { ...DEFAULT_RULES, title: 'Start the workers', isRolledBack: true },
  'test-record': { ...DRILL_CHECK_RULES, title: 'Point a test name to the standby', isRolledBack: true },
  unfence: { ...DEFAULT_RULES, title: 'End the fence of home', noSkipReason: 'it is all that this operation does' },
  verify: { ...DEFAULT_RULES, title: 'Verify from outside' },
} as const satisfies Readonly<Record<string, StepRules>>;
export type StepId = keyof typeof STEP_RULES;

export const getStepRules = (id: StepId): StepRules => STEP_RULES[id];

export const isStepId = (text: string): text is StepId => Object.hasOwn(STEP_RULES, text);
