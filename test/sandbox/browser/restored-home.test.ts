import { expect, onTestFinished, test } from 'vitest';
import { installedBrowser, openBrowser, openSandbox, say, submit } from '../../../scripts/drive-browser.ts';

const executable = installedBrowser();

test.runIf(executable !== undefined)(
  'the debriefing counts no write to a restored home that no user reached',
  { timeout: 400_000 },
  async () => {
    const sandbox = await openSandbox();
    onTestFinished(() => sandbox.stop());
    const browser = await openBrowser(executable ?? '');
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
    page.setDefaultTimeout(150_000);
    const press = (name: string | RegExp) => page.getByRole('button', { name, exact: true }).last().click();
    const toggleHome = () => page.locator('[data-break="us-east-1"]').click();

    await page.goto(`${sandbox.url}?as=ana`);
    await toggleHome();
    await say(page, '/dr promote shop');
    await page.getByRole('dialog').getByText('Data loss').first().waitFor();
    await submit(page, 'us-west-2', 'us-east-1 is lost');
    await page.getByRole('combobox', { name: 'You are' }).selectOption('Bo Larsen');
    await page.locator('.at.me', { hasText: 'Bo Larsen' }).first().waitFor({ state: 'attached' });
    await press('Approve ...');
    await page.locator('dialog .primary').waitFor();
    await submit(page, 'us-west-2');
    await page.locator('#writes').getByText('Promote the database').first().waitFor({ state: 'attached' });
    // An abort is possible until RDS has begun the failover. An earlier return would let the standby catch up.
    await page.getByRole('button', { name: 'Abort ...' }).first().waitFor({ state: 'detached' });
    await press('10x');
    await page.waitForTimeout(3_000);
    await toggleHome();
    await press('60x');

    const debriefing = page.getByRole('region', { name: 'Debriefing' });
    await debriefing.getByText('of writes lost').waitFor();
    await press('Pause');
    const text = await debriefing.innerText();
    // The lag at the loss is missing, and any seconds in which users were served. Home could have written for minutes.
    expect(text).toMatch(/\n(\d+ ms|[1-9]\d?(\.\d)? s)\nof writes lost/);

    for (const width of [1280, 390]) {
      await page.setViewportSize({ width, height: 900 });
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    }
  },
);
