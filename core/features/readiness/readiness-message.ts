import type { ApplicationConfig } from '../../base/config/schema.ts';
import { groupBy } from '../../base/group-by.ts';
import { formatCount } from '../../base/units.ts';
import { isArmingFinding } from '../../checks/check.ts';
import { formatCommonCause } from '../../checks/unanswered.ts';
import { escapeInline, type Message, packSections, quoteText, SLACK_LIMITS } from '../../engine/format/block-kit.ts';
import { formatDuration, formatSlackDateTime, getElapsed_s, withFullStop } from '../../engine/format/text.ts';
import {
  countFindingsByVerdict,
  type Readiness,
  type ReadinessFinding,
  type ReadinessSnapshot,
} from '../../engine/readiness.ts';
import { explainStandingHold } from '../armed/decide.ts';
import { isFindingFlapping, type ReadinessChanges } from './changes.ts';
import { getReadinessCheck } from './checks.ts';
import { compareWorstFirst, getFindingKey } from './ready.ts';

export interface ApplicationReadiness {
  readonly name: string;
  readonly app: ApplicationConfig;
  readonly state: Readiness;
  /** Oldest first; empty where only the newest was read. */
  readonly history: readonly ReadinessSnapshot[];
}

const VERDICT_EMOJI = { fail: ':x:', unknown: ':grey_question:', warn: ':warning:' } as const;

/** Checks run every hour. If two are missing, there is a fault, or an operation is under way. */
const CHECK_OVERDUE_AFTER_S = 2 * 3600 + 600;

/** Returns the text of `/dr readiness`: the answer first, then the findings with their fixes, worst first. */
export function formatReadiness(
  applications: readonly ApplicationReadiness[],
  checkedAt: string | undefined,
  now: string,
): string {
  const sorted = applications
    .map((one) => ({ ...one, state: { ...one.state, findings: mergeByCause(one.state.findings) } }))
    .toSorted((a, b) => getSeverity(b.state) - getSeverity(a.state));
  const [first] = sorted;
  const lines =
    sorted.length === 1 && first !== undefined ? formatDetailedLines(first, now) : sorted.flatMap(formatShortLines);
  return joinLinesThatFit(lines, [formatLastChecked(checkedAt, now), ...formatNotChecked(sorted)].join('\n'));
}

/** A silent region or a missing right is one line, however many calls have met it. */
const mergeByCause = (findings: readonly ReadinessFinding[]): readonly ReadinessFinding[] =>
  [...groupBy(findings, (finding) => formatCommonCause(finding, findings))].flatMap(([what, group]) =>
    group.slice(0, 1).map((first) => ({ ...first, what, checks: [...new Set(group.flatMap(({ checks }) => checks))] })),
  );

/** Returns what "ready" does not cover. */
export const listBlindSpots = ({ app, state }: Pick<ApplicationReadiness, 'app' | 'state'>): readonly string[] => [
  ...(state.notChecked ?? []),
  ...(app.services.length === 0 ? ['its compute, because muster.yaml names no service'] : []),
  'the contents of secrets, user data, IP sets and rule groups',
  'IAM and key policies',
  'network ACLs',
  'DNS outside this account',
];

function formatNotChecked(applications: readonly ApplicationReadiness[]): readonly string[] {
  if (applications.every(({ state }) => state.notChecked === undefined)) return [];
  const lists = applications.map(listBlindSpots);
  const common = (lists[0] ?? []).filter((item) => lists.every((list) => list.includes(item)));
  const names = applications.filter((one) => listBlindSpots(one).length > common.length).map(({ name }) => name);
  return [
    `Not checked: ${quoteText([...common, ...(names.length === 0 ? [] : [`further parts of ${names.join(', ')}`])].join('; '), 700)}.`,
  ];
}

/** A finding about arming says so itself. */
function formatStandingHold(app: ApplicationConfig, { findings }: Readiness): readonly string[] {
  // A silent home may be the very outage in which Muster moves.
  const isHomeUp = !findings.some(({ id }) => id.startsWith('silent ') && id.endsWith(`@${app.home}`));
  const hold = findings.some(isArmingFinding) ? undefined : explainStandingHold(app, findings, isHomeUp);
  return hold === undefined ? [] : [`• *Armed,* but Muster would not promote by itself: ${quoteText(hold, 300)}.`];
}

