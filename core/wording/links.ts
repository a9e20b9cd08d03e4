import { linkManual } from '../base/manual-path.ts';
import { type Block, type Message, type Mrkdwn, SLACK_LIMITS } from './block-kit.ts';

/** Matches code and `<...>`. */
const LITERAL_PATTERN = /(```[\s\S]*?(?:```|$)|`[^`\n]*`|<[^<>]*>)/;
/** Matches a URL that is a word of its own, without the punctuation after it. A shortened URL does not match. */
const URL_PATTERN =
  /(?<=^|[\s("“])https?:\/\/(?:[^\s<>|&`"\ufeff]|&amp;)*[\p{L}\d/=_-](?!\S*\.{3})(?=[.,:;!?)"”*]*(?:\s|$))/gu;

/** Applies `link` outside code and existing links. Returns the text unchanged if the result would be too long. */
function linkProse(text: string, maxLength: number, link: (prose: string) => string): string {
  const linked = text
    .split(LITERAL_PATTERN)
    .map((part, index) => (index % 2 === 0 ? link(part) : part))
    .join('');
  return linked.length <= maxLength ? linked : text;
}

function linkText(mrkdwn: Mrkdwn, runbookUrl: string | undefined): Mrkdwn {
  const text = linkProse(mrkdwn.text, SLACK_LIMITS.section, (prose) => prose.replace(URL_PATTERN, '<$&>'));
  return { ...mrkdwn, text: linkProse(text, SLACK_LIMITS.section, (prose) => linkManual(prose, runbookUrl)) };
}

function linkBlock(block: Block, runbookUrl: string | undefined): Block {
  if (block.type === 'section') return { ...block, text: linkText(block.text, runbookUrl) };
  return block.type === 'context'
    ? { ...block, elements: block.elements.map((text) => linkText(text, runbookUrl)) }
    : block;
}

/**
 * Turns the bare URLs of a message or a view into links, such as a ticket in a reason. Slack links none in a `verbatim`
 * text. A link gets no label, so it cannot hide its target. With `runbookUrl`, it also links the manual.
 */
export function addLinks<T extends object>(content: T, runbookUrl?: string): T {
  const { blocks, text, view }: Partial<Message> & { readonly view?: object } = content;
  // Beside blocks, the text is only the notification.
  const isTextShown = text !== undefined && !blocks?.length;

  return {
    ...content,
    ...(isTextShown && { text: linkProse(text, SLACK_LIMITS.text, (prose) => linkManual(prose, runbookUrl)) }),
    ...(blocks && { blocks: blocks.map((block) => linkBlock(block, runbookUrl)) }),
    ...(view && { view: addLinks(view, runbookUrl) }),
  };
}
