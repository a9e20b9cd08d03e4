import { isDay } from '../base/calendar.ts';
import type { LedgerRecord } from '../events/events.ts';

/** Secrets that could be used to forge a decision: a state machine's task token, and a dialog's nonce. */
const REDACTED_KEYS = ['token', 'nonce'];
const REDACTION_PLACEHOLDER = '[redacted]';

/**
 * Returns an event and its MAC as one line of JSON, for export. The MAC no longer matches an event with redacted
 * fields, so use `muster ledger verify`, which checks the table itself. Pure.
 */
export const toLedgerExportLine = ({ body, mac }: LedgerRecord): string =>
  JSON.stringify({ ...(JSON.parse(body) as object), mac }, (key, value: unknown) =>
    REDACTED_KEYS.includes(key) && typeof value === 'string' ? REDACTION_PLACEHOLDER : value,
  );

const ISO_INSTANT_PATTERN = /^(\d{4}-\d\d-\d\d)T([01]\d|2[0-3]):[0-5]\d(:[0-5]\d(\.\d{1,3})?)?(Z|[+-]\d\d:\d\d)$/;

/**
 * Converts `2026-12-01` (its beginning, UTC) or `2026-12-01T08:00Z` to the ledger's UTC format. Undefined if there is
 * no such time.
 */
export function parseToUtcIso(input: string): string | undefined {
  if (isDay(input)) return `${input}T00:00:00.000Z`;
  const day = ISO_INSTANT_PATTERN.exec(input)?.[1];
  const at_ms = Date.parse(input);
  return day === undefined || !isDay(day) || Number.isNaN(at_ms) ? undefined : new Date(at_ms).toISOString();
}
