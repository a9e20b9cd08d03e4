import type { Config } from '../base/config/schema.ts';
import type { Vote } from '../operation/folds/rounds.ts';
import { isGroupRound, needsGroupApproval } from '../operation/groups/groups.ts';
import { getCurrentRound, type Operation } from '../operation/operation.ts';
import { formatApprovalPage, PAGE_FORMATTERS } from '../slack/messages/page.ts';
import { formatGroupText } from './group-message.ts';

/**
 * Substitutes the group's id and name if the open question belongs to the group. Commands accept these in place of an
 * operation's id and an application's name, so a group can reuse the pager texts of one operation.
 */
function withGroupIdAndName(operation: Operation): Operation {
  const { group } = operation.request;
  const isGroupQuestion = group !== undefined && isGroupRound(operation, getCurrentRound(operation));
  return isGroupQuestion ? { ...operation, id: group.id, application: group.name } : operation;
}

/** Formatters for pager messages. They name the group instead of the operation if the question belongs to the group. */
export const GROUP_PAGE_FORMATTERS = {
  ...PAGE_FORMATTERS,
  formatDuePage: (operation: Operation, config: Config, now: string, why: string, members?: readonly Operation[]) => {
    const { group } = operation.request;
    if (group === undefined || members === undefined) return PAGE_FORMATTERS.formatDuePage(operation, config, now, why);
    return formatApprovalPage(
      withGroupIdAndName(operation),
      config,
      formatGroupText({ group, members, config, now }),
      why,
      members.filter(needsGroupApproval),
    );
  },
  formatSoloApproval: (operation: Operation, config: Config, vote: Vote) =>
    PAGE_FORMATTERS.formatSoloApproval(withGroupIdAndName(operation), config, vote),
  formatResolvedPage: (operation: Operation, config: Config) =>
    PAGE_FORMATTERS.formatResolvedPage(withGroupIdAndName(operation), config),
};
