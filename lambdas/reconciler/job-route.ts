import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { doJobsFollow } from '../../core/plan/job-notices.ts';
import { findJobRoute, type JobRoute } from '../../core/reconciler/job-route.ts';
import { tryCall } from '../base/errors.ts';
import { readPlacements } from '../evidence/placement-history.ts';
import type { Ledger } from '../ledger/ledger.ts';

/** Returns where jobs must go now. The watch's record is read only if no move decides that. */
export async function readJobRoute(
  ledger: Ledger,
  { name, app, operations }: { name: string; app: ApplicationConfig; operations: readonly Operation[] },
  now_ms: number,
): Promise<JobRoute | undefined> {
  const route = findJobRoute(operations, app, now_ms);
  if (route !== undefined || !doJobsFollow(app, 'standby')) return route;

  const records = await tryCall(readPlacements(ledger, name, 1));
  return findJobRoute(operations, app, now_ms, records.ok ? records.value[0]?.standbyUsedAt : undefined);
}
