import type { Config } from '../../core/base/config/schema.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { isPassedDrill } from '../../core/reminders/open-issues.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { loadOperationsBackTo } from '../ledger/recent-operations.ts';

/** Returns the newest operations, and among them the last drill that passed, however old it is. Newest first. */
export async function loadBackToPassedDrill(
  { config, ledger }: { readonly config: Pick<Config, 'people'>; readonly ledger: Ledger },
  application: string,
): Promise<readonly Operation[]> {
  const isPassed = (operation: Operation): boolean => isPassedDrill(operation, config);
  return (await loadOperationsBackTo(ledger, application, isPassed, { scope: 'drills' })).operations;
}
