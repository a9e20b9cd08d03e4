/**
 * Quotes any value as a single bash word. Within single quotes, only the closing quote is special (Bash reference
 * manual, "Quoting"). Newlines are escaped, so that a value cannot close a Markdown code block either.
 */
export function shellQuote(value: string): string {
  if (!value.includes('\n')) return `'${value.replaceAll("'", "'\\''")}'`;
  return `$'${value.replaceAll(/[\\']/g, '\\$&').replaceAll('\n', '\\n')}'`;
}

export const quoteIfNeeded = (arg: string): string => (/^[\w./:-][\w./:=,-]*$/.test(arg) ? arg : shellQuote(arg));

/** Returns `NAME='value'` for each entry. Numbers have no quotes. */
export const formatShellAssignments = (values: Readonly<Record<string, string | number>>): string =>
  Object.entries(values)
    .map(([name, value]) => `${name}=${typeof value === 'number' ? value : shellQuote(value)}`)
    .join(' ');

/**
 * A template tag for literal bash. Write `$\{` for a parameter expansion, which TypeScript would otherwise interpolate.
 * Nothing else needs escaping, and the template accepts no values.
 */
export const bash = (text: TemplateStringsArray): string =>
  text.raw.join('').replaceAll('$\\{', '$'.concat('{')).trim();
