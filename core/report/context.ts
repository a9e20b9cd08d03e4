import type { LedgerEvent } from '../events/events.ts';
import type { Operation } from '../operation/operation.ts';
import { getApprovedApp } from '../plan/terms.ts';
import type { ReportContext } from './content.ts';
import { toPastRunMetrics } from './criteria.ts';
import { foldFindings } from './findings/fold.ts';

/** `recentOperations` are those of the same application, oldest first. */
export const buildReportContext = (
  { id, request }: Operation,
  recentOperations: readonly Operation[],
  drillEvents: readonly LedgerEvent[],
): ReportContext => ({
  findings: foldFindings(drillEvents).filter((finding) => finding.operation === id),
  // Later operations are left out, so that the report is the same at any time.
  pastRuns: recentOperations
    .filter((past) => past.request.draftedAt <= request.draftedAt)
    .flatMap((past) => toPastRunMetrics(past, getApprovedApp(past)) ?? []),
});
