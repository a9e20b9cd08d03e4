import type { Operation } from '../operation.ts';
import { listAllActs } from '../undo.ts';
import { secondsSince } from '../waiting.ts';

/** The time for requests that began before a stop. Neither Lambda nor a closed listener shows them. */
export const LAST_REQUEST_S = 10;

/** Returns whether requests that began before Muster's last stop in the old region may still run. Pure. */
export function mayRequestsStillRun(operation: Operation, now_ms: number): boolean {
  const isRecent = (at: string | undefined): boolean => at !== undefined && secondsSince(at, now_ms) < LAST_REQUEST_S;
  const stops = listAllActs(operation).filter(({ change }) => change?.region === operation.plan.from);
  if (stops.some(({ at, change }) => change?.resource.kind !== 'eventbridge-rule' && isRecent(at))) return true;

  // The ledger has only the first try of a stop. One that failed may take effect at any time until a check shows it.
  const rules = stops.flatMap(({ change }) =>
    change?.resource.kind === 'eventbridge-rule' ? change.resource.name : [],
  );
  const hasFailed = ({ hasFailedStop, unstopped }: Partial<NonNullable<Operation['home']['fence']>> = {}): boolean =>
    hasFailedStop === true && (unstopped?.some((name) => !rules.includes(name)) ?? true);
  const { fence, previousFence } = operation.home;
  return hasFailed(fence) || (hasFailed(previousFence) && isRecent(fence?.at));
}
