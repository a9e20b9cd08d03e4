import { toEvents } from '../../../core/events/events.ts';
import { hasDecidedPlacement } from '../../../core/operation/intent.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { isMoveFromHome } from '../../../core/plan/plan.ts';
import { computeApplicationCost, formatCostReport } from '../../../core/report/cost/cost-message.ts';
import { getMilestones, hasPassed } from '../../../core/steps/diagnosis/milestones.ts';
import { findDetectedOutage, WATCH_HISTORY_EVENT_COUNT } from '../../../core/steps/report/detected-outage.ts';
import { findOutageStart } from '../../../core/steps/report/outage.ts';
import { loadRecentOperations } from '../../ledger/recent-operations.ts';
import type { Query, QueryContext } from '../../slack/commands/query.ts';

/** The number of recent operations that are used to estimate the duration of a move. */
const MAX_SAMPLED_OPERATIONS = 10;

/** Answers `/dr cost` from the configured figures and the ledger alone, so it works during a regional outage. */
export const queryCost: Query<'cost'> = async function* ({ config, ledger }, { application }) {
  const names = application === undefined ? Object.keys(config.applications) : [application];
  const now = new Date().toISOString();
  const costs = await Promise.all(
    names.map(async (name) => {
      const figures = config.applications[name]?.cost;
      const history =
        figures === undefined
          ? { outageSince: undefined, moveDurations_s: [] }
          : await loadCostHistory(ledger, name, now);
      return computeApplicationCost(name, figures, history, now);
    }),
  );
  yield { data: { at: now, applications: costs }, text: formatCostReport(costs, config, now) };
};

async function loadCostHistory(ledger: QueryContext['ledger'], application: string, now: string) {
  const [records, { operations }] = await Promise.all([
    ledger.readNewest(ledger.watch(application), WATCH_HISTORY_EVENT_COUNT),
    loadRecentOperations(ledger, application, MAX_SAMPLED_OPERATIONS),
  ]);
  const detectedOutage = findDetectedOutage(toEvents(records), now);
  return {
    outageSince: findCurrentOutageStart(operations, detectedOutage?.since),
    moveDurations_s: operations.flatMap(listMoveDurations_s),
  };
}

/**
 * Returns when the current outage began, according to the watch or the running operation. Returns undefined if users
 * are served.
 */
function findCurrentOutageStart(
  [newest, ...older]: readonly Operation[],
  watchOutageStart: string | undefined,
): string | undefined {
  if (newest === undefined) return watchOutageStart;
  const isServedAgain = newest.ended === undefined && hasPassed(getMilestones(newest).writeVerified_ms);
  if (isServedAgain) return undefined;
  // An outage that the watch saw before the application was moved ended with the move.
  const lastMoveAt = [newest, ...older].find(hasDecidedPlacement)?.ended?.at ?? '';
  const startByWatch = watchOutageStart !== undefined && watchOutageStart > lastMoveAt ? watchOutageStart : undefined;
  const startByOperation =
    newest.ended === undefined && newest.plan.forced ? findOutageStart(newest)?.since : undefined;
  return [startByWatch, startByOperation].filter((at) => at !== undefined).toSorted()[0];
}

/** Returns the time from the request until users were served. */
function listMoveDurations_s({ ended, plan }: Operation): readonly number[] {
  const { outage } = ended?.report ?? {};
  return isMoveFromHome(plan) && outage != null ? [outage.approval_s + outage.muster_s] : [];
}
