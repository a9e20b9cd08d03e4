import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { Side } from '../../../core/base/side.ts';
import type { Trouble } from '../stage.ts';

/** Returns whether the team tests a quick page beside its health endpoint, as the manual asks. */
function hasTestedPage({ drill, verify }: ApplicationConfig): boolean {
  const health = new URL(verify.healthUrl);
  return (drill?.smokeTests ?? []).some((test) => {
    const url = test.kind === 'http' && test.within_ms <= 5_000 ? new URL(test.url) : undefined;
    return url?.origin === health.origin && url.pathname !== health.pathname;
  });
}

const breakPages = (side: Side, how: number | 'hang'): Trouble => ({
  fits: hasTestedPage,
  begin: ({ app: { application, config } }) => {
    application.pageFaults.set(config[side], () => how);
    return () => application.pageFaults.set(config[side], undefined);
  },
});

/** Every page fails in one region, while the health endpoint and writes work. */
export const BROKEN_PAGES: Readonly<Record<string, Trouble>> = {
  'standby-page-500': breakPages('standby', 500),
  'standby-page-hangs': breakPages('standby', 'hang'),
  'home-page-500': breakPages('home', 500),
};
