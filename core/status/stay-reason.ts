import type { ApplicationConfig } from '../base/config/schema.ts';
import { isPlacementCurrent, type RecordedPlacement } from '../evidence/placement-history.ts';
import { listPlanDoubts } from '../evidence/verdict/plan-doubts.ts';
import { assessMove } from '../plan/assessment/assess-move.ts';
import { CUT_SHORT_CODE, doChecksPass } from '../plan/health/checks.ts';
import { WRITER_FAILS_CODE } from '../plan/health/count-checks.ts';
import { isRegionLost } from '../plan/placement/placement.ts';
import { toPlacement } from '../plan/placement/to-placement.ts';
import type { ApplicationStatusInput } from './application.ts';

const formatFailingStandby = ({ standby }: ApplicationConfig): string => `the application fails in ${standby} too`;

/**
 * Returns why the application's own status may advise staying at home, or undefined if nothing suggests that. A list
 * sends one request to each region, which is too few for a plan to object. So one failure is enough here. Pure.
 */
export function findListStayReason(
  app: ApplicationConfig,
  { now, topology, verdictRecords }: ApplicationStatusInput,
): string | undefined {
  const placement = toPlacement(topology, app);
  if (isRegionLost(placement, app.home)) return undefined;
  const records = verdictRecords?.known ? verdictRecords.value : undefined;
  const watched = records?.watched && isPlacementCurrent(records.watched, now) ? records.watched : undefined;
  const earlier = { passedWhilePassive: watched?.passedWhilePassive ?? [] };

  const { target } = assessMove(app, { from: app.home, to: app.standby, needs: [] }, { placement, earlier });
  // A report alone is only a warning. But a plan objects if earlier checks show that the writer is not the cause.
  const doesTargetFail = target.known
    ? !doChecksPass(target.value)
    : target.code === WRITER_FAILS_CODE && records?.findings.isStandbyFailing;
  if (doesTargetFail) return formatFailingStandby(app);
  if (!target.known && target.code === CUT_SHORT_CODE) return `checks in ${app.standby} have no answer yet`;
  return listPlanDoubts(app, placement, undefined)[0]?.what ?? (watched && findWatchedObjection(app, watched));
}

/** Returns why the watch's record suggests staying at home, or undefined if it does not. Pure. */
export const findRecordedStayReason = (app: ApplicationConfig, watched: RecordedPlacement): string | undefined =>
  findWatchedObjection(app, watched) ??
  (isRegionLost(watched.placement, app.home) ? undefined : listPlanDoubts(app, watched.placement, undefined)[0]?.what);

function findWatchedObjection(
  app: ApplicationConfig,
  { passedWhilePassive = [], placement }: RecordedPlacement,
): string | undefined {
  if (!(app.home in placement.regions) || isRegionLost(placement, app.home)) return undefined;
  const evidence = { placement, earlier: { passedWhilePassive } };
  const [objection] = assessMove(app, { from: app.home, to: app.standby, needs: [] }, evidence).objections;
  return objection?.code === 'target-fails' ? formatFailingStandby(app) : objection?.says;
}
