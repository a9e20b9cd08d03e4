import { parseToUtcIso } from '../../core/report/export.ts';
import { UsageError } from '../usage.ts';

/** Returns the value of `--since` in UTC and ISO 8601. Throws UsageError. */
export function requireDate(input: string): string {
  const at = parseToUtcIso(input);
  if (at === undefined) throw new UsageError(`'${input}' is no date: write it like 2026-12-01 or 2026-12-01T08:00Z`);
  return at;
}
