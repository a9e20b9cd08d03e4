import type { GenericSchema } from 'valibot';
import { DrillStepCheckData } from '../base/check-results.ts';
import type { OwnStepPoint } from '../base/config/own-steps.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import type { StepRules } from '../base/step-rules.ts';
import type { SharedResourceKind } from '../config/shared-resources.ts';
import type { DatabaseTask } from '../data/database-rules.ts';
import { getDatabaseRules } from '../data/kinds.ts';
import { orientAppForRebuild } from '../plan/direction.ts';
import type { Plan, PlanFacts } from '../plan/plan.ts';

/** The source (`from`) or target (`to`) region of a move, whichever direction it has. */
type PlanSide = 'from' | 'to';

/** What a step may do in AWS, by name. infra/grants maps each one to its IAM statements. */
export type Permission =
  | `${'read-capacity' | 'read-running' | 'set-capacity' | 'undo-capacity'}:${PlanSide}`
  | `${'read-scaling' | 'read-start-failures' | 'read-schedules' | 'read-workers' | 'suspend-scaling'}:${PlanSide}`
  | `${'read-block' | 'set-block' | 'lift-block'}:${PlanSide}`
  | `${'read-tables' | 'read-replication' | 'read-bucket-keys'}:${PlanSide}`
  | `${'read-database' | 'read-clusters' | 'stop-workers' | 'stop-writers' | 'start-workers' | 'replace-tasks' | 'keep-snapshots'}:${PlanSide}`
  | 'read-replica'
  | `shorten-${'fence' | 'stop'}-drains`
  | 'read-follower'
  | 'observe-placement'
  | 'read-global-cluster'
  | 'snapshot-home'
  | 'delete-home'
  | 'recreate-home'
  | `${'read' | 'register' | 'register-follower'}-proxies`
  | 'read-lag'
  | 'read-store-lag'
  | 'move-database'
  | 'read-instance-cluster'
  | 'add-instance'
  | 'promote-caches'
  | 'switch-listener'
  | 'read-listener'
  | 'read-switch'
  | 'read-pin'
  | 'read-records'
  | 'read-moved-records'
  | 'read-traffic-driver'
  | `${'read' | 'set' | 'undo'}-switches`
  | 'restart-behind-switches:to'
  | 'restart-for-partners:to'
  | 'read-ahead:from'
  | 'read-images'
  | 'count-jobs'
  | 'route-early'
  | 'route-home'
  | 'switch-traffic'
  | 'set-rotation'
  | 'restore-workers'
  | 'start-rules'
  | 'read-alarms'
  | 'make-test-record'
  | 'remove-test-record'
  | 'run-smoke-tests'
  | 'run-experiment'
  | `run-own-${OwnStepPoint}`
  | 'undo-own-capacity'
  | 'plan-infrastructure-code'
  | 'wake-execution'
  | 'page-people'
  | 'ask-approve'
  | 'poll-fence'
  | 'verify-votes'
  | 'check-means'
  | 'check-rights'
  | 'read-lock'
  | 'read-dismissals'
  | 'read-shape'
  | 'read-view'
  | 'read-watch'
  | 'read-readiness'
  | 'read-placement';

/** What a step does for a plan, or why it has nothing to do. The approved plan and the step itself both use it. */
export type StepDescription =
  | {
      readonly applies: true;
      /** The region that the step calls. */
      readonly region: string;
      /** AWS API calls that change something, as `service:Operation`. Empty if the step only reads. */
      readonly calls: readonly string[];
      /** An explanation, if the calls alone are not clear. */
      readonly note: string;
      /** True if the step cannot be undone once AWS accepts its first call. */
      readonly isIrreversible: boolean;
    }
  | { readonly applies: false; readonly why: string };

/**
 * Everything about a step except its calls (lambdas/steps/<id>/step.ts). Its id is the name of its folder, of its Task
 * state, of its function (`step-<id>`) and of its section in docs/reference/steps.md.
 */
export interface StepDefinition<Id extends string = string, Data = unknown> extends StepRules {
  readonly id: Id;
  /** The purpose of the step, used as the comment of its Task state. */
  readonly comment: string;
  /** The side of the move on which the step works. */
  readonly side: PlanSide;
  readonly permissions: readonly Permission[];
  /** True if messages list the step. The hidden steps handle approvals or end the operation. */
  readonly isShown: boolean;
  /**
   * How long the step may run before its operation is reported as stuck (core/reconciler/stuck.ts). Set it above the
   * normal duration.
   */
  readonly overdueAfter_minutes: number;
  /**
   * The usual duration in seconds, the shortest and the longest. Undefined if it is too short to mention, or varies too
   * much.
   */
  readonly getTypicalDuration_s: ((plan: Plan) => readonly [number, number]) | undefined;
  /** The schema of the `data` that the step records at its end. Undefined if it records none. */
  readonly dataSchema: GenericSchema<unknown, Data> | undefined;
  /** The kinds of resources that the step changes and another application may share, and the effect on that application. */
  readonly sharedResources?: { readonly kinds: readonly SharedResourceKind[]; readonly effect: string };
  /** Describes the step's work for a plan. `app` is as in muster.yaml, and is not reversed for a failback. Pure. */
  describe(plan: Plan, app: ApplicationConfig): StepDescription;
  /** Returns why the facts of a plan already rule the step out, so that the plan does not list it. Pure. */
  findObstacle?(plan: Plan, app: ApplicationConfig, facts: PlanFacts): string | undefined;
}

/** The properties of most steps. How people may decide about a step is in core/base/step-rules.ts. */
export const STEP_DEFAULTS = {
  isShown: true,
  overdueAfter_minutes: 60,
  getTypicalDuration_s: undefined,
  dataSchema: undefined,
} as const;

/** The properties of a drill's checks. A check that cannot see its subject reports it as not measured. */
export const DRILL_CHECK_DEFAULTS = {
  ...STEP_DEFAULTS,
  side: 'to',
  overdueAfter_minutes: 15,
  dataSchema: DrillStepCheckData,
} as const;

/** The defaults for steps that handle approvals or end the operation. */
export const INTERNAL_STEP_DEFAULTS = {
  side: 'to',
  isShown: false,
  overdueAfter_minutes: 60,
  getTypicalDuration_s: undefined,
  dataSchema: undefined,
  describe: (plan: Plan): StepDescription => describeReadOnlyStep(plan.to, 'writes to the ledger only'),
} as const;

export const describeReadOnlyStep = (region: string, note: string): StepDescription => ({
  applies: true,
  region,
  calls: [],
  note,
  isIrreversible: false,
});

/** Describes a step whose changes can be undone or repeated. */
export const describeReversibleStep = (region: string, calls: readonly string[], note: string): StepDescription => ({
  applies: true,
  region,
  calls,
  note,
  isIrreversible: false,
});

export const describeUnneededStep = (why: string): StepDescription => ({ applies: false, why });

/** Describes a step whose work depends on the kind of database. */
export function describeDatabaseTask(task: DatabaseTask, plan: Plan, app: ApplicationConfig): StepDescription {
  const work = getDatabaseRules(orientAppForRebuild(app, plan)).describeTask(task);
  return typeof work === 'string' ? describeUnneededStep(work) : describeReversibleStep(plan.to, work.calls, work.note);
}
