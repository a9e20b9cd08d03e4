import { listGroupMembers } from '../../../core/config/groups.ts';
import {
  formatFailbackList,
  listFailbackEntries,
  renderFailbackListModal,
} from '../../../core/features/groups/failback-list.ts';
import type { CommandHandler } from '../../slack/commands/handler.ts';
import { respondWithData } from '../../slack/commands/respond.ts';
import { loadOverviews } from '../home-tab/load-overviews.ts';

/** Lists a group's applications in the order in which they can fail back. Starts no operation. */
export const listGroupFailbacks: CommandHandler<'failback'> = async (context, { application: group }, request) => {
  const members = listGroupMembers(context.config, group);
  const names = members.map(({ application }) => application);
  const entries = listFailbackEntries(members, await loadOverviews(context, names));
  const { viewId } = request;
  if (viewId !== undefined && context.terminal === undefined) {
    const updateResult = await context.slack.updateView(viewId, renderFailbackListModal(group, entries));
    if (updateResult.ok) return;
  }
  const data = { group, applications: entries };
  await respondWithData(context, request, { data, text: formatFailbackList(group, entries) });
};
