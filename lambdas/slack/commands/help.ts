import { escapeEntities, section } from '../../../core/engine/format/block-kit.ts';
import { formatHelp } from '../../../core/slack/help.ts';
import { renderModalView } from '../../../core/slack/messages/view.ts';
import type { CommandHandler } from './handler.ts';
import { respondPrivately } from './respond.ts';

export const handleHelp: CommandHandler<'help'> = async (context, { topic }, request) => {
  const { applications, groups = {} } = context.config;
  const text = escapeEntities(formatHelp(topic, Object.keys(applications)[0], Object.keys(groups)[0]));
  const { viewId } = request;
  // After `/dr promote help`, the receiver has already opened a dialog.
  if (viewId !== undefined && context.terminal === undefined) {
    const updateResult = await context.slack.updateView(viewId, renderModalView('help', {}, 'Help', [section(text)]));
    if (updateResult.ok) return;
  }
  await respondPrivately(context, request, text);
};
