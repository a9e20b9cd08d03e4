/** The text without fenced blocks, in which nothing is a heading or a link. */
export const prose = (text: string): string => text.replace(/^```[\s\S]*?^```/gm, '');

/** Returns the headings of a text. `level` is 2 for `##`, and any level by default. */
export const headingsOf = (text: string, level = '1,6'): string[] =>
  [...prose(text).matchAll(new RegExp(`^#{${level}} (.+)$`, 'gm'))].map((match) => (match[1] ?? '').trim());

/** As GitHub makes them. https://docs.github.com/en/get-started/writing-on-github (section links) */
export const anchorsOf = (text: string): string[] =>
  headingsOf(text).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );

/** Returns the contents of the fenced blocks of one language. */
export function blocksOf(page: string, language: string): readonly string[] {
  const blocks = page.matchAll(new RegExp(`^ *\`\`\`${language}\\n([\\s\\S]*?)^ *\`\`\``, 'gm'));
  return [...blocks].map(([, block = '']) => block);
}
