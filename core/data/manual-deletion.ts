import type { TrafficObserved } from '../aws/topology.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { mayDeleteDatabase } from '../base/mode.ts';
import type { Observed } from '../base/observed.ts';
import { type Refusal, refuse } from '../base/refusals.ts';
import type { FailbackFacts } from './database-plan.ts';
import { isHeadless } from './database-state.ts';
import { getDatabaseRules } from './kinds.ts';
import { findNewestData, getDatabasesBySide, type NewestDataFacts } from './newest-data.ts';
import type { Rebuild } from './rebuild.ts';

interface DeletionFacts
  extends Pick<FailbackFacts, 'application' | 'database' | 'homeDatabase'>,
    Pick<NewestDataFacts, 'lastWriter'> {
  readonly traffic: Observed<TrafficObserved>;
}

/** With `mayDelete: false`, refuses a rebuild of home's database until people have deleted the old resources. Pure. */
export function checkMayDelete(
  app: ApplicationConfig,
  facts: DeletionFacts,
  rebuild: Rebuild | undefined,
  command: 'failback' | 'reprotect',
): Refusal | undefined {
  const { application, database, homeDatabase } = facts;
  if (mayDeleteDatabase(app) || rebuild === undefined || !database?.known || !homeDatabase?.known) return undefined;
  const staleHome = rebuild.stale === null ? undefined : homeDatabase.value;
  const deletion = getDatabaseRules(app).planManualDeletion(database.value, staleHome);
  if (deletion === undefined) return undefined;
  const again = `type \`/dr ${command} ${application}\` again`;
  const obstacle = (staleHome && findDeletionRisk(app, facts)) ?? deletion.blocker;
  const next =
    obstacle === undefined
      ? [
          `Run this yourself.${staleHome ? ' RDS keeps the data in a final snapshot.' : ''}`,
          ...deletion.commands.map((line) => `\`${line}\``),
          `Then ${again}. Do so too if a command fails: Muster prints what is left.`,
        ].join('\n')
      : `Delete nothing yet: ${obstacle}. Then ${again}.`;
  return refuse('may-not-delete', { application, subject: deletion.subject, next });
}

/**
 * Returns why deleting home's database could be unsafe, or undefined. No second person approves the delete commands, so
 * Muster prints them only with proof that the standby has the newest data.
 */
function findDeletionRisk(app: ApplicationConfig, facts: DeletionFacts): string | undefined {
  const { application, traffic } = facts;
  if (findNewestData(app, facts).holder !== 'standby')
    return `Muster has no proof that ${app.standby} has the newest data. Compare both databases, and delete the stale one as \`npx --no-install muster runbook ${application}\` says`;
  const { standby: writer } = getDatabasesBySide(facts);
  if (!writer.known || !['available', 'backing-up'].includes(writer.value.status) || isHeadless(writer.value))
    return `the database in ${app.standby} is not available, and would be the only one. Wait, or repair it`;
  return traffic.known && traffic.value.answer === 'standby'
    ? undefined
    : `Muster does not see that all users are sent to ${app.standby}. Check \`/dr status ${application}\``;
}
