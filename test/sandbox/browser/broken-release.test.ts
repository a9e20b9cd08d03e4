import { expect, onTestFinished, test } from 'vitest';
import { installedBrowser, openBrowser, openSandbox } from '../../../scripts/drive-browser.ts';

const executable = installedBrowser();

test.runIf(executable !== undefined)('a visitor releases a broken version on a phone, and rolls it back', async () => {
  const sandbox = await openSandbox();
  onTestFinished(sandbox.stop);
  const browser = await openBrowser(executable ?? '');
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 390, height: 800 } });
  page.setDefaultTimeout(120_000);
  await page.goto(sandbox.url);
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const log = page.getByRole('log', { name: '#incident' });

  await press('Release a broken version');
  await press('60x');
  await log.getByText('Muster sees only the application fail').waitFor();
  expect(await page.getByRole('region', { name: 'us-east-1' }).innerText()).toContain('Requests fail');

  await press('Roll back');
  await log.getByText('shop is healthy again').first().waitFor();
  expect(await log.innerText()).not.toContain('roll back first');
});
