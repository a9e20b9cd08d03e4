import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { servesBoth } from '../../core/base/config/serves.ts';
import { type DeployDecision, decideDeploy } from '../../core/deploy-check/deploys.ts';
import { findDroppedOperation } from '../../core/deploy-check/dropped.ts';
import { type AbandonedOperation, listAbandonedOperations } from '../../core/deploy-check/lowered.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { hasSetRotation } from '../../core/operation/rotation.ts';
import { listRunningOperations } from '../aws/executions.ts';
import { toCallFailure } from '../base/errors.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import { loadOperation } from '../ledger/ledger.ts';
import { loadOperationsBackTo, loadRecentOperations } from '../ledger/recent-operations.ts';
import { listDeployedNames } from './deployed-names.ts';

interface DeployPreview {
  readonly decision: DeployDecision;
  readonly running: readonly Operation[];
  readonly histories: readonly History[];
  readonly abandoned: readonly AbandonedOperation[];
}

/** Decides whether the operations allow a deployment. It only reads, so `doctor --before-deploy` asks it too. */
export async function previewDeploy(deps: Dependencies, override: string): Promise<DeployPreview> {
  const executingIds = await listRunningOperations(deps.environment);
  const [running, histories] = await Promise.all([
    loadRunningOperations(deps, executingIds).catch(ignoreMissingLedger),
    loadHistories(deps).catch(ignoreMissingLedger),
  ]);

  const dropped = histories.flatMap(({ operations, newApp }) => findDroppedOperation(operations, newApp) ?? []);
  const abandoned = histories.flatMap(({ operations, newApp }) =>
    newApp === undefined ? [] : listAbandonedOperations(operations, newApp, Date.now()),
  );
  return { decision: decideDeploy(running, dropped, abandoned, override), running, histories, abandoned };
}

/**
 * Returns the operations that still run: those that hold an application's lock, and those with a running execution. The
 * second kind may belong to an application that the new muster.yaml no longer has.
 */
async function loadRunningOperations(
  { config, ledger }: Dependencies,
  executingIds: readonly string[],
): Promise<readonly Operation[]> {
  const newestOperations = await Promise.all(
    Object.keys(config.applications).map(async (name) => (await loadRecentOperations(ledger, name, 1)).operations[0]),
  );
  const executingOperations = await Promise.all(executingIds.map((id) => loadOperation(ledger, id)));
  const operationsById = new Map(
    [...newestOperations, ...executingOperations].flatMap((operation) =>
      operation === undefined ? [] : [[operation.id, operation]],
    ),
  );
  return [...operationsById.values()].filter(({ ended }) => ended === undefined);
}

export interface History {
  readonly operations: readonly Operation[];
  /** Undefined if the new muster.yaml lacks the application. */
  readonly newApp: ApplicationConfig | undefined;
}

/**
 * Loads the operations of both the deployed and the newly configured applications. `config` is already the new
 * muster.yaml, because CloudFormation updates the guard function before it runs the check.
 */
export async function loadHistories(deps: Dependencies): Promise<readonly History[]> {
  const { config, ledger } = deps;
  const names = new Set([...(await listDeployedNames(deps)), ...Object.keys(config.applications)]);
  return Promise.all(
    [...names].map(async (name) => {
      const newApp = config.applications[name];
      const { operations } = await loadOperationsBackTo(ledger, name);
      if (!servesBoth(newApp) || operations.some(hasSetRotation)) return { operations, newApp };
      // Read back to the last `take-out` or `put-back`, because a standby stays out of rotation across later moves.
      return { operations: (await loadOperationsBackTo(ledger, name, hasSetRotation)).operations, newApp };
    }),
  );
}

/** The first deployment has no ledger yet. */
export function ignoreMissingLedger(error: unknown): readonly never[] {
  const failure = toCallFailure(error);
  if (failure.kind === 'refused' && failure.code === 'ResourceNotFoundException') return [];
  throw error;
}
