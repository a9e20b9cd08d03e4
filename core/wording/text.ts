import type { ApplicationConfig } from '../base/config/schema.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import { mayDeleteDatabase } from '../base/mode.ts';
import {
  closeCutBrackets,
  replaceArnsWithNames,
  shortenKeepingCause,
  shortenToClause,
  shortenWithCause,
  simplifyAccessDenied,
} from '../base/shorten.ts';
import { getStepRules, type StepId } from '../base/step-rules.ts';
import { formatCount, formatDuration } from '../base/units.ts';
import { formatCountNouns } from '../compute/kinds.ts';
import type { DatabaseMethod } from '../data/database-plan.ts';
import { findDatabaseToMarkStale } from '../data/database-plan.ts';
import { getMoveRules, isWriterMove } from '../data/kinds.ts';
import { getRunMode, getRunModeRules } from '../plan/live-drill.ts';
import { findOwnStep } from '../plan/own-steps.ts';
import { getSubjectRegion, isMove, isMoveFromHome, type MovePlan, type Plan, type PlanFacts } from '../plan/plan.ts';
import type { HasTerms } from '../plan/terms.ts';
import { quotePerson, quoteProse, quoteText } from './block-kit.ts';

export { formatDuration };

/** `2 to 10 min`, `30 s to 2 min`. */
export function formatDurationRange([low_s, high_s]: readonly [number, number]): string {
  const [lowText, highText] = [formatDuration(low_s), formatDuration(high_s)];
  const unit = highText.split(' ').at(-1) ?? '';
  const hasSameUnit = /^\d+ \S+$/.test(lowText) && /^\d+ \S+$/.test(highText) && lowText.endsWith(` ${unit}`);
  return `${hasSameUnit ? lowText.split(' ')[0] : lowText} to ${highText}`;
}

export const getElapsed_s = (from: string, to: string): number =>
  Math.max(0, (Date.parse(to) - Date.parse(from)) / 1000);

/**
 * Formats a date and time that Slack shows in the reader's time zone, with UTC as the fallback.
 * https://docs.slack.dev/messaging/formatting-message-text#date-formatting
 */
export function formatSlackDateTime(at: string, timeToken: 'time' | 'time_secs' = 'time_secs'): string {
  const unix_s = Math.floor(Date.parse(at) / 1000);
  return Number.isFinite(unix_s)
    ? `<!date^${unix_s}^{date_short_pretty} {${timeToken}}|${formatUtc(at)}>`
    : quoteText(at, 40);
}

/** Returns only the time, to the minute: `3:18 AM` in the reader's own zone. */
export function formatSlackTime(at: string): string {
  const unix_s = Math.floor(Date.parse(at) / 1000);
  return Number.isFinite(unix_s) ? `<!date^${unix_s}^{time}|${formatUtcTime(at)}>` : quoteText(at, 40);
}

/** Returns the time to the second, for what happens within a minute. */
export const formatSlackTimeWithSeconds = (at: string): string =>
  `<!date^${Math.floor(Date.parse(at) / 1000)}^{time_secs}|${formatUtc(at).slice(11)}>`;

/** Replaces Slack's date tokens with their UTC fallback, because notifications and terminals do not render them. */
export const replaceSlackDatesWithUtc = (text: string): string => text.replace(/<!date\^[^|>]*\|([^>]*)>/g, '$1');

/** Formats a timestamp as `2026-11-20 23:14:05 UTC`. */
export function formatUtc(at: string): string {
  const time_ms = Date.parse(at);
  return Number.isFinite(time_ms) ? `${new Date(time_ms).toISOString().slice(0, 19).replace('T', ' ')} UTC` : at;
}

/** Returns, for example, `23:14 UTC`, for a notification, which does not convert dates. */
export const formatUtcTime = (at: string): string => `${formatUtc(at).slice(11, 16)} UTC`;

type OperationWithPlan = HasTerms & { readonly plan: Plan };

