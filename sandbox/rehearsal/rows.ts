import type { Application } from '../application/application.ts';
import { type Span, union, without } from './spans.ts';

/**
 * Rows of a database: those that a cluster committed in a span of time. One for each millisecond, numbered by it. As spans:
 * a day has 86 million of them.
 */
interface Rows extends Span {
  readonly clusterArn: string;
}

/**
 * Returns every row that users believe is written, by the cluster that committed it. It contains the writes of every
 * region's tasks, and rows that no database has any more.
 */
export function rowsWritten(
  { regions, servedBy }: Pick<Application, 'regions' | 'servedBy'>,
  arnIn: (region: string) => string,
): readonly Rows[] {
  return regions.flatMap(({ region }) =>
    union(servedBy(region)).map((span) => ({ clusterArn: arnIn(region), ...span })),
  );
}

/** Returns the rows that are not in `held`, the contents of a cluster or snapshot (`rds.rowsOf`, `rowsOfSnapshot`). */
export function rowsMissing(rows: readonly Rows[], held: readonly Rows[]): readonly Rows[] {
  return rows.flatMap((row) => {
    const same = held.filter(({ clusterArn }) => clusterArn === row.clusterArn);
    return without([row], same).map((span) => ({ clusterArn: row.clusterArn, ...span }));
  });
}

/** Returns the rows that are also in `held`. */
export function rowsIn(rows: readonly Rows[], held: readonly Rows[]): readonly Rows[] {
  return rowsMissing(rows, rowsMissing(rows, held));
}

export const countRows = (rows: readonly Rows[]): number =>
  rows.reduce((sum, { from_ms, to_ms }) => sum + to_ms - from_ms, 0);
