/** Returns a function that formats one line of a table, with a column for each of `results`. */
export const createLineFormatter =
  <Result>(results: readonly Result[]) =>
  (title: string, getCell: (result: Result) => number | undefined): string =>
    title.padEnd(46) + results.map((result) => (getCell(result)?.toLocaleString('en-US') ?? '-').padStart(10)).join('');