/** Returns a step's title as plain text. A team's own step uses its title from the approved configuration. */
export function getStepTitle(step: StepId, operation?: OperationWithPlan): string {
  if (step === 'set-switches' && operation?.plan.proxies !== undefined)
    return operation.request.terms.app?.switches?.length ? 'Set the switches and the proxy' : 'Connect the proxy';

  const { ownStepPoint } = getStepRules(step);
  return (
    (ownStepPoint && operation && findOwnStep(ownStepPoint, operation.request.terms.app, operation.plan)?.title) ??
    getStepTitleForApp(step, operation?.request.terms.app)
  );
}

/** Returns the title of a built-in step, using the application's compute terms, such as tasks or pods. */
export const getStepTitleForApp = (step: StepId, app: ApplicationConfig | undefined): string =>
  step === 'restart-tasks' && app !== undefined ? `Restart the ${formatCountNouns(app)}` : getStepRules(step).title;

/** Returns a step's title, escaped so that Slack does not read a team's title as markup. */
export const quoteStepTitle = (step: StepId, operation: OperationWithPlan): string =>
  quoteText(getStepTitle(step, operation));

export const getHomeRegion = (plan: MovePlan): string =>
  plan[KIND_TRAITS[plan.kind].sides.from === 'home' ? 'from' : 'to'];

export const getOperationKindTitle = (plan: Plan): string => {
  const { title, liveDrillTitle } = KIND_TRAITS[plan.kind];
  return getRunMode(plan) === 'live drill' ? (liveDrillTitle ?? title) : title;
};

/** In a drill, adds the drill prefix to standalone text, such as a button, a dialog's title or a thread reply. */
export const prefixIfDrill = (plan: Plan, text: string): string => `${getRunModeRules(plan).textPrefix}${text}`;

/** Returns the kind, the application and the regions: `REAL promote of shop from us-east-1 to us-west-2`. */
export const formatPlanTitle = (plan: Plan): string =>
  `${getOperationKindTitle(plan)} of ${plan.application} ${isMove(plan) ? `from ${plan.from} to ${plan.to}` : `in ${getSubjectRegion(plan)}`}`;

export const NO_DATABASE_TITLE = 'No database';

const METHOD_TITLES: Readonly<Record<DatabaseMethod, string>> = {
  switchover: 'Switchover (planned)',
  failover: 'Failover by force',
  detach: 'Detach the standby',
  adopt: 'Adopt: the writer is already there or on its way',
  none: NO_DATABASE_TITLE,
};

export const getGenericMethodTitle = (method: DatabaseMethod): string => METHOD_TITLES[method];

/** Returns the title of a plan's method, in the words of its kind of database. */
export const formatMethodTitle = (plan: MovePlan): string =>
  getMoveRules(plan).methodTitle ?? getGenericMethodTitle(plan.database.method);

/** Returns the title of the plan's database method with a prefix and suffix, or '' if the plan moves no database. */
export const formatMethodClause = (plan: Plan, prefix: string, suffix = ''): string =>
  isMove(plan) && isWriterMove(plan) ? `${prefix}${formatMethodTitle(plan)}${suffix}` : '';

/** `3 to 12 minutes`, or `at least 3 minutes`: an estimate needs no seconds. */
export function formatExpectedDowntime({
  expectedDowntime_s: [low_s, high_s],
  isDowntimeOpen,
}: Pick<PlanFacts, 'expectedDowntime_s' | 'isDowntimeOpen'>): string {
  const [low_minutes, high_minutes] = [Math.max(1, Math.round(low_s / 60)), Math.max(1, Math.ceil(high_s / 60))];
  if (isDowntimeOpen) return `at least ${formatCount(low_minutes, 'minute')}`;
  return low_minutes >= high_minutes
    ? formatCount(high_minutes, 'minute')
    : `${low_minutes} to ${high_minutes} minutes`;
}

/**
 * Returns the first sentence of a text, with names in place of ARNs and without details but its cause. The thread has
 * the full text.
 */
