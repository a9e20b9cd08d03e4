import type { Config } from '../../base/config/schema.ts';
import type { Vote } from '../../engine/folds/rounds.ts';
import { isGroupRound, needsGroupApproval } from '../../engine/groups.ts';
import { getCurrentRound, type Operation } from '../../engine/operation.ts';
import { formatApprovalPage, PAGE_FORMATTERS } from '../../slack/messages/page.ts';
import { formatGroupText } from './group-message.ts';

/** Commands take a group's name and id where they take an application's and an operation's. So its pages read the same. */
function withGroupIdAndName(operation: Operation): Operation {
  const { group } = operation.request;
  const isGroupQuestion = group !== undefined && isGroupRound(operation, getCurrentRound(operation));
  return isGroupQuestion ? { ...operation, id: group.id, application: group.name } : operation;
}

/** The pages of an operation, which speak of its group if the question is the group's. */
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
