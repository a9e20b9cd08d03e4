import type { Adjustments } from '../../core/aws/changes.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { withKeepRules } from '../../core/operation/kept-capacity.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { planRollback } from '../../core/operation/undo.ts';
import type { Guard } from './guard.ts';
import { applySettings } from './rollback.ts';

/**
 * Removes the resources that a drill created, and checks that they are gone. If `blockingOperationId` names another
 * operation that uses the standby, the drill's capacity is left unchanged.
 */
export async function rollBackDrill(
  drill: Operation,
  app: ApplicationConfig,
  blockingOperationId: string | undefined,
  guard: Guard,
  now_ms: number,
): Promise<Adjustments | undefined> {
  const statesToRestore = withKeepRules(planRollback(drill, app), drill, drill.ended?.outcome);
  if (statesToRestore.length === 0) return undefined;
  const canRollBack = (kind: string): boolean => kind === 'record' || blockingOperationId === undefined;
  const adjustments = await applySettings(
    statesToRestore.filter(({ kind }) => canRollBack(kind)),
    app,
    guard,
    now_ms,
  );
  if (blockingOperationId === undefined) return adjustments;
  const deferred = statesToRestore
    .filter(({ kind }) => !canRollBack(kind))
    .map(({ change: { resource, region, before } }) => ({
      resource,
      region,
      value: before,
      why: { code: 'in-use', operation: blockingOperationId } as const,
    }));
  return { done: adjustments.done, left: [...adjustments.left, ...deferred] };
}
