/**
 * Normalizes a name that a person typed. It undoes autocorrection (capitals, dashes for hyphens, extra spaces) and
 * strips surrounding quotation marks and punctuation. Valid names contain only lower-case letters, digits and '-', so
 * two different names never become equal.
 */
export const normalizeTypedName = (input: string): string =>
  input
    .normalize('NFKC')
    // Invisible characters: soft hyphens, zero-width characters and spaces.
    .replaceAll(/[\u00ad\u200b-\u200f\u2060\ufeff\s]/g, '')
    // Hyphens, dashes and the minus sign (Unicode, "Dash_Punctuation" and U+2212).
    .replaceAll(/[\u2010-\u2015\u2043\u2212\p{Pd}]/gu, '-')
    .replaceAll(/^[\p{P}`´]+|[\p{P}`´]+$/gu, '')
    .toLowerCase();

/** Returns the one of `names` that the caller meant, or undefined if there is none. */
export const matchTypedName = (input: string, names: readonly string[]): string | undefined =>
  names.find((name) => name === input) ?? names.find((name) => name === normalizeTypedName(input));

/** Returns where the typed text differs from the wanted name, in words, or '' if it does not. */
export function describeNameMismatch(input: string, expectedName: string): string {
  const inputLetters = [...normalizeTypedName(input)];
  const expectedLetters = [...expectedName];
  const mismatchIndex = expectedLetters.findIndex((letter, index) => letter !== inputLetters[index]);
  if (mismatchIndex === -1) {
    const surplus = inputLetters.slice(expectedLetters.length).join('');
    return surplus === '' ? '' : `behind it there is "${formatLetters(surplus)}"`;
  }
  const [letter, expectedLetter] = [inputLetters[mismatchIndex], expectedLetters[mismatchIndex] ?? ''];
  return letter === undefined
    ? `it ends where "${expectedLetter}" should come (character ${mismatchIndex + 1})`
    : `character ${mismatchIndex + 1} is "${formatLetters(letter)}", it should be "${expectedLetter}"`;
}

/** Returns the letters to show. A letter of another alphabet can look like a Latin one, so its code is added. */
function formatLetters(letters: string): string {
  const [first = ''] = letters;
  const code = first.codePointAt(0) ?? 0;
  const shownLetters = [...letters].slice(0, 20).join('').replaceAll('`', "'");
  return code < 0x80 ? shownLetters : `${shownLetters} (U+${code.toString(16).toUpperCase().padStart(4, '0')})`;
}
