import type { Config } from '../../base/config/schema.ts';
import { context, type Message, quoteText, SLACK_LIMITS } from '../../engine/format/block-kit.ts';
import { formatMethodClause, formatSlackTime } from '../../engine/format/text.ts';
import type { Operation } from '../../engine/operation.ts';
import { formatHomeOutage } from './decision.ts';
import { findOpenApproval, formatApproveAloneHint, formatPersonName, formatPersonNames, type Phase } from './state.ts';

const DETAILS_HINT = 'Details are in the thread.';

/**
 * Returns the text below the buttons: who asked and approved while people are asked, where the details are, and which
 * plan it is. A short foot leaves out the people, whom the thread names too.
 */
export function formatFooter(
  operation: Operation,
  config: Config,
  phase: Phase,
  now: string,
  isShort: boolean,
): string {
  const { ended, rounds } = operation;
  const openApproval = findOpenApproval(phase);
  const peopleSentences =
    openApproval === undefined || isShort
      ? []
      : [...formatParticipants(operation, config, phase), ...formatApproveAloneHint(operation, openApproval.round)];
  const timeText = ended === undefined ? `updated ${formatSlackTime(now)}` : `ended ${formatSlackTime(ended.at)}`;
  const identifiers = `${formatPlanIds(operation)} · ${timeText}`;
  if (ended !== undefined) return identifiers;
  if (peopleSentences.length === 0) return `${identifiers} · details in the thread`;
  // When people are asked again, the last line is the longest anyway, and each line above it counts.
  return rounds.length > 1
    ? `${peopleSentences.join(' ')}\n${identifiers} · details in the thread`
    : `${peopleSentences.join(' ')} ${DETAILS_HINT}\n${identifiers}`;
}

export const formatPlanIds = ({ id, planHash, rounds }: Operation): string =>
  `\`${id}\` · plan \`${planHash.slice(0, 12)}\`${rounds.length > 1 ? `, round ${rounds.length}` : ''}`;

/** A foot up to the end of the plan's hash and round. */
const FOOTER_START_PATTERN = /^[\s\S]* · plan `\w+`(?:, round \d+)?/;

/**
 * Returns the message with a note at its end. A request for a decision has no row to spare, so there the note takes the
 * place of the foot's time and hint, and of an earlier note.
 */
export function withFootnote({ text, blocks }: Message, note: string): Message {
  const asksForDecision = blocks.some(
    (block) => block.type === 'actions' && block.elements.some(({ style }) => style === 'primary'),
  );
  const lastBlock = blocks.at(-1);
  const footerStart =
    asksForDecision && lastBlock?.type === 'context'
      ? lastBlock.elements[0]?.text.match(FOOTER_START_PATTERN)?.[0]
      : undefined;
  if (footerStart === undefined)
    return { text, blocks: [...blocks.slice(0, SLACK_LIMITS.messageBlocks - 1), context(note)] };
  const shortFooter = footerStart.replace(` ${DETAILS_HINT}`, '').replace('\n', ' ');
  return { text, blocks: [...blocks.slice(0, -1), context(`${shortFooter} · ${note}`)] };
}

/** Returns the parts of it that a decision needs, for a notification. */
export function formatRequestSummary(operation: Operation, config: Config, phase: Phase): readonly string[] {
  if (findOpenApproval(phase) === undefined) return [];
  const methodText = formatMethodClause(operation.plan, ': ');
  return [...formatParticipants(operation, config, phase), `Plan ${operation.planHash.slice(0, 12)}${methodText}.`];
}

function formatParticipants(operation: Operation, config: Config, phase: Phase): readonly string[] {
  const { rounds } = operation;
  const { requester, reason, notCountedReason } = operation.request;
  const openApproval = findOpenApproval(phase);
  const approverIds =
    openApproval?.voterIds ?? rounds.findLast(({ decision }) => decision?.outcome === 'approved')?.decision?.by ?? [];
  const otherApprovers = approverIds.filter((id) => id !== requester);
  const hasRequesterApproved = approverIds.includes(requester);
  // Said above the buttons, where nothing else says why.
  const isReasonShownAbove =
    openApproval !== undefined && openApproval.round.why === null && formatHomeOutage(operation) === undefined;
  const reasonSuffix = isReasonShownAbove ? '' : `: ${quoteText(reason, 120) || 'no reason given'}`;
  return [
    `Requested${hasRequesterApproved ? ' and approved' : ''} by ${formatPersonName(config, requester)}${reasonSuffix}.`,
    ...(otherApprovers.length === 0
      ? []
      : [`${hasRequesterApproved ? 'Also approved' : 'Approved'} by ${formatPersonNames(config, otherApprovers)}.`]),
    // Only the group below can be why.
    ...(openApproval === undefined || notCountedReason === undefined ? [] : ['The request is not an approval.']),
    // Those who are asked again know it.
    ...(openApproval === undefined || rounds.length > 1 || config.slack.approverGroup === undefined
      ? []
      : [`Approvers are members of \`${config.slack.approverGroup}\`.`]),
  ];
}
