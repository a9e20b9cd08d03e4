import type { ApplicationConfig } from '../../core/base/config/schema.ts';

/** A page that one of the team's smoke tests asks for, and what the test expects of it. */
interface Page {
  readonly path: string;
  readonly status: number;
  readonly contains: string | undefined;
}

/** The URLs that an application answers, as its team configured them. Hosts, ports and queries make no difference. */
export interface Pages {
  readonly health: string;
  readonly write: string;
  readonly tested: readonly Page[];
}

/** The default URL paths, for an application without a configuration. */
export const USUAL_PAGES: Pages = { health: '/healthz', write: '/muster/check-write', tested: [] };

/**
 * Returns the URL paths that a healthy application serves. With `lacksTexts`, responses omit the text that the smoke
 * tests expect.
 */
export const pagesOf = ({ verify, drill }: Pick<ApplicationConfig, 'verify' | 'drill'>, lacksTexts = false): Pages => ({
  health: pathOf(verify.healthUrl),
  write: verify.writeUrl === undefined ? USUAL_PAGES.write : pathOf(verify.writeUrl),
  tested: (drill?.smokeTests ?? []).flatMap((test) =>
    test.kind === 'http'
      ? [{ path: pathOf(test.url), status: test.status, contains: lacksTexts ? undefined : test.contains }]
      : [],
  ),
});

const pathOf = (url: string): string => new URL(url).pathname;
