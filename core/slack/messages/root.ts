import type { Config } from '../../base/config/schema.ts';
import { withClaims } from '../../engine/claims.ts';
import {
  type Block,
  context,
  header,
  type Message,
  SLACK_LIMITS,
  section,
  truncateMrkdwn,
  unescapeMrkdwn,
} from '../../engine/format/block-kit.ts';
import { quoteStepTitle, replaceSlackDatesWithUtc } from '../../engine/format/text.ts';
import { hasReport } from '../../engine/has-report.ts';
import type { Operation } from '../../engine/operation.ts';
import { withPendingPlan } from '../../engine/rounds.ts';
import { encodeMessageState, getStepIndicator, type StepIndicator } from './message-state.ts';
import { listApplicableSteps } from './progress.ts';
import {
  formatNextDecisions,
  renderDecisionButtons,
  renderMoveBackButton,
  renderPauseButtons,
} from './root-buttons.ts';
import { getRootMessageClaims } from './root-claims.ts';
import { TO_DO_HEADING } from './root-ended.ts';
import { formatFooter, formatPlanIds, formatRequestSummary } from './root-footer.ts';
import { formatRootMentionPrefix } from './root-frame.ts';
import { formatShortTitle, formatStateLabel } from './root-headline.ts';
import { formatTopLines } from './root-top.ts';
import { countButtonRows, countScreenRows, fitsFirstScreen, MAX_SCREEN_ROWS } from './rows.ts';
import { getPhase, type Phase } from './state.ts';

/**
 * Returns the message of an operation, from the request to its end. In at most twelve lines, it says what happened,
 * what it means for users, and what the reader must decide. The thread has everything else (thread.ts).
 */
export function renderRootMessage(storedOperation: Operation, config: Config, now: string): Message {
  const operation = withPendingPlan(storedOperation);
  const phase = getPhase(operation, config, now);
  const mentions = formatRootMentionPrefix(operation, config, phase);
  const title = `${formatStateLabel(operation, phase)} · ${formatShortTitle(operation.plan, phase.phase === 'ended')}`;
  const topLines = prependMentions(mentions, formatTopLines(operation, config, phase));
  const buttons = [...renderPauseButtons(operation, phase), ...renderDecisionButtons(operation, phase)];
  const spareRows = MAX_SCREEN_ROWS - countScreenRows([title, ...topLines], 'desktop') - countButtonRows(buttons);
  const { nextDecisionLines, footer } = fitBelowButtons(operation, config, phase, now, spareRows);
  const blocks: readonly Block[] = [
    { ...header(title), block_id: encodeMessageState(operation, phase, now) },
    withClaims(section(topLines.join('\n')), getRootMessageClaims(operation, phase)),
    ...buttons,
    ...nextDecisionLines.map((line) => context(line)),
    ...(phase.phase === 'ended' ? renderMoveBackButton(operation, now) : []),
    ...renderStepOverview(operation, phase),
    context(footer),
  ];
  return {
    text: truncateMrkdwn(formatNotificationText(operation, config, phase, mentions), SLACK_LIMITS.text),
    blocks: blocks.slice(0, SLACK_LIMITS.messageBlocks),
  };
}

/** Returns the fullest text that a request for a decision has rows for. Other messages have no limit. */
function fitBelowButtons(
  operation: Operation,
  config: Config,
  phase: Phase,
  now: string,
  spareRows: number,
): { readonly nextDecisionLines: readonly string[]; readonly footer: string } {
  const nextDecisionLines = formatNextDecisions(operation, phase);
  const asksForDecision = phase.phase === 'asking' || phase.phase === 'paused';
  const footers = [false, true].map((isShort) => formatFooter(operation, config, phase, now, isShort));
  const footer = [...footers, formatPlanIds(operation)].find(
    (text) => !asksForDecision || countScreenRows([...nextDecisionLines, text], 'desktop') <= spareRows,
  );
  return footer === undefined
    ? { nextDecisionLines: [], footer: formatPlanIds(operation) }
    : { nextDecisionLines, footer };
}

/** People are named in the first line, before what they are asked. */
const prependMentions = (mentions: string, [first = '', ...rest]: readonly string[]): readonly string[] => [
  `${mentions}${first}`,
  ...rest,
];

/** Returns the same in one line, for a terminal. */
export function formatPlainSummary(storedOperation: Operation, config: Config, now: string): string {
  const operation = withPendingPlan(storedOperation);
  return unescapeMrkdwn(formatNotificationText(operation, config, getPhase(operation, config, now)));
}

