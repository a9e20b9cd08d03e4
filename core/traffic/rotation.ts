import { listRecordNames } from '../aws/alias.ts';
import { lacksFallback } from '../aws/geolocation.ts';
import type { RecordSetSummary } from '../aws/record-sets.ts';
import { isTargetInSourceRegion } from '../aws/record-sets.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { getStandbyCheckId } from '../base/config/serves.ts';
import { groupBy } from '../base/group-by.ts';
import { normalizeHostName } from '../base/host-names.ts';
import type { Side } from '../base/side.ts';

/** Returns why forcing the standby's health check to unhealthy would not send all users home, one sentence each. Pure. */
export function listTakeOutProblems(app: ApplicationConfig, sets: readonly RecordSetSummary[]): readonly string[] {
  const checkId = getStandbyCheckId(app);
  return listRoutedGroups(app, sets).flatMap(({ label, home, standby, all }) => [
    ...(home.length === 0 ? [`${label} has no record set that points to ${app.home}`] : []),
    ...(standby.length === 0 ? [`${label} has no record set that points to ${app.standby}`] : []),
    ...standby
      .filter(({ healthCheckId }) => healthCheckId !== checkId)
      .map(
        (set) =>
          `${formatSet(set)} lacks the health check ${checkId} (traffic.standbyCheckId), so a take-out would not move its users`,
      ),
    ...standby
      .filter((set) => lacksFallback(set, home))
      .map(
        (set) =>
          `${formatSet(set)} ${set.area?.length === 0 ? 'is the default location' : 'lies in no larger location of home'}, so Route 53 has no other set for its users`,
      ),
    ...all
      .filter((set) => !standby.includes(set) && set.healthCheckId === checkId)
      .map((set) => `${formatSet(set)} has the standby’s health check ${checkId}, so a take-out would hit it too`),
  ]);
}

/** Returns a problem for each of home's record sets that Route 53 would keep serving while home is down. Pure. */
export const listUncheckedHomeSetProblems = (
  app: ApplicationConfig,
  sets: readonly RecordSetSummary[],
): readonly string[] =>
  listRoutedGroups(app, sets)
    .flatMap(({ home }) => home)
    .filter(({ healthCheckId, evaluatesHealth }) => healthCheckId === undefined && evaluatesHealth !== true)
    .map(
      (set) =>
        `${formatSet(set)} has neither a health check nor EvaluateTargetHealth, so its users stay when ${app.home} fails`,
    );

const formatSet = ({ name, type, setIdentifier }: RecordSetSummary): string =>
  `the record set ${name} (${type}${setIdentifier === undefined ? '' : `, '${setIdentifier}'`})`;

interface RoutedGroup extends Readonly<Record<Side | 'all', readonly RecordSetSummary[]>> {
  readonly label: string;
}

/**
 * Groups record sets by name and type, the unit within which Route 53 routes. Sets that point to another name of the
 * application are skipped, because they follow that name.
 */
function listRoutedGroups({ traffic }: ApplicationConfig, sets: readonly RecordSetSummary[]): readonly RoutedGroup[] {
  const ownNames = listRecordNames(traffic).map(normalizeHostName);
  const directSets = sets.filter(({ target }) => !ownNames.includes(target));
  return [...groupBy(directSets, ({ name, type }) => `${name} (${type})`)].map(([label, all]) => {
    const leadingTo = (side: Side) =>
      all.filter(({ target }) => isTargetInSourceRegion(target, { home: traffic[side] }));
    return { label, all, home: leadingTo('home'), standby: leadingTo('standby') };
  });
}

/** Returns the command that takes the standby out of rotation, or puts it back, without Muster. */
export const formatRotationCommand = (healthCheckId: string, isOut: boolean): string =>
  `aws route53 update-health-check --region us-east-1 --health-check-id ${healthCheckId} ${isOut ? '--disabled --inverted' : '--no-disabled --no-inverted'}`;

/**
 * Returns the sentence that status, reminders and dialogs show while the standby is taken out. After a promote
 * (`isAway`), the standby serves users despite the take-out.
 */
export const formatStandbyOut = (application: string, standby: string, isAway = false): string =>
  isAway
    ? `The take-out of ${standby} matters only after the failback`
    : `${standby} is OUT: \`/dr put-back ${application}\``;
