import { dispatchByKind, type HandlersByKind } from '../base/by-kind.ts';
import type { ApplicationConfig, DatabaseConfig } from '../base/config/schema.ts';
import { createAuroraMoveRules } from './aurora-global/moves.ts';
import { planAuroraCopies } from './aurora-global/restored-copies.ts';
import { createAuroraRules } from './aurora-global/rules.ts';
import { createAuroraRunbook } from './aurora-global/runbook.ts';
import type { DatabasePlan, DatabasePlanOrNone } from './database-plan.ts';
import type { AppRegions, DatabaseRules, DatabaseRunbook, MoveRules } from './database-rules.ts';
import { NO_DATABASE_RULES, NO_MOVE_RULES } from './none/rules.ts';
import { createNoDatabaseRunbook } from './none/runbook.ts';
import { createReplicaMoveRules } from './rds-replica/moves.ts';
import { planReplicaCopies } from './rds-replica/restored-copies.ts';
import { createReplicaRules } from './rds-replica/rules.ts';
import { createReplicaRunbook } from './rds-replica/runbook.ts';
import type { ForcedPromotion, RestoredCopies } from './restored-copies.ts';

type AppWithDatabase = Pick<ApplicationConfig, 'database'> & AppRegions;

const DATABASE_RULES: HandlersByKind<DatabaseConfig, 'kind', DatabaseRules, [AppRegions]> = {
  'aurora-global': createAuroraRules,
  'rds-replica': createReplicaRules,
  none: () => NO_DATABASE_RULES,
};

const MOVE_RULES: Readonly<Record<DatabaseConfig['kind'], (plan: DatabasePlan) => MoveRules>> = {
  'aurora-global': createAuroraMoveRules,
  'rds-replica': createReplicaMoveRules,
  none: () => NO_MOVE_RULES,
};

/** Separate from `DATABASE_RULES`, so that the runbook scripts are not bundled into the Lambda functions. */
const DATABASE_RUNBOOKS: HandlersByKind<DatabaseConfig, 'kind', DatabaseRunbook, [ApplicationConfig]> = {
  'aurora-global': createAuroraRunbook,
  'rds-replica': createReplicaRunbook,
  none: createNoDatabaseRunbook,
};

export const getDatabaseRules = (app: AppWithDatabase): DatabaseRules =>
  dispatchByKind(DATABASE_RULES, 'kind', app.database, app);

/** Returns the rules for a plan's database move, or `NO_MOVE_RULES` if none moves, as in a drill or an unfence. */
export const getMoveRules = ({ database }: { readonly database: DatabasePlanOrNone }): MoveRules =>
  database.method === 'none' ? NO_MOVE_RULES : MOVE_RULES[database.kind ?? 'aurora-global'](database);

export const hasDatabase = (app: AppWithDatabase): boolean => getDatabaseRules(app).parts.length > 0;

/** Returns whether the plan moves the database writer, or accepts a move of the writer that has already begun. */
export const isWriterMove = <Plan extends { readonly database: DatabasePlanOrNone }>(
  plan: Plan,
): plan is Plan & { readonly database: DatabasePlan } => getMoveRules(plan).decidingStep === 'promote-database';

export const keepsOldWriterRunning = (plan: { readonly database: DatabasePlanOrNone }): boolean =>
  getMoveRules(plan).findCallObstacle !== null;

/**
 * Returns whether a planned move must first stop all clients in the old region, because AWS does not stop the old
 * writer.
 */
export const needsWritesStopped = (plan: { readonly database: DatabasePlanOrNone }): boolean =>
  plan.database.method === 'switchover' && keepsOldWriterRunning(plan);

/** Like `needsWritesStopped`, before there is a plan. The answer depends on no ARN. */
export function doesSwitchoverNeedStop({ database, standby }: AppWithDatabase): boolean {
  const places = { globalCluster: '', targetArn: '', writerArn: null, callRegion: standby };
  return (
    'maxLoss_s' in database &&
    needsWritesStopped({ database: { ...places, kind: database.kind, method: 'switchover', fallback: null } })
  );
}

export const needsStopConfirmed = (plan: { readonly database: DatabasePlanOrNone }): boolean =>
  needsWritesStopped(plan) && plan.database.isStopByPeople === true;

/** Returns whether the old database remains a writer of its own, with writes that the new one may lack. */
export function leavesOldWriter(plan: { readonly database: DatabasePlanOrNone }): boolean {
  const { isLossless, oldDatabaseAfterMove } = getMoveRules(plan);
  return oldDatabaseAfterMove === 'stale' && !isLossless;
}

export const getDatabaseRunbook = (app: ApplicationConfig): DatabaseRunbook =>
  dispatchByKind(DATABASE_RUNBOOKS, 'kind', app.database, app);

const RESTORED_COPIES: Readonly<
  Record<DatabaseConfig['kind'], (promotion: ForcedPromotion) => RestoredCopies | undefined>
> = {
  'aurora-global': planAuroraCopies,
  'rds-replica': planReplicaCopies,
  none: () => undefined,
};

export const planRestoredCopies = (app: AppWithDatabase, promotion: ForcedPromotion): RestoredCopies | undefined =>
  RESTORED_COPIES[app.database.kind](promotion);
