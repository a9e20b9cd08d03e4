import { mayDrill, mayMove } from '../../../core/base/mode.ts';
import { countMovableMembers } from '../../../core/config/groups.ts';
import { formatHelp } from '../../../core/slack/help.ts';
import { renderModalView } from '../../../core/slack/messages/view.ts';
import { escapeEntities, section } from '../../../core/wording/block-kit.ts';
import type { CommandHandler } from './handler.ts';
import { respondPrivately } from './respond.ts';

export const handleHelp: CommandHandler<'help'> = async (context, { topic }, request) => {
  const { applications, groups = {} } = context.config;
  const entries = Object.entries(applications);
  const [name, app] =
    entries.find(([, one]) => mayMove(one)) ?? entries.find(([, one]) => mayDrill(one)) ?? entries[0] ?? [];
  const group = Object.keys(groups).find((one) => countMovableMembers(context.config, one) > 0);
  const text = escapeEntities(formatHelp(topic, name, group, app));
  const { viewId } = request;
  // After `/dr promote help`, the receiver has already opened a dialog.
  if (viewId !== undefined && context.terminal === undefined) {
    const updateResult = await context.slack.updateView(viewId, renderModalView('help', {}, 'Help', [section(text)]));
    if (updateResult.ok) return;
  }
  await respondPrivately(context, request, text);
};
