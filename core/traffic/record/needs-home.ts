import { listRecordNames } from '../../aws/alias.ts';
import { filterRecordSetsByName } from '../../aws/record-sets.ts';
import { splitAppByEntrance } from '../../base/config/entrances.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { mayMove } from '../../base/mode.ts';
import { type CheckContext, type CheckOutcome, PASS, type ReadinessCheck, skip } from '../../checks/check.ts';
import { checkEachEntrance } from '../../checks/run.ts';
import { getTrafficRules, needsTrafficApiIn } from '../kinds.ts';
import { readTrafficRecords } from '../read-records.ts';
import { DEFERRED_FIX_PREFIX, formatStopFix, STOP_BY_HAND_FIX } from './stop-advice.ts';

const ID = 'needs-home';
const MAX_LISTED_NAMES = 3;
const RETURN_RISK =
  '. Until then its health check sends users back to the old database, and what they write there is lost';

export const NEEDS_HOME_CHECK = {
  id: ID,
  title: 'Whether users can move while home is lost',
  why: 'If Route 53’s API is lost with home, users wait for it: for about 60 minutes with accelerated recovery, or else until it returns.',
  place: { side: 'home' },
} as const;

export const needsHomeCheck: ReadinessCheck = {
  ...NEEDS_HOME_CHECK,
  run: async (context) => {
    const { database, home, traffic } = context.app;
    // Muster does not know what a team's own switch needs, and lists that as a gap.
    if (traffic.strategy === 'function') return [];
    if (traffic.strategy !== 'record' || !needsTrafficApiIn(home, traffic)) return [PASS];
    const stuckNames = new Set<string>();
    const homeNames = new Set<string>();
    const failedReads = await checkEachEntrance(context, async ({ app, read, entranceKey }) => {
      const rules = getTrafficRules(app.traffic);
      const allSets = await readTrafficRecords(read, app, entranceKey);
      for (const name of listRecordNames(app.traffic)) {
        const sets = filterRecordSetsByName(name, allSets);
        if (!rules.isRoutedHome?.(sets)) continue;
        homeNames.add(name);
        if (!rules.canFailOverWhenHomeStops(sets)) stuckNames.add(name);
      }
      return [];
    });
    if (stuckNames.size > 0) return [...failedReads, reportStuckNames(context, stuckNames)];
    // A health check also leads users back, and home's database then takes writes that the new one never gets.
    if (homeNames.size > 0 && database.kind === 'rds-replica')
      return [...failedReads, reportStuckNames(context, homeNames, RETURN_RISK)];
    // An earlier finding stays while a zone is unread, and after a promote, because the failback restores the same sets.
    return [...failedReads, homeNames.size > 0 && failedReads.length === 0 ? PASS : skip(ID)];
  },
};

/** Returns one finding for all entrances, because they share the strategy. */
function reportStuckNames(
  { app, appName, isAudit, isDiscovered }: CheckContext,
  stuckNames: ReadonlySet<string>,
  risk = '',
): CheckOutcome {
  const stuck = splitAppByEntrance(app).flatMap(({ traffic }) =>
    listRecordNames(traffic).flatMap((name) => (stuckNames.has(name) ? { name, entrance: traffic.record } : [])),
  );
  const names = stuck.slice(0, MAX_LISTED_NAMES).map(({ name }) => name);
  const rest = stuck.length > names.length ? ` and ${stuck.length - names.length} more` : '';
  const stopFix = isDiscovered ? STOP_BY_HAND_FIX : formatStopFix(appName, app);
  const repair = servesBoth(app)
    ? 'give home’s record sets a health check, under Hosted zones in the Route 53 console'
    : stopFix;
  const fix = isDiscovered
    ? repair
    : `${repair}. To accept the ${risk === '' ? 'wait' : 'risk'}, name ${ID} in readiness.leaveOut`;
  // A lower mode changes no live record, and a month of NOT READY would hide other faults.
  const isDue = mayMove(app) || isAudit === true;
  const partName = stuck[0]?.entrance ?? app.traffic.record;
  return {
    verdict: isDue ? 'fail' : 'warn',
    id: ID,
    what: `users move by a change of ${names.join(', ')}${rest}, and Route 53 takes changes only in ${app.home}${risk}`,
    fix: (mayMove(app) && !isDiscovered) || servesBoth(app) ? fix : `${DEFERRED_FIX_PREFIX}${fix}`,
    ...(partName !== app.traffic.record && { place: { partName } }),
  };
}
