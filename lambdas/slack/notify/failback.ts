import { isMove, isMoveFromHome } from '../../../core/plan/plan.ts';
import { type Ledger, tryLoadOperations } from '../../ledger/ledger.ts';
import { readNewestOperationId } from '../../ledger/recent-operations.ts';

/** Returns whether the application's newest operation is an open or successful failback. False if it is unreadable. */
export async function isFailbackOpenOrDone(ledger: Ledger, application: string): Promise<boolean> {
  const id = await readNewestOperationId(ledger, application);
  const [newestOperation] = id === undefined ? [] : await tryLoadOperations(ledger, [id]);
  if (newestOperation === undefined || newestOperation instanceof Error) return false;
  const { ended, plan } = newestOperation;
  return isMove(plan) && !isMoveFromHome(plan) && (ended === undefined || ended.outcome === 'succeeded');
}
