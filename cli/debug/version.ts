/** Returns a version's three numbers, or undefined if the text has none. */
export const parseVersion = (text: string): readonly number[] | undefined =>
  /(\d+)\.(\d+)\.(\d+)/.exec(text)?.slice(1).map(Number);
