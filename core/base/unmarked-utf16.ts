/** UTF-16 without its mark is decoded as UTF-8, which leaves a zero beside each ASCII character. Only messages ask this. */
export const isUnmarkedUtf16 = (text: string): boolean => /\0[^\0]\0/.test(text);

export const UNMARKED_UTF16_TEXT = 'seems to be UTF-16 without a byte order mark';
export const SAVE_AS_UTF8_TEXT = 'Save it as UTF-8.';