/** Returns the lines that fit, worst first. It counts the lines that do not, and never drops them silently. */
function joinLinesThatFit(lines: readonly string[], footer: string): string {
  const fullText = [...lines, footer].join('\n');
  if (fullText.length <= SLACK_LIMITS.text) return fullText;
  const formatOverflowLine = (count: number): string =>
    `• *${count} more lines have no room here:* \`npx muster readiness --json\` has all.`;
  const availableLength = SLACK_LIMITS.text - footer.length - formatOverflowLine(lines.length).length - 2;
  const fittingLines = lines.filter((_, index) => lines.slice(0, index + 1).join('\n').length <= availableLength);
  return [...fittingLines, formatOverflowLine(lines.length - fittingLines.length), footer].join('\n');
}

function getSeverity(state: Readiness): number {
  const { fail, unknown, warn } = countFindingsByVerdict(state);
  return fail * 1e6 + unknown * 1e3 + warn;
}

export function formatReadinessVerdict(state: Readiness): string {
  const { fail, unknown, warn } = countFindingsByVerdict(state);
  if (state.passed.length + state.findings.length === 0) return 'not checked yet';
  const lesserCountTexts = [
    ...(unknown === 0 ? [] : [`${unknown} unknown`]),
    ...(warn === 0 ? [] : [`${warn} warning${warn === 1 ? '' : 's'}`]),
  ];
  if (fail > 0) return [`NOT READY, ${fail} problem${fail === 1 ? '' : 's'}`, ...lesserCountTexts].join(', ');
  if (unknown > 0) return ['UNKNOWN', ...lesserCountTexts].join(', ');
  return ['ready', ...lesserCountTexts].join(', ');
}

function formatDetailedLines({ name, app, state, history }: ApplicationReadiness, now: string): readonly string[] {
  const leftOutTexts = (app.readiness?.leaveOut ?? []).map(({ check, why }) => `${check} (${escapeInline(why)})`);
  return [
    `*${name}: ${formatReadinessVerdict(state)}*`,
    ...state.findings.map((finding) => formatFinding(finding, history, now)),
    ...formatStandingHold(app, state),
    ...(state.passed.length === 0 ? [] : [`:white_check_mark: ${formatCount(state.passed.length, 'check')} passed.`]),
    ...(leftOutTexts.length === 0 ? [] : [`• *Left out in muster.yaml:* ${leftOutTexts.join(', ')}.`]),
    ...formatTrendLines(history, now),
  ];
}

const ARMING_FAILURE_TEXT = 'Muster does not promote by itself. People can promote as usual.';

function formatFinding(finding: ReadinessFinding, history: readonly ReadinessSnapshot[], now: string): string {
  const { verdict, what, checks, since: firstSeenAt, seen: lastSeenAt, fix } = finding;
  const [checkId] = checks;
  const why =
    verdict === 'unknown' || checkId === undefined
      ? `Muster could not check this: ${checks.join(', ')}.`
      : `${isArmingFinding(finding) ? ARMING_FAILURE_TEXT : getReadinessCheck(checkId).why} (Check: ${checkId}.${finding.key === undefined ? '' : ` Key: ${finding.key}.`})`;
  const lastSeenNote =
    lastSeenAt === undefined
      ? ''
      : ` Last seen ${formatSlackDateTime(lastSeenAt)}. Muster could not check it since then.`;
  const flappingNote = isFindingFlapping(getFindingKey(finding), history, now) ? ' It comes and goes.' : '';
  return `${VERDICT_EMOJI[verdict]} *${quoteText(what, 400)}*, since ${formatSlackDateTime(firstSeenAt)}.${lastSeenNote}${flappingNote} ${why}\n      ${formatFix(fix)}`;
}

function formatFix(fix: string): string {
  if (fix.startsWith('nothing: it is asked again')) return 'Muster asks again within the hour.';
  return /^(aws|npx) /.test(fix) ? `Fix: \`${escapeInline(fix)}\`` : `Fix: ${quoteText(fix, 600)}`;
}

