import { objectsOf } from '../../../simulator/slack/json.ts';
import type { Message, View } from '../../../simulator/slack/model.ts';
import { renderMessage, renderView } from '../../../simulator/slack/render.ts';
import { aboveDecision } from '../seen.ts';
import { NOTHING, type Rule } from './rule.ts';

/** Words before the first button, lines of the whole message, and lines of a dialog before its first field. */
const MOST = { words: 100, lines: 12, before: 10 } as const;
/** The characters of a line that Slack's desktop client shows at its usual width. */
const CHARACTERS = 80;

/**
 * Limits the length of decision requests and dialogs, and of the text before their first control. A person who was just
 * woken reads little.
 */
export const shortDecisions: Rule = {
  name: 'short-decisions',
  says: `a request for a decision has at most ${MOST.words} words before its first button and ${MOST.lines} lines, and a dialog’s field is in its first ${MOST.before} lines`,
  begin: ({ world }) => {
    const told = new Set<string>();
    return (happened) => {
      if (happened.what !== 'message' && happened.what !== 'view') return NOTHING;
      const found =
        happened.what === 'view'
          ? dialogFaults(happened.view)
          : happened.message.user === world.slack.workspace.spec.botUserId
            ? messageFaults(happened.message)
            : NOTHING;
      const news = found.filter((one) => !told.has(one));
      for (const one of news) told.add(one);
      return news;
    };
  },
};

/** Returns one sentence for each length limit that a decision request exceeds. */
export function messageFaults(message: Message): readonly string[] {
  const above = aboveDecision(message);
  if (above === undefined) return NOTHING;
  const text = renderMessage(message);
  const words = above.split(/\s+/).length;
  const rows = rowsOf(text.split('\n'));
  return [
    ...(words > MOST.words ? [`${words} words before the first button:\n${text}`] : []),
    ...(rows > MOST.lines ? [`a request for a decision of ${rows} lines:\n${text}`] : []),
  ];
}

/** Returns a violation if too many lines precede a dialog's first input field. */
export function dialogFaults(view: View): readonly string[] {
  const blocks = objectsOf(view.content, 'blocks');
  const field = blocks.findIndex(({ type }) => type === 'input');
  if (view.type !== 'modal' || field < 0) return NOTHING;
  const above = renderView({ ...view, content: { ...view.content, blocks: blocks.slice(0, field) } });
  // Its title and its buttons are no part of what is read.
  const rows = rowsOf(above.split('\n').slice(1, -1));
  return rows > MOST.before ? [`a dialog’s field comes after ${rows} lines:\n${above}`] : NOTHING;
}

const rowsOf = (lines: readonly string[]): number =>
  lines.reduce((sum, line) => sum + Math.ceil(line.length / CHARACTERS), 0);
