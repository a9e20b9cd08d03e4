import { getPhase, isAwaitingDecision } from '../../approvals/phase.ts';
import type { Config } from '../../base/config/schema.ts';
import type { Identity } from '../../base/people.ts';
import { formatCount } from '../../base/units.ts';
import { formatGroupTitle } from '../../events/group-request.ts';
import { isGroupRound } from '../../operation/groups/groups.ts';
import { findWaveStage } from '../../operation/groups/wave-stages.ts';
import { isStepChoice } from '../../slack/inbound.ts';
import { formatArmedMoveAnnouncement } from '../../slack/messages/armed.ts';
import { listOwnPauseButtons, renderVoteButtons } from '../../slack/messages/root-buttons.ts';
import { formatPersonName, listPeopleToNotify } from '../../slack/messages/state.ts';
import * as kit from '../../wording/block-kit.ts';
import { capitalize, formatPlanTitle, formatSlackTime, quoteReason } from '../../wording/text.ts';
import { formatPhase } from '../operation.ts';
import type { ApplicationOverview } from './overview.ts';

/**
 * Returns the blocks of each question that waits for this person. A group has one for all members at a stage. The
 * buttons are the same as in the operation's message, so a click counts only after its confirmation dialog. Pure.
 */
export function listQuestions(
  overviews: readonly ApplicationOverview[],
  reader: Identity,
  config: Config,
  now: string,
): readonly (readonly kit.Block[])[] {
  const blocksById = new Map<string, readonly kit.Block[]>();
  for (const { runningOperation: operation, messageUrl } of overviews) {
    if (operation === undefined) continue;
    const phase = getPhase(operation, config, now);
    if (!isAwaitingDecision(phase) || listPeopleToNotify(operation, config, phase).every(({ id }) => id !== reader.id))
      continue;
    const title = capitalize(formatPlanTitle(operation.plan));
    const link = messageUrl === undefined ? '' : ` <${messageUrl}|Open its message>.`;
    if (phase.phase !== 'asking') {
      const text = `*${title}:* ${kit.escapeEntities(formatPhase(operation, phase, now))}.${link}`;
      const ownButtons = listOwnPauseButtons(operation, config, reader.slack[0] ?? '', now);
      // A requester who can only abort or move back is not the one for whom the pause waits.
      if (ownButtons.some(({ action_id }) => isStepChoice(action_id)))
        blocksById.set(operation.id, [kit.section(text), ...kit.actions(ownButtons)]);
      continue;
    }
    const { group, reason, requester } = operation.request;
    const askingGroup = isGroupRound(operation, phase.round) ? group : undefined;
    const stage = findWaveStage(operation);
    const announcement = formatArmedMoveAnnouncement(operation);
    const lines = [
      announcement
        ? `:warning: *${announcement},* unless an approver declines.`
        : `*${askingGroup ? formatGroupTitle(askingGroup) : title}* needs ${formatCount(phase.missingCount, 'approval')}${stage === undefined ? '' : ` to ${stage}`} by ${formatSlackTime(phase.round.deadline)}.`,
      `${formatPersonName(config, requester)}: ${quoteReason(reason ?? '', 120)}${askingGroup ? '' : link}`,
    ];
    const buttons = kit.actions(renderVoteButtons(operation, askingGroup?.id));
    blocksById.set(`${askingGroup?.id ?? operation.id}/${stage}`, [kit.section(lines.join('\n')), ...buttons]);
  }
  return [...blocksById.values()];
}
