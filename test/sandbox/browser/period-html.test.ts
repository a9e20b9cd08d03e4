import { expect, test } from 'vitest';
import { renderPeriodPage } from '../../../cli/history/period-html.ts';
import { toPastOperation } from '../../../core/report/history.ts';
import { installedBrowser, openBrowser } from '../../../scripts/drive-browser.ts';
import { endedPromote, TEAM_CONFIG } from '../../core/messages-world.ts';
import { Past } from '../../lambdas/report/past.ts';

const executable = installedBrowser();

test.runIf(executable !== undefined)(
  'the year’s page fits a phone and a laptop, also with its reports open',
  async () => {
    const past = new Past();
    const { report } = await past.report(past.add());
    const targets = { RTO: 'met', RPO: 'not proven' } as const;
    const operation = { ...toPastOperation(endedPromote().operation(), [], TEAM_CONFIG), targets };
    const why = `Start the standby: no access to arn:aws:ecs:us-west-2:111122223333:service/${'shop'.repeat(12)}`;
    const failed = { ...operation, outcome: 'failed', why, reason: `https://example.com/${'a'.repeat(80)}` } as const;
    const period = {
      application: 'a'.repeat(32),
      entries: [operation, failed].map((one) => ({ operation: one, report })),
      readFailures: [],
    };

    const browser = await openBrowser(executable ?? '');
    try {
      for (const width of [390, 1280]) {
        const page = await browser.newPage({ viewport: { width, height: 800 }, bypassCSP: true, offline: true });
        await page.setContent(renderPeriodPage([period], operation.requestedAt, operation.requestedAt));
        expect.soft(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
        await page.evaluate(`for (const details of document.querySelectorAll('details')) details.open = true`);
        expect.soft(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
      }
    } finally {
      await browser.close();
    }
  },
);
