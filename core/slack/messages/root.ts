import type { Config } from '../../base/config/schema.ts';
import { addChannelHint } from '../../base/slash-command.ts';
import { withClaims } from '../../engine/claims.ts';
import {
  actions,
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
import { listStepLinkTexts } from './console-links.ts';
import { renderEndButtons, renderEndNotification, renderUnfoldedSection, summarizeEnd } from './end-summary.ts';
import { encodeMessageState, getStepIndicator, type StepIndicator } from './message-state.ts';
import { listApplicableSteps } from './progress.ts';
import {
  formatNextDecisions,
  renderDecisionButtons,
  renderMoveBackButton,
  renderPauseButtons,
} from './root-buttons.ts';
import { getRootMessageClaims } from './root-claims.ts';
import { formatFooter, formatPlanIds, formatRequestSummary } from './root-footer.ts';
import { createFirstScreenPredicate, formatRootMentionPrefix } from './root-frame.ts';
import { formatShortTitle, formatStateLabel } from './root-headline.ts';
import { formatTopLines } from './root-top.ts';
import { countButtonRows, countScreenRows, fitsFirstScreen, MAX_SCREEN_ROWS } from './rows.ts';
import { getPhase, type Phase } from './state.ts';

/**
 * Returns the message of an operation, from the request to its end. In at most twelve lines, it says what happened,
 * what it means for users, and what the reader must decide. The thread has everything else (thread.ts). At the end,
 * only `text` has the whole list of what is left: a terminal prints it. `renderEndBlocks` adds buttons to an end with a
 * report.
 */
export function renderRootMessage(
  storedOperation: Operation,
  config: Config,
  now: string,
  renderEndBlocks: (operation: Operation) => readonly Block[] = () => [],
): Message {
  const operation = withPendingPlan(storedOperation);
  const phase = getPhase(operation, config, now);
  const mentions = formatRootMentionPrefix(operation, config, phase);
  const title = `${formatStateLabel(operation, phase)} · ${formatShortTitle(operation.plan, phase.phase === 'ended')}`;
  const end = phase.phase === 'ended' ? summarizeEnd(operation, phase.ended, config) : undefined;
  const topLines = prependMentions(mentions, end?.result ?? formatTopLines(operation, config, phase));
  const buttons = [...renderPauseButtons(operation, phase), ...renderDecisionButtons(operation, phase)];
  const spareRows = MAX_SCREEN_ROWS - countScreenRows([title, ...topLines], 'desktop') - countButtonRows(buttons);
  const { nextDecisionLines, footer } = fitBelowButtons(operation, config, phase, now, spareRows);
  const blocks: readonly Block[] = [
    { ...header(title), block_id: encodeMessageState(operation, phase, now) },
    withClaims((end ? renderUnfoldedSection : section)(topLines.join('\n')), getRootMessageClaims(operation, phase)),
    ...(end?.advice ?? []).map(renderUnfoldedSection),
    ...buttons,
    ...nextDecisionLines.map((line) => context(line)),
    ...(phase.phase === 'ended'
      ? mergeButtonRows([
          ...renderMoveBackButton(operation, now),
          ...renderEndButtons(operation),
          ...(hasReport(operation) ? renderEndBlocks(operation) : []),
        ])
      : []),
    ...renderStepOverview(operation, phase),
    context(footer),
  ];
  return {
    text: truncateMrkdwn(formatNotificationText(operation, config, phase, mentions), SLACK_LIMITS.text),
    blocks: blocks.slice(0, SLACK_LIMITS.messageBlocks),
  };
}

const mergeButtonRows = (rows: readonly Block[]): readonly Block[] =>
  actions(rows.flatMap((row) => (row.type === 'actions' ? row.elements : [])));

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
  const linkedFooters = listPauseLinkTexts(operation, phase).flatMap((links) => [
    `${links} · ${footers[0]}`,
    `${links} · ${formatPlanIds(operation)}`,
  ]);
  const footer = [...linkedFooters, ...footers, formatPlanIds(operation)].find(
    (text) => !asksForDecision || countScreenRows([...nextDecisionLines, text], 'desktop') <= spareRows,
  );
  return footer === undefined
    ? { nextDecisionLines: [], footer: formatPlanIds(operation) }
    : { nextDecisionLines, footer };
}

const listPauseLinkTexts = (operation: Operation, phase: Phase): readonly string[] =>
  phase.phase === 'paused' ? listStepLinkTexts(operation, phase.steps[0]) : [];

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

/** Returns the reply that notifies people. One that asks has its buttons, and one that tells the end is short. */
export function renderNotificationReply(storedOperation: Operation, config: Config, now: string): Message {
  const operation = withPendingPlan(storedOperation);
  const phase = getPhase(operation, config, now);
  if (phase.phase === 'asking') return renderApprovalReply(storedOperation, config, now);
  if (phase.phase === 'ended') return renderEndNotification(operation, phase.ended, config);
  const mentions = formatRootMentionPrefix(operation, config, phase);
  return {
    text: truncateMrkdwn(formatNotificationText(operation, config, phase, mentions), SLACK_LIMITS.text),
    blocks: phase.phase === 'paused' ? renderPauseBlocks(operation, config, phase, mentions) : [],
  };
}

function renderPauseBlocks(operation: Operation, config: Config, phase: Phase, mentions: string): readonly Block[] {
  const title = `${formatStateLabel(operation, phase)} · ${formatShortTitle(operation.plan)}`;
  const topLines = formatTopLines(operation, config, phase);
  // In a thread, a command in code gets a hint. It must not push the buttons out of sight.
  const hasRoomForHint = createFirstScreenPredicate(operation, config, phase)(addChannelHint(topLines));
  const lines = prependMentions(mentions, hasRoomForHint ? topLines : topLines.map((line) => line.replaceAll('`', '')));
  const buttons = [...renderPauseButtons(operation, phase), ...renderDecisionButtons(operation, phase)];
  const spareRows =
    MAX_SCREEN_ROWS - countScreenRows([`# ${title}`, ...addChannelHint(lines)], 'desktop') - countButtonRows(buttons);
  const links = listPauseLinkTexts(operation, phase).find((text) => countScreenRows([text], 'desktop') <= spareRows);
  return [
    renderUnfoldedSection([`*${title}*`, ...lines].join('\n')),
    ...mergeButtonRows(buttons),
    ...(links === undefined ? [] : [context(links)]),
  ];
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

/** Returns the same lines for a notification, which does not render markup. */
function formatNotificationText(operation: Operation, config: Config, phase: Phase, mentions = ''): string {
  const lines = prependMentions(mentions, formatTopLines(operation, config, phase)).map((line) =>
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
