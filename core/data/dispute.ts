import type { ApplicationConfig } from '../base/config/schema.ts';
import { mayMove } from '../base/mode.ts';
import { normalizeTypedName } from '../base/name-matching.ts';
import { isNotFound } from '../base/observed.ts';
import { type Refusal, refuse } from '../base/refusals.ts';
import { err, ok, type Result } from '../base/result.ts';
import { getOtherSide, SIDES, type Side } from '../base/side.ts';
import type { DatabaseChoice, DatabasePlanOrNone } from './database-plan.ts';
import { getDatabaseRules } from './kinds.ts';
import {
  findNewestData,
  formatKeepCommand,
  formatRemoveSuccessorTagCommand,
  getDatabasesBySide,
  type NewestDataFacts,
} from './newest-data.ts';

interface DisputeFacts extends NewestDataFacts {
  readonly application: string;
  readonly isReplanning?: true;
  /** The name that the requester typed after `keep`. */
  readonly keptDatabase?: string | undefined;
}

/** Returns the name of one side's database in lower case, as RDS stores it. */
const getDatabaseName = (app: ApplicationConfig, side: Side): string =>
  getDatabaseRules(app)
    .parts.find((part) => part.side === side)
    ?.name.toLowerCase() ?? '';

/** Returns the database's name if a request's reason begins with `keep <database>`, or else undefined. */
export function parseKeptDatabase(app: ApplicationConfig, reason: string): string | undefined {
  const [verb, name] = reason.split(' ').map(normalizeTypedName);
  return verb === 'keep' && name && SIDES.some((side) => getDatabaseName(app, side) === name) ? name : undefined;
}

/** Returns a refusal with what is known of each database and how to choose one, or undefined if there is no dispute. */
export function findDispute(app: ApplicationConfig, facts: DisputeFacts): Refusal | undefined {
  const newest = findNewestData(app, facts);
  if (newest.holder !== 'disputed') return undefined;
  const { application } = facts;
  const commands = SIDES.filter((side) => !isNotFound(getDatabasesBySide(facts)[side]))
    .map((side) => formatKeepCommand(application, side, getDatabaseName(app, side)))
    .join(' or ');
  return refuse('data-disputed', {
    application,
    why: newest.why,
    known: SIDES.map((side) => describeDatabase(app, facts, side)).join(' '),
    choice: mayMove(app)
      ? `Two approvers can then choose one: ${commands}`
      : `Then lead users to one by hand: \`npx muster runbook ${application}\``,
  });
}

function describeDatabase(app: ApplicationConfig, facts: DisputeFacts, side: Side): string {
  const observed = getDatabasesBySide(facts)[side];
  const cluster = observed.known ? observed.value : undefined;
  const clauses = [
    cluster?.status ?? (isNotFound(observed) ? 'gone' : 'does not answer'),
    cluster?.createdAt && `created ${cluster.createdAt}`,
    facts.lastWriter?.side === side && `Muster moved the writer there ${facts.lastWriter.at}`,
    cluster?.isForcedHome && 'promoted by force-home.sh',
    cluster?.successorArn && 'tagged as stale',
  ];
  return `${getDatabaseName(app, side)} in ${app[side]}: ${clauses.filter(Boolean).join(', ')}.`;
}

/**
 * Returns the choice of database that approvers must confirm for a move to `side`, or undefined if none is needed.
 * Refuses if the newest data is disputed and no database was chosen, or if the evidence contradicts the choice.
 */
export function settleDispute(
  app: ApplicationConfig,
  facts: DisputeFacts,
  side: Side,
): Result<DatabaseChoice | undefined, Refusal> {
  const { application, isReplanning, keptDatabase } = facts;
  if (keptDatabase === undefined) {
    // Skip the dispute check when replanning, because the running operation may itself have separated the databases.
    const dispute = isReplanning ? undefined : findDispute(app, facts);
    return dispute === undefined ? ok(undefined) : err(dispute);
  }
  const otherSide = getOtherSide(side);
  const [kept, givenUp] = [getDatabaseName(app, side), getDatabaseName(app, otherSide)];
  const reject = (why: string, next = `\`/dr status ${application}\` says how to go on.`) =>
    err(refuse('cannot-keep', { database: keptDatabase, why, next }));
  if (keptDatabase !== kept)
    return reject(`this command moves to ${kept}`, `Type ${formatKeepCommand(application, otherSide, givenUp)}.`);
  const { holder, proof } = findNewestData(app, facts);
  const target = getDatabasesBySide(facts)[side];
  if (!target.known || holder === 'unobserved') return reject('RDS does not show it as a writer now');
  if (proof === 'replication') return reject('one database follows the other, so there is nothing to choose');
  if (holder === otherSide) return reject(`it is stale, and ${givenUp} in ${app[otherSide]} has the newest data`);
  if (side === 'standby' && target.value.successorArn !== undefined) {
    const command = formatRemoveSuccessorTagCommand(target.value.arn);
    return reject('it is tagged as stale', `If you accept its old data, run \`${command}\`, and try again.`);
  }
  return ok(holder === side && !isReplanning ? undefined : { kept, givenUp });
}

export const withChoice = (plan: DatabasePlanOrNone, choice: DatabaseChoice | undefined): DatabasePlanOrNone =>
  choice !== undefined && plan.method === 'adopt' ? { ...plan, choice } : plan;

export const listChoiceWarnings = (choice: DatabaseChoice | undefined, leftRegion: string): readonly string[] =>
  choice === undefined
    ? []
    : [
        `You keep ${choice.kept}, and users lose the writes that only ${choice.givenUp} in ${leftRegion} has. If both took writes, neither has everything. Muster merges nothing, and deletes no database without a snapshot.`,
      ];