export function quoteFirstSentence(text: string, limit: number): string {
  const bracketsPattern = / \([^()]*\)/g;
  const simplified = replaceArnsWithNames(
    simplifyAccessDenied(text).replace(bracketsPattern, '').replace(bracketsPattern, ''),
  );
  // A leading `ErrorCode: ` does not end the first sentence.
  const [firstSentence = ''] = /^(?:\w+: )?.{12,}?(?=[.;:](\s|$))/.exec(simplified) ?? [simplified];
  const shorten = (length: number): string => shortenKeepingCause(firstSentence.replace(/[.;:]$/, ''), length);
  return quoteProse(shortenWithCause(text, limit, shorten), limit);
}

/** Quotes why an operation or a step ended. After an abort, a decline or a skip, those are a person's words. */
export const quoteOutcome = (outcome: string, why: string, limit?: number): string =>
  (['aborted', 'declined', 'skipped'].includes(outcome) ? quotePerson : quoteProse)(why, limit);

/** Returns the words with a full stop, unless they end a sentence already, or were cut and end with dots. */
export const withFullStop = (text: string): string => (/[.!?]$/.test(text) ? text : `${text}.`);

/** Quotes a person's reason as the end of a sentence. */
export const quoteReason = (reason: string, limit: number): string =>
  withFullStop(quotePerson(reason, limit) || 'no reason given');

export const formatAge = (age_s: number): string => (age_s < 5 ? 'just now' : `${formatDuration(age_s)} ago`);

/** Returns the whole sentences that fit, without the last full stop. A longer first sentence is shortened. */
export function shortenToSentences(text: string, limit: number): string {
  const [firstSentence = '', ...laterSentences] = text.split(/(?<=\.) (?=[A-Z])/);
  let fittedText = firstSentence;
  for (const sentence of laterSentences) {
    if (closeCutBrackets(`${fittedText} ${sentence}`).length > limit) break;
    fittedText = `${fittedText} ${sentence}`;
  }
  const closedText = fittedText === text ? text : closeCutBrackets(fittedText);
  return shortenWithCause(text, limit, (length) => shortenToClause(closedText.replace(/(?<!\.)\.$/, ''), length));
}

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Returns how long an approver can still abort, and what follows. Undefined if the writer was moved before. */
export function formatNoAbortNotice(plan: Plan, app: ApplicationConfig | undefined): string | undefined {
  const { call, decidingStep, isLossless, oldDatabaseAfterMove } = getMoveRules(plan);
  if (call === null)
    return isMove(plan) && decidingStep === 'switch-traffic'
      ? `*You cannot abort* once users begin to move to ${plan.to}. You can move back.`
      : undefined;

  const notice = '*You cannot abort* once the database starts to move.';
  if (oldDatabaseAfterMove !== 'stale') return `${notice} You can move back.`;

  // A failback names only its own deletion. A later one would concern the database that serves users now.
  const wayBack = isMoveFromHome(plan) ? [formatLaterDeletion(plan.from, app)] : [];
  // AWS leaves a promoted replica's source writable, so a lossless move first waits until the source has no clients.
  const clientsNote = `If a proxy or monitor stays connected to the database in ${plan.from}, the move pauses while users are down.`;
  return [notice, ...wayBack, ...(isLossless ? [clientsNote] : [])].join(' ');
}

const formatLaterDeletion = (region: string, app: ApplicationConfig | undefined): string =>
  app === undefined || mayDeleteDatabase(app)
    ? `A later move to ${region} deletes its old database, and can take hours.`
    : `A later move to ${region} can take hours, and you must first delete its old database.`;

export function formatPlannedNoReturn(plan: MovePlan): string {
  const awsAction = getMoveRules(plan).call?.action;
  if (awsAction !== undefined)
    return `once AWS has accepted \`${awsAction}\`, it cannot be aborted; the way back is another move`;
  if (plan.database.method !== 'adopt')
    return `once users begin to move to ${plan.to}, it cannot be aborted; the way back is another move`;
  if (findDatabaseToMarkStale(plan.database) !== undefined)
    return `once Muster tags the database in ${plan.from} as stale, it cannot be aborted`;
  return plan.database.writerArn === plan.database.targetArn
    ? 'already passed: the writer was moved before this operation'
    : `passed as soon as the writer is in ${plan.to}; it was being moved before this operation`;
}
