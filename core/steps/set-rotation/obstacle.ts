import type { DatabaseObserved } from '../../aws/topology.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import type { Observed } from '../../base/observed.ts';
import type { Side } from '../../base/side.ts';
import { doChecksPass, doChecksPassMore, doHalfOfChecksPass, getChecks } from '../../plan/health/checks.ts';
import { isClosed } from '../../plan/health/closed.ts';
import type { HealthAnswer } from '../../plan/placement/placement.ts';
import { toClusterPlacement, toWriterPlacement } from '../../plan/placement/to-placement.ts';

/** The health of both regions and the database's state, observed right before the standby leaves or rejoins the rotation. */
export interface RotationEvidence extends Readonly<Record<Side, Observed<HealthAnswer>>> {
  /** The database as RDS in the standby describes it. Undefined if the application has none. */
  readonly database: Observed<DatabaseObserved> | undefined;
}

function findHealthObstacle(app: ApplicationConfig, isOut: boolean, evidence: RotationEvidence): string | undefined {
  const side = isOut ? 'home' : 'standby';
  const answer = evidence[side];
  if (!answer.known)
    return isClosed(answer) ? undefined : `the application in ${app[side]} cannot be checked (${answer.why})`;
  const checks = getChecks(answer.value);
  // Allow a take-out to a partly failing home if the standby fails far more often.
  const isBetter =
    isOut &&
    evidence.standby.known &&
    doHalfOfChecksPass(checks) &&
    doChecksPassMore(checks, getChecks(evidence.standby.value));
  return doChecksPass(checks) || isBetter
    ? undefined
    : `the application fails in ${app[side]} (${answer.value.detail})`;
}

/** Returns why users must not be sent to home (take-out) or the standby (put-back), or undefined. Pure. */
export function findRotationObstacle(
  app: ApplicationConfig,
  isOut: boolean,
  evidence: RotationEvidence,
): string | undefined {
  const healthObstacle = findHealthObstacle(app, isOut, evidence);
  if (healthObstacle !== undefined) return healthObstacle;
  const { database } = evidence;
  if (database === undefined) return undefined;
  if (!isOut) return findFollowerProblem(app, database);
  // An unreadable database does not block a take-out, because RDS may be part of the standby's failure.
  return database.known && toWriterPlacement(database.value, app).region !== app.home
    ? `the database’s writer is not in ${app.home}`
    : undefined;
}

function findFollowerProblem(app: ApplicationConfig, database: Observed<DatabaseObserved>): string | undefined {
  const subject = `the database in ${app.standby}`;
  if (!database.known) return `${subject} cannot be seen (${database.why})`;
  const { members, standbyCluster } = database.value;
  if (!standbyCluster.known) return `${subject} cannot be seen (${standbyCluster.why})`;
  const writer = toWriterPlacement(database.value, app);
  const member = members.find(({ region }) => region === app.standby);
  if (writer.region !== app.home || writer.hasNoFollower || member?.synchronization === 'pending-resync')
    return `${subject} does not follow the writer in ${app.home}`;
  const { isDown, status } = toClusterPlacement(standbyCluster.value);
  if (isDown) return `${subject} does not work (${status})`;
  return writer.takesRemoteWrites ? undefined : `${subject} does not forward writes to ${app.home}`;
}

/**
 * Returns where most checks fail after the change, or undefined if that is nowhere. `sides` are the regions that should
 * serve. The public name stands in for one that Muster cannot check. Pure.
 */
export function findFailureAfterRotation(
  app: ApplicationConfig,
  sides: readonly Side[],
  health: Readonly<Record<Side | 'users', Observed<HealthAnswer>>>,
): string | undefined {
  return sides.flatMap((side) => {
    const [answer, place] = health[side].known ? [health[side], `in ${app[side]}`] : [health.users, 'for users'];
    return answer.known && !doHalfOfChecksPass(getChecks(answer.value))
      ? `the application fails ${place} (${answer.value.detail})`
      : [];
  })[0];
}
