import type { MoveMethod } from '../../aws/acts.ts';
import { getMoveRules, isWriterMove } from '../../data/kinds.ts';
import type { Operation } from '../../operation/operation.ts';
import { getStepData } from '../../runner/step-data.ts';
import { promoteDatabase } from './definition.ts';
import { isForcedMove } from './forced.ts';

/**
 * Returns the plan with the method that really moved the writer. A stuck move may end after its fallback was approved,
 * and people may make another call by hand. Until the writer has moved, this is the approved plan.
 */
export function getExecutedPlan<Move extends Operation>(operation: Move): Move['plan'] {
  const { plan } = operation;
  const promotion = getStepData(operation, promoteDatabase);
  if (promotion === undefined || !isWriterMove(plan) || plan.database.method === 'adopt') return plan;
  const withMethod = (method: MoveMethod): Move['plan'] => ({ ...plan, database: { ...plan.database, method } });
  if (promotion.by !== null) return withMethod(promotion.by);
  if (promotion.standalone) return getMoveRules(plan).oldDatabaseAfterMove === 'stale' ? plan : withMethod('detach');
  return isForcedMove(operation) ? withMethod('failover') : plan;
}
