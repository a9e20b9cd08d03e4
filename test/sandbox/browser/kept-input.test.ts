import { expect, onTestFinished, test } from 'vitest';
import { installedBrowser, openBrowser, openSandbox, say } from '../../../scripts/drive-browser.ts';

const executable = installedBrowser();

test.runIf(executable !== undefined)(
  'a dialog keeps its input while another lies on top of it',
  { timeout: 300_000 },
  async () => {
    const sandbox = await openSandbox();
    onTestFinished(sandbox.stop);
    const browser = await openBrowser(executable ?? '');
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    page.setDefaultTimeout(120_000);
    await page.goto(`${sandbox.url}?as=ana`);
    await page.getByRole('region', { name: 'us-east-1' }).waitFor();
    await say(page, '/dr promote shop');

    const dialog = page.getByRole('dialog');
    const request = dialog.getByRole('button', { name: 'Request approval' });
    const fields = dialog.getByRole('textbox');
    const force = dialog.getByRole('radio', { name: /by force/ });
    await force.check();
    await dialog.getByText('Method: Failover').waitFor();
    for (const [width, values] of [
      [1280, ['us-west-2', 'a "planned" <move> & more']],
      [390, ['us-we', '']],
    ] as const) {
      await page.setViewportSize({ width, height: 800 });
      for (const [nth, value] of values.entries()) await fields.nth(nth).fill(value);
      await dialog.getByRole('button', { name: 'Show all steps' }).click();
      await request.waitFor({ state: 'detached' });
      await dialog.getByText('rds:FailoverGlobalCluster').waitFor();
      await dialog.locator('[data-close]').click();
      await request.waitFor();

      expect(await Promise.all(values.map((_, nth) => fields.nth(nth).inputValue()))).toEqual(values);
      expect(await force.isChecked()).toBe(true);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    }
  },
);
