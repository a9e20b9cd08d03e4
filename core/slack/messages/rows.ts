import { replaceSlackDates } from '../../engine/format/text.ts';

/** The characters of a row on a phone, and in Slack's desktop client at its usual width. */
const CHARACTERS_PER_ROW = { phone: 48, desktop: 80 } as const;

/** Returns how many rows these lines take. Each may hold several. */
export const countScreenRows = (lines: readonly string[], screen: keyof typeof CHARACTERS_PER_ROW): number =>
  lines
    .flatMap((line) => replaceSlackDates(line).split('\n'))
    .reduce((sum, line) => sum + Math.ceil(line.length / CHARACTERS_PER_ROW[screen]), 0);
