import { listFindingSubjects } from '../../../core/checks/finding-ids.ts';
import { hasDatabase } from '../../../core/data/kinds.ts';
import type { PlanFacts } from '../../../core/plan/plan.ts';
import { findUncopiedLoss } from '../../../core/plan/uncopied-database.ts';
import { tryCall } from '../../base/errors.ts';
import { getLatestReadiness, readReadinessHistory } from '../../evidence/readiness-history.ts';
import type { StepContext } from '../../runner/step.ts';

/** Returns the plan's evidence, with what readiness now says of home's database. A failed read changes nothing. */
export async function refreshEvidence({ app, ledger, operation }: StepContext): Promise<PlanFacts['earlier']> {
  const { earlier } = operation.facts;
  if (!hasDatabase(app)) return earlier;
  const history = await tryCall(readReadinessHistory(ledger, operation.application, 1));
  if (!history.ok) return earlier;

  const [uncopiedDatabase] = listFindingSubjects(getLatestReadiness(history.value).findings, 'home-database');
  return uncopiedDatabase === earlier?.uncopiedDatabase ? earlier : { ...earlier, uncopiedDatabase };
}

/** Returns why the approved loss no longer holds, if readiness has found a restored database since the plan. */
export async function findUnapprovedRestore(context: StepContext): Promise<string | undefined> {
  const { operation } = context;
  if (findUncopiedLoss(operation) !== undefined) return undefined;
  return findUncopiedLoss({ plan: operation.plan, facts: { earlier: await refreshEvidence(context) } });
}
