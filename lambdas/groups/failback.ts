import { isAboutToAsk } from '../../core/approvals/same-request.ts';
import { listGroupMembers } from '../../core/config/groups.ts';
import { isWaveRequest } from '../../core/events/group-request.ts';
import {
  formatFailbackList,
  listFailbackEntries,
  OPEN_WAVE_ACTION,
  renderFailbackListModal,
} from '../../core/groups/failback-list.ts';
import { findWaveOffer } from '../../core/groups/wave-offer.ts';
import { needsGroupApproval } from '../../core/operation/groups/groups.ts';
import { showJoin } from '../slack/approve/join.ts';
import type { CommandHandler } from '../slack/commands/handler.ts';
import { respondWithData } from '../slack/commands/respond.ts';
import { loadOverviews } from '../status/home-tab/load-overviews.ts';
import { showWaveFailback } from './request.ts';

/**
 * Lists a group's applications in the order in which they can fail back. The list's button runs this command again, and
 * gets the dialog of the wave that is first by then, or the request that another person has made meanwhile.
 */
export const listGroupFailbacks: CommandHandler<'failback'> = async (context, { application: group }, request) => {
  const members = listGroupMembers(context.config, group);
  const names = members.map(({ application }) => application);
  const overviews = await loadOverviews(context, names);
  const entries = listFailbackEntries(members, overviews);

  const { buttonId, viewId } = request;
  if (viewId !== undefined && context.terminal === undefined) {
    const offer = findWaveOffer(context.config, entries, overviews);
    const askingMembers = overviews
      .flatMap((overview) => ('app' in overview && overview.runningOperation) || [])
      .filter((one) => one.request.group?.name === group && isWaveRequest(one.request.group))
      .filter((one) => isAboutToAsk(one) || needsGroupApproval(one));
    if (buttonId === OPEN_WAVE_ACTION && offer !== undefined) return showWaveFailback(context, group, offer, request);
    if (buttonId === OPEN_WAVE_ACTION && askingMembers.length > 0) return showJoin(context, request, askingMembers);

    const updateResult = await context.slack.updateView(viewId, renderFailbackListModal(group, entries, offer));
    if (updateResult.ok) return;
  }

  const data = { group, applications: entries };
  await respondWithData(context, request, { data, text: formatFailbackList(group, entries) });
};