/** With many applications, only the failures are shown, and where to read the rest. */
const MAX_FAILURES_IN_SUMMARY = 3;
function formatShortLines({ name, state }: ApplicationReadiness): readonly string[] {
  const shownFailures = state.findings.filter(({ verdict }) => verdict === 'fail').slice(0, MAX_FAILURES_IN_SUMMARY);
  return [
    `*${name}: ${formatReadinessVerdict(state)}*${state.findings.length === 0 ? '' : `  \`/dr readiness ${name}\``}`,
    ...shownFailures.map(
      ({ what, fix }) => `${VERDICT_EMOJI.fail} ${withFullStop(quoteText(what, 300))} ${formatFix(fix)}`,
    ),
  ];
}

const TREND_DAYS = [7, 30] as const;

/** Returns how many findings there were some days ago. */
function formatTrendLines(history: readonly ReadinessSnapshot[], now: string): readonly string[] {
  const pastCountTexts = TREND_DAYS.flatMap((days) => {
    const snapshot = history.findLast(({ at }) => getElapsed_s(at, now) >= days * 86_400);
    return snapshot === undefined ? [] : [`${snapshot.state.findings.length} ${formatCount(days, 'day')} ago`];
  });
  const [latest] = history.slice(-1);
  return latest === undefined || pastCountTexts.length === 0
    ? []
    : [`• *Trend:* ${latest.state.findings.length} findings now, ${pastCountTexts.join(', ')}.`];
}

function formatLastChecked(checkedAt: string | undefined, now: string): string {
  if (checkedAt === undefined) return 'Muster checks every application once an hour.';
  const age_s = getElapsed_s(checkedAt, now);
  const overdueNote =
    ' *That is too long ago:* Muster checks every hour, except while an operation runs. See the log of the function readiness.';
  return `Checked ${formatDuration(age_s < 60 ? age_s : age_s - (age_s % 60))} ago.${age_s > CHECK_OVERDUE_AFTER_S ? overdueNote : ''}`;
}

/** Returns one message for everything that has changed since the last one. */
export function renderReadinessChanges(changes: ReadonlyMap<string, ReadinessChanges>): Message {
  const addedFindings = [...changes]
    .flatMap(([name, { added }]) => mergeByCause(added).map((finding) => ({ name, ...finding })))
    .toSorted(compareWorstFirst);
  const resolvedLines = [...changes].flatMap(([name, { resolved }]) =>
    [...new Set(resolved.map((finding) => formatCommonCause(finding, resolved)))].map(
      (what) => `:white_check_mark: *${name}:* solved: ${quoteText(what, 300)}`,
    ),
  );
  const addedLines = addedFindings.map(
    ({ name, verdict, what, fix }) =>
      `${VERDICT_EMOJI[verdict]} *${name}:* ${withFullStop(quoteText(what, 300))} ${formatFix(fix)}`,
  );
  const failures = addedFindings.filter(({ verdict }) => verdict === 'fail');
  const armingCount = failures.filter(isArmingFinding).length;
  const promoteCount = failures.length - armingCount;
  const warningCount = addedFindings.length - failures.length;
  const title = `Readiness: ${[
    ...(promoteCount === 0 ? [] : [`${formatCount(promoteCount, 'new problem')} would stop a promote or make it fail`]),
    ...(armingCount === 0 ? [] : [`${formatCount(armingCount, 'new problem')} would stop only an armed promote`]),
    ...(warningCount === 0 ? [] : [formatCount(warningCount, 'new warning')]),
    ...(resolvedLines.length === 0 ? [] : [`${resolvedLines.length} solved`]),
  ].join(', ')}.`;
  const allLines = [...addedLines, ...resolvedLines];
  const overflowText =
    allLines.length <= MAX_CHANGE_LINES ? '' : `${allLines.length - MAX_CHANGE_LINES} more, and all details`;
  const footer = `${overflowText || 'Details'}: \`/dr readiness\`. To ignore a finding, add it to \`readiness.leaveOut\` in muster.yaml.`;
  // A notification shows only this text.
  const [worst] = addedFindings;
  const worstText = worst === undefined ? '' : ` ${worst.name}: ${withFullStop(quoteText(worst.what, 200))}`;
  return {
    text: `${title}${worstText} See /dr readiness.`,
    blocks: packSections(`*${title}*`, [...allLines.slice(0, MAX_CHANGE_LINES), footer], 10),
  };
}

/** Each may take two lines on the screen. The worst come first. */
const MAX_CHANGE_LINES = 5;
