import type { SmokeTestConfig } from '../../base/config/drill.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';

/** An HTTP smoke test that moves send too. Messages call it a smoke test, because a page is also a call for help. */
export type Page = Extract<SmokeTestConfig, { kind: 'http' }>;

/** The names of one region's pages. A page with an inconclusive answer, such as 403 or 429, is in neither list. */
export type PageResults = Readonly<Record<'passing' | 'failing', readonly string[]>>;

export const PAGE_TIMEOUT_MS = 5_000;

/**
 * Returns the smoke tests that a move sends. Another host may exist only for drills, a slow test would delay the move,
 * and the health endpoint has its own rules.
 */
export function listPages({ drill, verify }: Pick<ApplicationConfig, 'drill' | 'verify'>): readonly Page[] {
  const health = new URL(verify.healthUrl);
  return (drill?.smokeTests ?? [])
    .filter((test) => test.kind === 'http')
    .filter(({ url, within_ms }) => {
      const { origin, pathname } = new URL(url);
      return origin === health.origin && pathname !== health.pathname && within_ms <= PAGE_TIMEOUT_MS;
    });
}

/** Returns the pages that a move would break. Empty if it would also repair one, which may be its purpose. */
export const listPagesBrokenByMove = (source: PageResults, target: PageResults): readonly string[] =>
  source.failing.some((name) => target.passing.includes(name))
    ? []
    : target.failing.filter((name) => source.passing.includes(name));

const MAX_SHOWN_NAMES = 3;

/** Returns a clause such as `the smoke test checkout fails`. */
export function formatFailedPages(names: readonly string[], verb: 'fail' | 'failed'): string {
  if (names.length === 1) return `the smoke test ${names[0]} ${verb === 'fail' ? 'fails' : verb}`;

  const overflow = names.length > MAX_SHOWN_NAMES ? ` and ${names.length - MAX_SHOWN_NAMES} more` : '';
  return `the smoke tests ${names.slice(0, MAX_SHOWN_NAMES).join(', ')}${overflow} ${verb}`;
}
