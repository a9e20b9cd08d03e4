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

/**
 * Returns how a GET of this path fails, or undefined if it does not. The health endpoint, the test write and Route 53's
 * checkers are always spared.
 */
export type PageFault = (path: string) => number | 'hang' | undefined;

export interface PageFaults {
  /** Breaks pages in `region`, independently of its other faults. With undefined they work again. */
  set(region: string, fault: PageFault | undefined): void;
  /** Counts a GET, and returns how it fails. */
  request(region: string, path: string): ReturnType<PageFault>;
  countRequests(region: string): number;
  mayHang(region: string): boolean;
  /** Returns whether the team tests pages, and all of them fail now. */
  doAllFail(region: string): boolean;
}

export function createPageFaults({ health, tested }: Pages): PageFaults {
  const faults = new Map<string, PageFault | undefined>();
  const counts = new Map<string, number>();
  const paths = tested.map(({ path }) => path).filter((path) => path !== health);
  const countRequests = (region: string): number => counts.get(region) ?? 0;
  return {
    set: (region, fault) => {
      faults.set(region, fault);
    },
    request: (region, path) => {
      if (path === health) return undefined;
      counts.set(region, countRequests(region) + 1);
      return faults.get(region)?.(path);
    },
    countRequests,
    mayHang: (region) => faults.get(region) !== undefined,
    doAllFail: (region) => paths.length > 0 && paths.every((path) => faults.get(region)?.(path) !== undefined),
  };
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
