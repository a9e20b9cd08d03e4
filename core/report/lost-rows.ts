import { formatCount } from '../base/units.ts';
import { planRestoredCopies } from '../data/kinds.ts';
import {
  type ForcedPromotion,
  formatRequiredVariable,
  hasSqlRows,
  isMysql,
  type RestoredCopies,
} from '../data/restored-copies.ts';
import type { Operation } from '../operation/operation.ts';
import { getApprovedApp } from '../plan/terms.ts';
import { getStepData } from '../runner/step-data.ts';
import { promoteDatabase } from '../steps/promote-database/definition.ts';
import { type BaseBackup, findBaseBackup, findForcedPromotion } from '../steps/report/base-backup.ts';
import { formatUtc } from '../wording/text.ts';
import type { Instruction, OperationReport } from './content.ts';

export const LOST_ROWS_TITLE = 'Find the lost rows';

const RECOVER_FIRST =
  'Recover the rows that you need from the old writer’s copy: docs/guides/lost-rows.md, section "Get the rows back".';

/** The scheme of an engine's URLs, and the names of its shell variables. */
type Client = Readonly<Record<'scheme' | 'user' | 'password' | 'database', string>>;

const POSTGRES_CLIENT: Client = {
  scheme: 'postgresql',
  user: 'PGUSER',
  password: 'PGPASSWORD',
  database: 'PGDATABASE',
};
const MYSQL_CLIENT: Client = { scheme: 'mysql', user: 'MYSQL_USER', password: 'MYSQL_PWD', database: 'MYSQL_DATABASE' };

/** Returns how people find the rows that a forced promote lost. Empty for any other operation. */
export function listLostRowsInstructions(operation: Operation): readonly Instruction[] {
  const app = getApprovedApp(operation);
  const promotion = findForcedPromotion(operation);
  const copies = app && promotion && planRestoredCopies(app, promotion);
  if (promotion === undefined || copies === undefined) return [];
  const { base, old } = copies;
  const { engine, backupRetention_days } = getStepData(operation, promoteDatabase) ?? {};
  const account = app?.account === undefined ? '' : ` for the account ${app.account.id}`;
  const usage = `Paste each block into bash, with your own AWS credentials${account}. If a wait times out, paste the block again. Do not connect an application to a copy.`;
  const restoreOld = {
    text: `Restore a copy of the old writer when ${promotion.home.region} is back. ${old.explanation}`,
    commands: stopAtFirstError(old.restoreCommands),
  };
  const backup = findBaseBackup(operation);
  if (backup === undefined) {
    const [search, recover] = hasSqlRows(engine)
      ? [explainSelectionByTime(promotion), RECOVER_FIRST]
      : [explainDocumentSearch(promotion), 'Recover the documents that you need from the old writer’s copy.'];
    return [
      { ...restoreOld, text: `${restoreOld.text} ${usage}` },
      { text: search, commands: [old.addressCommand] },
      { text: `${recover} Delete the copy only afterwards. It costs money until then.`, commands: old.deleteCommands },
    ];
  }

  const client = isMysql(engine) ? MYSQL_CLIENT : POSTGRES_CLIENT;
  const otherEngines =
    engine === undefined ? ' With MySQL or MariaDB, start the URLs with mysql:// and export MYSQL_PWD.' : '';
  const events = isMysql(engine)
    ? ' If the database has scheduled events, they change the copies. To prevent that, copy its parameter group with event_scheduler=OFF, and put that name into the line that sets params in both restore blocks.'
    : '';
  return [
    {
      text: `${formatDeadline(backup, backupRetention_days)} The base is the last state that both regions shared. ${base.explanation} ${usage}${events}`,
      commands: stopAtFirstError(base.restoreCommands),
    },
    restoreOld,
    {
      text: `Compare the copies. Set ${client.user}, ${client.password} and ${client.database}, LIVE to the host:port of today’s writer, and RDS_CA to the file with RDS’s certificates (global-bundle.pem).${otherEngines} The list is only as exact as the base.`,
      commands: stopAtFirstError(listCompareCommands(copies, operation.id, client)),
    },
    {
      text: `${RECOVER_FIRST} Delete both copies only afterwards. They cost money until then.`,
      commands: [...base.deleteCommands, ...old.deleteCommands],
    },
  ];
}

/** Returns the instructions for a report that lacks them. A report from before ledger version 5 must gain no key. */
export function buildLostRowsAppendix(
  report: OperationReport,
  operation: Operation,
): Pick<OperationReport, 'lostRows'> {
  const lostRows = report.lostRows === undefined ? listLostRowsInstructions(operation) : [];
  return lostRows.length === 0 ? {} : { lostRows };
}

/** Wraps commands in a subshell with `set -e`, so that an error stops them without closing the user's terminal. */
const stopAtFirstError = (commands: readonly string[]): readonly string[] => ['( set -e', ...commands, ')'];

function formatDeadline({ expiresAt, mayExpireEarlier }: BaseBackup, retention_days: number | undefined): string {
  const retention =
    retention_days === undefined
      ? 'it expires with the backup retention, which may be only 1 day'
      : `it expires with the backup retention of ${formatCount(retention_days, 'day')}`;
  return `Restore a copy of the base ${mayExpireEarlier ? 'now' : `before ${formatUtc(expiresAt)}`}: ${retention}.`;
}

const formatCopiedUntil = ({ copiedUntil }: ForcedPromotion): string =>
  copiedUntil === undefined ? 'replication stopped' : formatUtc(copiedUntil);

const explainDocumentSearch = (promotion: ForcedPromotion): string =>
  `Muster cannot compare documents. Connect to the old writer’s copy with TLS, and find the documents that changed after ${formatCopiedUntil(promotion)}. This misses deletions and documents without a timestamp, and includes documents that were replicated. Compare them with production before you insert any.`;

const explainSelectionByTime = (promotion: ForcedPromotion): string =>
  `In the old writer’s copy, select the rows that changed after ${formatCopiedUntil(promotion)}. This misses deletions and rows without a timestamp, and includes rows that were replicated. Compare them with production before you insert any: one id may name two different rows.`;

const listCompareCommands = (
  { base, old }: RestoredCopies,
  operationId: string,
  { scheme, user, password, database }: Client,
): readonly string[] => [
  `user=${formatRequiredVariable(user, 'name a database user')}; live=${formatRequiredVariable('LIVE', 'name the host:port of the writer')}`,
  `database="${formatRequiredVariable(database, 'name the database')}?sslrootcert=${formatRequiredVariable('RDS_CA', 'name the file with the certificates')}"`,
  `base=$(${base.addressCommand})`,
  `old=$(${old.addressCommand})`,
  `export ${password}`,
  `npx --no-install muster lost-rows --old "${scheme}://$user@$old/$database" --base "${scheme}://$user@$base/$database" --live "${scheme}://$user@$live/$database" --out "lost-rows-${operationId}-$${database}.jsonl"`,
];
