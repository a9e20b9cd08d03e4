import type { Operation } from '../operation.ts';
import { listAllActs } from '../undo.ts';
import { secondsSince } from '../waiting.ts';

/** The time for requests that began before a stop. Neither Lambda nor a closed listener shows them. */
export const LAST_REQUEST_S = 10;

/** Returns whether requests that began before Muster's last stop in the old region may still run. Pure. */
export const mayRequestsStillRun = (operation: Operation, now_ms: number): boolean =>
  listAllActs(operation).some(
    ({ at, change }) =>
      change?.region === operation.plan.from &&
      change.resource.kind !== 'eventbridge-rule' &&
      secondsSince(at, now_ms) < LAST_REQUEST_S,
  );
