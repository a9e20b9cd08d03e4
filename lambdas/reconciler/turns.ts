import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { findFenceHolder } from '../../core/operation/intent.ts';
import { createLimiter } from '../base/limiter.ts';
import type { ApplicationHistory } from '../ledger/recent-operations.ts';

const BEGIN_UNTIL_MS = 40_000;

const countFunctions = ({ services }: ApplicationConfig): number =>
  services.reduce((sum, { home }) => sum + ('functions' in home ? home.functions.length : 0), 0);
const turns = createLimiter(2);
const lastTurnAt_ms = new Map<string, number>();

export const compareByLastTurn = (a: ApplicationHistory, b: ApplicationHistory): number =>
  (lastTurnAt_ms.get(a.name) ?? 0) - (lastTurnAt_ms.get(b.name) ?? 0);

/**
 * Lets the applications whose functions must stay stopped take turns. All at once, they would share Lambda's quota so evenly
 * that none finished within the run. Returns undefined if the turn is left to the next run.
 */
export async function inTurn<T>(
  { app, name, operations }: ApplicationHistory,
  runStart_ms: number,
  work: () => Promise<T>,
): Promise<T | undefined> {
  if (countFunctions(app) === 0 || findFenceHolder(operations)?.ended === undefined) return work();
  return turns.run(async () => {
    if (Date.now() > runStart_ms + BEGIN_UNTIL_MS) return undefined;
    lastTurnAt_ms.set(name, Date.now());
    return work();
  });
}
