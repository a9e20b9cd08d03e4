/**
 * Returns one word for bash, whatever the value contains. Within single quotes, only the next quote has a meaning (Bash
 * reference manual, "Quoting"). It stays on one line, so that it cannot end a block of a page either.
 */
export function shellQuote(value: string): string {
  if (!value.includes('\n')) return `'${value.replaceAll("'", "'\\''")}'`;
  return `$'${value.replaceAll(/[\\']/g, '\\$&').replaceAll('\n', '\\n')}'`;
}

/** Returns `NAME='value'` for each entry. Numbers have no quotes. */
export const formatShellAssignments = (values: Readonly<Record<string, string | number>>): string =>
  Object.entries(values)
    .map(([name, value]) => `${name}=${typeof value === 'number' ? value : shellQuote(value)}`)
    .join(' ');

/**
 * Returns bash as it is written. Only `$\{` needs an escape, because TypeScript would fill in its content. The template
 * takes no values.
 */
export const bash = (text: TemplateStringsArray): string =>
  text.raw.join('').replaceAll('$\\{', '$'.concat('{')).trim();
