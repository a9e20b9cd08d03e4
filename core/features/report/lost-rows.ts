import { formatCount } from '../../base/units.ts';
import { getDatabaseRules, planRestoredCopies } from '../../data/kinds.ts';
import { type ForcedPromotion, formatRequiredVariable, type RestoredCopies } from '../../data/restored-copies.ts';
import { formatUtc } from '../../engine/format/text.ts';
import type { Operation } from '../../engine/operation.ts';
import { getStepData } from '../../engine/step-data.ts';
import { getApprovedApp } from '../../engine/terms.ts';
import { isMoveFromHome } from '../../plan/plan.ts';
import { getMilestones, hasPassed } from '../../steps/diagnosis/milestones.ts';
import { promoteDatabase } from '../../steps/promote-database/definition.ts';
import { isForcedMove } from '../../steps/promote-database/forced.ts';
import { findRescueSnapshot } from '../../steps/report/rescue.ts';
import type { Instruction } from './content.ts';

export const LOST_ROWS_TITLE = 'Find the lost rows';

/** Returns how people find the rows that a forced promote lost. Empty for any other operation. */
export function listLostRowsInstructions(
  operation: Operation,
  failbackCopyId: string | null = null,
): readonly Instruction[] {
  const app = getApprovedApp(operation);
  const promotion = findForcedPromotion(operation, failbackCopyId);
  const copies = app && promotion && planRestoredCopies(app, promotion);
  if (promotion === undefined || copies === undefined) return [];
  const { base, old } = copies;
  const { engine, backupRetention_days } = getStepData(operation, promoteDatabase) ?? {};
  const account = app?.account === undefined ? '' : ` for the account ${app.account.id}`;
  const usage = `Paste each block into bash, with your own AWS credentials${account}. If a wait times out, paste the block again. Point no application at a copy.`;
  const restoreOld = {
    text: `Restore the old writer when ${promotion.home.region} is back. ${old.explanation}`,
    commands: stopAtFirstError(old.restoreCommands),
  };
  if (engine !== undefined && !engine.includes('postgres'))
    return [
      { ...restoreOld, text: `${restoreOld.text} ${usage}` },
      { text: explainSelectionByTime(promotion), commands: [old.addressCommand] },
      { text: 'Delete the copy. It costs money until then.', commands: old.deleteCommands },
    ];
  // Older ledgers do not record the database engine, so add the advice for MySQL as well.
  const otherEngines =
    engine === undefined
      ? ` That needs PostgreSQL. With MySQL, skip the base. ${explainSelectionByTime(promotion)}`
      : '';
  return [
    {
      text: `${formatDeadline(promotion, backupRetention_days)} The base is the last state that both regions shared. ${base.explanation} ${usage}`,
      commands: stopAtFirstError(base.restoreCommands),
    },
    restoreOld,
    {
      text: `Compare the copies. Set PGUSER, PGPASSWORD and PGDATABASE, LIVE to the host:port of today’s writer, and RDS_CA to the file with RDS’s certificates (global-bundle.pem).${otherEngines} The list is only as exact as the base.`,
      commands: stopAtFirstError(listCompareCommands(copies, operation.id)),
    },
    {
      text: 'Delete both copies. They cost money until then.',
      commands: [...base.deleteCommands, ...old.deleteCommands],
    },
  ];
}

function findForcedPromotion(operation: Operation, failbackCopyId: string | null): ForcedPromotion | undefined {
  const { application, ended, plan, steps } = operation;
  const app = getApprovedApp(operation);
  if (app === undefined || ended === undefined || !isMoveFromHome(plan) || !isForcedMove(operation)) return undefined;
  const data = getStepData(operation, promoteDatabase);
  const method = data === undefined ? plan.database.method : data.by;
  if (method === 'switchover' || !hasPassed(getMilestones(operation).writerMoved_ms)) return undefined;
  const { parts } = getDatabaseRules(app);
  const [home, standby] = [plan.from, plan.to].map((region) => parts.find((part) => part.region === region));
  if (home === undefined || standby === undefined) return undefined;
  const { acts = [], endedAt = ended.at } = steps.get('promote-database') ?? {};
  const call = acts.findLast(
    ({ act, acceptedAt, refusedAt }) =>
      act.kind === 'move-writer' && act.method === method && (acceptedAt !== undefined || refusedAt === undefined),
  );
  // `at` is the time of the first attempt. If AWS refused an attempt, use the time at which it accepted the call.
  const calledAt = call?.refusedAt === undefined ? call?.at : call.acceptedAt;
  // The step's end time, to the millisecond, keeps the copies' names distinct from any existing database, so the
  // clean-up commands cannot delete production. RDS allows 63 characters.
  const prefix = `lost-rows-${application.slice(0, 28)}-${endedAt.replace(/\D/g, '')}`.replace(/[^a-z0-9]+/g, '-');
  return {
    home,
    standby,
    copyNames: { base: `${prefix}-base`, old: `${prefix}-old` },
    calledAt: calledAt && roundDownToSecond(calledAt),
    copiedUntil: data?.copiedUntil == null ? undefined : roundDownToSecond(data.copiedUntil),
    promotedAt: roundDownToSecond(endedAt),
    isOldWriterKept: method === 'detach' || data?.standalone === true || plan.database.choice !== undefined,
    rescueSnapshot: findRescueSnapshot(operation, failbackCopyId)?.snapshot ?? undefined,
  };
}

const roundDownToSecond = (at: string): string => `${at.slice(0, 19)}Z`;

/** Wraps commands in a subshell with `set -e`, so that an error stops them without closing the user's terminal. */
const stopAtFirstError = (commands: readonly string[]): readonly string[] => ['( set -e', ...commands, ')'];

const DAY_MS = 86_400_000;

function formatDeadline({ calledAt, copiedUntil }: ForcedPromotion, retention_days: number | undefined): string {
  const retention =
    retention_days === undefined
      ? 'it expires with the backup retention, which may be only 1 day'
      : `it expires with the backup retention of ${formatCount(retention_days, 'day')}`;
  const earliestBaseTime = copiedUntil ?? calledAt;
  if (earliestBaseTime === undefined) return `Restore the base now: ${retention}.`;
  const expiry = new Date(Date.parse(earliestBaseTime) + (retention_days ?? 1) * DAY_MS);
  return `Restore the base before ${formatUtc(expiry.toISOString())}: ${retention}.`;
}

const explainSelectionByTime = ({ copiedUntil }: ForcedPromotion): string =>
  `In the old writer’s copy, select the rows that changed after ${copiedUntil === undefined ? 'replication stopped' : formatUtc(copiedUntil)}. This misses deletions and rows without a time, and includes rows that were replicated. Compare them with production before you insert any: one id may name two different rows.`;

const listCompareCommands = ({ base, old }: RestoredCopies, operationId: string): readonly string[] => [
  `user=${formatRequiredVariable('PGUSER', 'name a database user')}; live=${formatRequiredVariable('LIVE', 'name the host:port of the writer')}`,
  `database="${formatRequiredVariable('PGDATABASE', 'name the database')}?sslrootcert=${formatRequiredVariable('RDS_CA', 'name the file with the certificates')}"`,
  `base=$(${base.addressCommand})`,
  `old=$(${old.addressCommand})`,
  'export PGPASSWORD',
  `npx muster lost-rows --old "postgresql://$user@$old/$database" --base "postgresql://$user@$base/$database" --live "postgresql://$user@$live/$database" --out "lost-rows-${operationId}-$PGDATABASE.jsonl"`,
];
