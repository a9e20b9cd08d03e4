import { withInstalledManual } from '../../base/manual-path.ts';
import type { Block } from '../../wording/block-kit.ts';
import { replaceSlackDatesWithUtc } from '../../wording/text.ts';

/** The characters of a row on a phone, and in Slack's desktop client at its usual width. */
const CHARACTERS_PER_ROW = { phone: 48, desktop: 80 } as const;

/** Matches a mrkdwn link and captures its label, which is all that Slack displays. */
const LINK_PATTERN = /<https:[^|>]*\|([^>]*)>/g;

/** Returns how many screen rows the lines take after wrapping. A line may contain line breaks. */
export const countScreenRows = (lines: readonly string[], screen: keyof typeof CHARACTERS_PER_ROW): number =>
  lines
    .flatMap((line) => withInstalledManual(replaceSlackDatesWithUtc(line)).replace(LINK_PATTERN, '$1').split('\n'))
    .reduce((sum, line) => sum + Math.ceil(line.length / CHARACTERS_PER_ROW[screen]), 0);

/** The row limit for the text above the buttons on a phone, and for a whole request on a desktop. */
export const MAX_SCREEN_ROWS = 12;
const MAX_SCREEN_WORDS = 100;

/** Returns mrkdwn without the characters that Slack does not show. */
export const toShownText = (text: string): string =>
  replaceSlackDatesWithUtc(text)
    .replace(/<(?:!subteam\^|@)(\w+)>/g, '@$1')
    .replace(/&(?:lt|gt|amp);/g, '&')
    .replaceAll('\ufeff', '');

/**
 * Returns whether the buttons are visible without scrolling. `rowCountBelow` is the desktop rows of the buttons and the
 * footer.
 */
export function fitsFirstScreen(title: string, lines: readonly string[], rowCountBelow: number): boolean {
  const text = [`# ${title}`, ...lines].map(toShownText).join('\n');
  return (
    countScreenRows([text], 'phone') <= MAX_SCREEN_ROWS &&
    countScreenRows([text], 'desktop') + rowCountBelow <= MAX_SCREEN_ROWS &&
    text.split(/\s+/).length <= MAX_SCREEN_WORDS
  );
}

/** Returns how many rows these blocks' buttons take on a desktop. */
export const countButtonRows = (blocks: readonly Block[]): number =>
  countScreenRows(
    blocks.flatMap((block) =>
      block.type === 'actions' ? block.elements.map(({ text }) => `[${text.text}]`).join(' ') : [],
    ),
    'desktop',
  );

/** Returns how many rows a whole message takes on a desktop. */
export function countMessageRows(blocks: readonly Block[]): number {
  const texts = blocks.flatMap((block) => {
    if (block.type === 'header') return `# ${block.text.text}`;
    if (block.type === 'context') return block.elements.map(({ text }) => text).join(' ');
    return block.type === 'section' ? block.text.text : [];
  });
  return countScreenRows(texts.map(toShownText), 'desktop') + countButtonRows(blocks);
}

/**
 * Returns the first layout that fits. Each pass applies one more of the `cuts`, and tries the layouts that
 * `listLayouts` returns. If none fits, joins the last layout into one paragraph, which uses the fewest rows.
 */
export function shortenUntilFits<Cut>(
  cuts: readonly Cut[],
  listLayouts: (appliedCuts: readonly Cut[]) => readonly (readonly string[])[],
  fits: (lines: readonly string[]) => boolean,
): readonly string[] {
  for (let cutCount = 0; cutCount <= cuts.length; cutCount += 1) {
    const lines = listLayouts(cuts.slice(0, cutCount)).find((layout) => fits(layout));
    if (lines !== undefined) return lines;
  }
  return [(listLayouts(cuts).at(-1) ?? []).join(' ')];
}

const MAX_ROWS_ABOVE_FIELD = 10;

/** Returns how many of these lines a dialog can show between its top lines and its first field. */
export const countLinesAboveField = (topLines: readonly string[], lines: readonly string[]): number =>
  lines.filter(
    (_, index) => countScreenRows([...topLines, ...lines.slice(0, index + 1)], 'desktop') <= MAX_ROWS_ABOVE_FIELD,
  ).length;
