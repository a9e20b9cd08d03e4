import type { ApplicationConfig } from '../base/config/schema.ts';
import { formatDatabaseRepair } from '../data/failed-database.ts';
import { getDatabaseRules } from '../data/kinds.ts';
import { isDatabaseStopped } from '../data/stopped-database.ts';
import type { VerdictRecords } from '../evidence/verdict/verdict.ts';
import type { Location } from '../operation/location.ts';
import type { Operation } from '../operation/operation.ts';
import { findRegionDatabaseFailure } from '../plan/assessment/assess-move.ts';
import { findObstacle } from '../plan/assessment/obstacles.ts';
import { mayUsersFail } from '../plan/assessment/watch-findings.ts';
import { doChecksPass, getChecks } from '../plan/health/checks.ts';
import type { Placement } from '../plan/placement/placement.ts';
import { toPlacement } from '../plan/placement/to-placement.ts';
import type { Topology } from '../plan/placement/topology.ts';
import { toPlacementFacts } from '../watch/move-facts.ts';
import { findRecordObstacles, type RecordObstacles } from '../watch/record-obstacles.ts';
import { capitalize } from '../wording/text.ts';
import type { ApplicationStatus } from './data.ts';

export function buildRecordObstacles(
  app: ApplicationConfig,
  topology: Topology,
  { readiness }: VerdictRecords,
  doUsersFail: boolean,
): RecordObstacles {
  const { deadAddress, unmovableRecords } = findRecordObstacles(app, readiness.findings, toPlacement(topology, app));
  const preventsFailback = findObstacle('failback', (obstacle) => obstacle === 'dead-address', doUsersFail);
  return {
    ...(deadAddress && preventsFailback && topology.intendedRegion === app.standby && { deadAddress }),
    // If the status has asked for the records, its plan of the promote knows better.
    ...(unmovableRecords && topology.recordSets === undefined && { unmovableRecords }),
  };
}

/** Returns why no failback is possible while home's database, which follows the writer, cannot serve. */
export function findHomeDatabaseDown(
  placement: Placement,
  app: ApplicationConfig,
): ApplicationStatus['homeDatabaseDown'] {
  const isWriterAway = placement.writer?.known && placement.writer.value.region === app.standby;
  const why = isWriterAway && findRegionDatabaseFailure(placement, app.home);
  const cluster = placement.regions[app.home]?.cluster;
  const database = getDatabaseRules(app).parts.find(({ side }) => side === 'home');
  const next =
    cluster?.known && isDatabaseStopped(cluster.value.status)
      ? `First ${formatDatabaseRepair(app.home, cluster.value.status, database).replace(/aws .*/, '`$&`')}.`
      : 'Repair it in RDS before you move home.';
  return why ? { why: `${capitalize(why)}.`, next } : undefined;
}

export function findOutageObstacles(
  app: ApplicationConfig,
  topology: Topology,
  move: Operation | undefined,
  seen: Pick<ApplicationStatus, 'users'> & { readonly hasTwoWriters: boolean; readonly location: Location },
): Pick<ApplicationStatus, 'outageObstacles'> {
  if (seen.hasTwoWriters || !mayUsersFail(seen.users)) return {};
  const promote = seen.location === 'standby' ? move : undefined;
  // A promote that has not succeeded may still be completed.
  if (promote !== undefined && promote.ended?.outcome !== 'succeeded') return {};
  const { obstacles, place } = toPlacementFacts(
    toPlacement(topology, app),
    app,
    promote,
    topology.earlier?.passedWhilePassive,
  );
  const ofFailback = place === 'standby' ? (['routed-nowhere', 'home-no-better'] as const) : [];
  const outageObstacles = (['writes-need-check', ...ofFailback] as const).filter((one) => obstacles[one] === true);
  return outageObstacles.length > 0 ? { outageObstacles } : {};
}

/** Returns whether a finished promote looks incomplete only because the standby fails. Users may have fallen back to home. */
export function failsInStandby(
  app: ApplicationConfig,
  topology: Topology,
  move: Operation | undefined,
  location: Location,
): boolean {
  const { endpointProbes, home } = topology;
  if (move?.ended?.outcome !== 'succeeded' || location !== 'standby' || home.verdict !== 'healthy') return false;
  const answer = endpointProbes?.standby.frontDoor;
  const isFailing = answer?.known === true && !doChecksPass(getChecks(answer.value));
  return isFailing && toPlacementFacts(toPlacement(topology, app), app, move).place === 'standby';
}
