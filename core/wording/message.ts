import { type Block, type Message, SLACK_LIMITS, stripBold, truncateMrkdwn } from './block-kit.ts';
import { replaceSlackDatesWithUtc } from './text.ts';

/**
 * Returns a message whose `text` has the words of its header and sections. Notifications and screen readers use only
 * `text`. It leaves out buttons and context blocks, so `footnotes` adds what a reader needs from those.
 */
export function toMessage(blocks: readonly Block[], footnotes: readonly string[] = []): Message {
  const texts = blocks.flatMap((block) => (block.type === 'header' || block.type === 'section' ? block.text.text : []));
  return { text: truncateMrkdwn(toPlainSentences([...texts, ...footnotes]), SLACK_LIMITS.text), blocks };
}

/** Joins mrkdwn into sentences without markup. Mentions and links stay, and a code block keeps its own lines. */
export const toPlainSentences = (texts: readonly string[]): string =>
  texts
    .flatMap((text) => (text.startsWith('```') ? `\n${text}\n` : text.split('\n').filter(Boolean).map(toPlainSentence)))
    .join(' ')
    .replace(/^([^·.]+) · /, '$1: ')
    .trim();

function toPlainSentence(line: string): string {
  const words = stripBold(replaceSlackDatesWithUtc(line)).replaceAll(/(?<!\w):[a-z_]+: |`/g, '');
  return /[.:!?]$/.test(words) ? words : `${words}.`;
}
