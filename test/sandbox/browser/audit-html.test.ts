import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { renderAuditPage } from '../../../cli/audit/html/document.ts';
import { installedBrowser, openBrowser } from '../../../scripts/drive-browser.ts';
import { buildApplicationAudit, buildAudit } from '../../cli/audit-results.ts';
import { listViolations } from './accessibility.ts';

const executable = installedBrowser();
const MARKUP_NAME = '"><img src="x"><script>document.title = 1</script>';
const AUDIT = buildAudit('not-ready', [
  buildApplicationAudit(MARKUP_NAME, 'not-ready'),
  buildApplicationAudit('long'.repeat(60), 'unknown'),
  buildApplicationAudit('wiki', 'unknown'),
  buildApplicationAudit('shop', 'ready'),
]);

describe.runIf(executable !== undefined)('the page of an audit in a browser', () => {
  let browser: Browser;
  const open = async (width: number): Promise<Page> => {
    const page = await browser.newPage({ viewport: { width, height: 800 }, bypassCSP: true, offline: true });
    await page.setContent(renderAuditPage(AUDIT));
    return page;
  };
  beforeAll(async () => {
    browser = await openBrowser(executable ?? '');
  });
  afterAll(() => browser.close());

  test.each([390, 1440])('the audit page is accessible at %i px and does not overflow on long names', async (width) => {
    const page = await open(width);
    await page.evaluate(`for (const details of document.querySelectorAll('details')) details.open = true`);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    expect(await listViolations(page)).toEqual([]);
  });

  test('the audit page escapes markup in names and loads no external resource', async () => {
    const page = await open(1440);
    expect(await page.locator('h2 bdi').first().innerText()).toBe(MARKUP_NAME);
    expect(await page.locator('script, [src], [href]:not([href^="#"])').count()).toBe(0);
    expect(await page.locator('style').textContent()).not.toMatch(/url\(|@import/);
  });

  test('the audit page expands collapsed sections when printed', async () => {
    const page = await open(700);
    expect(await page.locator('main').innerText()).not.toContain('assumed for shop');
    await page.emulateMedia({ media: 'print' });
    expect(await page.locator('main').innerText()).toContain('assumed for shop');
  });
});
