import type { ApplicationConfig } from '../base/config/schema.ts';
import { mayDeleteDatabase, mayMove } from '../base/mode.ts';
import { isNotFound } from '../base/observed.ts';
import { formatRefusal, type Refusal } from '../base/refusals.ts';
import type { PromoteFacts } from '../data/database-plan.ts';
import { findDispute } from '../data/dispute.ts';
import { getDatabaseRules } from '../data/kinds.ts';
import { findNewestData, getDatabasesBySide } from '../data/newest-data.ts';
import { checkWriterRuns } from '../data/writer-status.ts';
import { evaluateHomeSamples } from '../plan/placement/home.ts';
import { findPartedRegion } from '../plan/placement/old-writer.ts';
import { getRegionPlacement, type Placement } from '../plan/placement/placement.ts';
import { isAllInStandby, toStandbyUse } from '../plan/placement/standby-use.ts';
import { isOutage, listRegionProbes, summarizeUsers } from '../plan/placement/users.ts';
import type { WatchEvidence } from './availability.ts';

type DataFacts = Pick<PromoteFacts, 'application' | 'database' | 'lastWriter' | 'since'>;

/** Returns whether the databases may rule out a move. The usual alert reads no more of them, which would delay it. */
export function mayDataPreventMove(placement: Placement, { database, standby }: ApplicationConfig): boolean {
  const addsInstance = 'addInstance' in database && database.addInstance !== undefined;
  const { cluster } = getRegionPlacement(placement, standby);
  return (
    findPartedRegion(placement) !== undefined ||
    summarizeUsers(placement).writer === standby ||
    isNotFound(cluster) ||
    (cluster?.known === true && (cluster.value.isDown || (cluster.value.isHeadless === true && !addsInstance)))
  );
}

/**
 * Returns what an alert says in place of a move that Muster would refuse, or that people have already made. It asks the
 * checks that a plan asks. `dataFacts` is needed only if `mayDataPreventMove` holds. Pure.
 */
export function findMoveObstacle(
  app: ApplicationConfig,
  placement: Placement,
  dataFacts: DataFacts | undefined,
): Pick<WatchEvidence, 'dataAdvice' | 'isDataDisputed'> {
  const use = toStandbyUse(placement, app);
  const routedTo = summarizeUsers(placement).routedTo.join();
  if (app.services.length > 0 && use.standbyServices.every(isNotFound) && routedTo === app.home)
    return { dataAdvice: `There is NO STANDBY to move to: ${app.standby} has none of the services.` };
  if (dataFacts === undefined) return {};
  const { at } = placement;
  const home = evaluateHomeSamples([{ at, probes: listRegionProbes(placement, app, app.home) }]);
  const areUsersInStandby = routedTo === app.standby;
  const facts: PromoteFacts = { ...dataFacts, ...use, home, at, areUsersInStandby, proposal: 'failover' };
  const dispute = findDispute(app, facts);
  if (dispute !== undefined) return { dataAdvice: `${dispute.sentence} Delete nothing.`, isDataDisputed: true };
  const dataAdvice = describeDatabaseObstacle(app, placement, facts);
  return dataAdvice === undefined ? {} : { dataAdvice };
}

function describeDatabaseObstacle(
  app: ApplicationConfig,
  placement: Placement,
  facts: PromoteFacts,
): string | undefined {
  const { holder, proof } = findNewestData(app, facts);
  if (holder === 'home' && proof !== 'replication')
    return `There is NO STANDBY to move to: the database in ${app.standby} is stale or gone. Delete nothing.`;
  const writerRefusal = checkWriterRuns(app, { ...facts, write: placement.write }, 'standby');
  if (writerRefusal !== undefined) return formatRefusal(writerRefusal);
  const refusal = holder === 'standby' ? undefined : findPromoteRefusal(app, facts);
  if (refusal !== undefined) return `${describeRefusalCause(refusal)} Delete nothing.`;
  if (!mayMove(app) || !isAllInStandby(placement, app)) return undefined;
  if (facts.lastWriter?.side !== 'standby' && isOutage(summarizeUsers(placement)))
    return `${app.standby} has the users and the writer already, so a promote does not help.`;
  return proof === 'ledger' && !mayDeleteDatabase(app) && getDatabasesBySide(facts).home.known
    ? `There is no quick way home: the database in ${app.home} is stale, and Muster may not replace it. If you want to replace it yourself, \`/dr failback ${facts.application}\` shows how.`
    : undefined;
}

/** Returns a refusal's first sentence. The rest answers a command, which no one has typed. */
const describeRefusalCause = ({ sentence }: Refusal): string => sentence.replace(/\. [A-Z].*/s, '.');

/** Ignores a database that could not be read just now, because the dialog reads it with more patience. */
function findPromoteRefusal(app: ApplicationConfig, facts: PromoteFacts): Refusal | undefined {
  const result = getDatabaseRules(app).planPromote(facts, 'proposed');
  return result.ok || result.failure.code === 'database-unobservable' ? undefined : result.failure;
}