/**
 * Returns the reply that notifies people. At the end it repeats the whole message, which may be far up by then. The
 * notification itself only counts what is left to do.
 */
export function renderNotificationReply(
  storedOperation: Operation,
  config: Config,
  now: string,
  renderEndBlocks: (operation: Operation) => readonly Block[],
): Message {
  const operation = withPendingPlan(storedOperation);
  const phase = getPhase(operation, config, now);
  if (phase.phase === 'asking') return renderApprovalReply(storedOperation, config, now);
  const mentions = formatRootMentionPrefix(operation, config, phase);
  const text = truncateMrkdwn(
    formatNotificationText(operation, config, phase, mentions, collapseToDoList),
    SLACK_LIMITS.text,
  );
  if (phase.phase !== 'ended') return { text, blocks: [] };
  const title = `*${formatStateLabel(operation, phase)} · ${formatShortTitle(operation.plan, true)}*`;
  const lines = prependMentions(mentions, formatTopLines(operation, config, phase));
  return {
    text,
    blocks: [
      withClaims(section([title, ...lines].join('\n')), getRootMessageClaims(operation, phase)),
      ...(hasReport(operation) ? renderEndBlocks(operation) : []),
    ],
  };
}

/** Returns a later request for approval, as a reply. It reads like the first one, which may be far up by then. */
export function renderApprovalReply(storedOperation: Operation, config: Config, now: string): Message {
  const operation = withPendingPlan(storedOperation);
  const phase = getPhase(operation, config, now);
  const mentions = formatRootMentionPrefix(operation, config, phase);
  const title = `*${formatStateLabel(operation, phase)} · ${formatShortTitle(operation.plan)}*`;
  const lines = [title, ...prependMentions(mentions, formatTopLines(operation, config, phase))];
  const buttons = renderDecisionButtons(operation, phase);
  const footer = formatFooter(operation, config, phase, now, true);
  const rowCountBelow = countButtonRows(buttons) + countScreenRows([footer], 'desktop');
  const hasRowsForFooter = fitsFirstScreen(title.slice(1, -1), lines.slice(1), rowCountBelow);
  return {
    text: truncateMrkdwn(formatNotificationText(operation, config, phase, mentions), SLACK_LIMITS.text),
    blocks: [section(lines.join('\n')), ...buttons, context(hasRowsForFooter ? footer : formatPlanIds(operation))],
  };
}

function collapseToDoList(lines: readonly string[]): readonly string[] {
  const headingIndex = lines.indexOf(TO_DO_HEADING);
  return headingIndex < 0
    ? lines
    : [...lines.slice(0, headingIndex), `${lines.length - headingIndex - 1} things are left to do.`];
}

/** Returns the same lines for a notification, which does not render markup. */
function formatNotificationText(
  operation: Operation,
  config: Config,
  phase: Phase,
  mentions = '',
  transformLines = (lines: readonly string[]): readonly string[] => lines,
): string {
  const lines = prependMentions(mentions, transformLines(formatTopLines(operation, config, phase))).map((line) =>
    /[.:!?]\*?$/.test(line) ? line : `${line}.`,
  );
  const parts = [
    `${formatStateLabel(operation, phase)}: ${formatShortTitle(operation.plan, phase.phase === 'ended')}.`,
    ...lines,
    ...formatRequestSummary(operation, config, phase),
  ];
  return replaceSlackDatesWithUtc(parts.join(' '))
    .replaceAll(/:[a-z_]+: /g, '')
    .replaceAll(/[*`]/g, '');
}

/**
 * Returns all steps in one paragraph while the operation runs, each with its sign. The thread says what each of them
 * did.
 */
function renderStepOverview(operation: Operation, phase: Phase): readonly Block[] {
  if (phase.phase !== 'running') return [];
  const stepLabels = listApplicableSteps(operation).map(
    (id) => `${STEP_ICONS[getStepIndicator(operation, id)]} ${quoteStepTitle(id, operation)}`,
  );
  return [context(`*Steps:* ${stepLabels.join(' · ')}`)];
}

const STEP_ICONS = {
  waiting: '▫',
  running: '⏳',
  paused: '⚠',
  done: '✓',
  skipped: '⏭',
  'not-needed': '–',
  unconfirmed: '?',
  failed: '✗',
} as const satisfies Record<StepIndicator, string>;
