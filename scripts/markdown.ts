export function renderTable(columns: readonly string[], rows: readonly (readonly string[])[]): string {
  const renderRow = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [renderRow(columns), `|${'---|'.repeat(columns.length)}`, ...rows.map(renderRow)].join('\n');
}

/** Returns the page with generated text in place of everything between `## heading` and the next such heading. */
export function replaceSection(page: string, heading: string, text: string): string {
  const sections = page.split(/^(?=## )/m);
  const index = sections.findIndex((section) => section.startsWith(`## ${heading}\n`));
  if (index < 0) throw new Error(`the page has no section "${heading}" to write into: add that heading again`);
  const section = `## ${heading}\n<!-- npm run docs writes this section. -->\n\n${text}\n\n`;
  return `${sections.with(index, section).join('').trimEnd()}\n`;
}
