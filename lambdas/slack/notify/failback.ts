import { isMove, leavesHome } from '../../../core/plan/plan.ts';
import { type Ledger, tryLoadOperations } from '../../engine/ledger.ts';
import { readNewestOperationId } from '../../engine/recent-operations.ts';

/** Returns whether the application's newest operation moves it home, or has done so. One that cannot be read does not. */
export async function isFailbackOpenOrDone(ledger: Ledger, application: string): Promise<boolean> {
  const id = await readNewestOperationId(ledger, application);
  const [newest] = id === undefined ? [] : await tryLoadOperations(ledger, [id]);
  if (newest === undefined || newest instanceof Error) return false;
  const { ended, plan } = newest;
  return isMove(plan) && !leavesHome(plan) && (ended === undefined || ended.outcome === 'succeeded');
}
