import type { ApplicationConfig } from '../base/config/schema.ts';
import { type CheckOutcome, fail } from '../checks/check.ts';
import { formatFindingId } from '../checks/finding-ids.ts';

export const listOneRegionTables = ({ data = [] }: ApplicationConfig): readonly string[] =>
  data.flatMap((store) => ('writes' in store && store.writes === 'one-region' ? store.name : []));

/** Returns the failure of an application whose `router` sends users to both regions, or undefined if no table forbids that. */
export function failOneRegionTables(app: ApplicationConfig, router: string, fix: string): CheckOutcome | undefined {
  const tables = listOneRegionTables(app).join(', ');
  if (tables === '') return undefined;
  const what = `${router} sends users to both regions, but only one may write to ${tables} (writes: one-region)`;
  return fail(formatFindingId({ kind: 'serves-both' }), what, fix);
}
