import type { Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { installedBrowser, openBrowser, openSandbox, submit } from '../../../scripts/drive-browser.ts';

const executable = installedBrowser();
const REQUEST = ['us-west-2', 'us-east-1 does not answer'];
/** No request waits longer for the second check of home. */
const SECOND_CHECK_MS = 20_000;
const INVITATION = 'has requested this move. Your approval starts it.';

const getLog = (page: Page) => page.getByRole('log', { name: '#incident' });
/** The alert is the oldest message with such a button. */
const getAlertButton = (page: Page) =>
  getLog(page)
    .getByRole('button', { name: /^(Open promote|Approve) \.\.\.$/ })
    .first();
const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

/** Returns Ana's desktop and Bo's phone, once both show the alert of a lost region. */
async function alertTwoPeople(): Promise<readonly [Page, Page]> {
  const sandbox = await openSandbox();
  onTestFinished(sandbox.stop);
  const browser = await openBrowser(executable ?? '');
  onTestFinished(() => browser.close());
  const open = async (person: string, width: number): Promise<Page> => {
    const page = await browser.newPage({ viewport: { width, height: 800 } });
    page.setDefaultTimeout(120_000);
    await page.goto(`${sandbox.url}?as=${person}`);
    return page;
  };
  const [ana, bo] = await Promise.all([open('ana', 1280), open('bo', 390)]);
  await press(ana, 'Lose us-east-1');
  await getAlertButton(bo).waitFor();
  return [ana, bo];
}

/** Muster checks a lost region twice, and asks a person who is faster than that to press again. */
async function requestApproval(page: Page): Promise<void> {
  const button = page.getByRole('button', { name: 'Request approval' });
  const error = page.locator('dialog .error').filter({ hasText: /\w/ });
  await button.click();
  await expect
    .poll(async () => (await button.count()) === 0 || (await error.count()) > 0, { timeout: 60_000 })
    .toBe(true);
  if ((await button.count()) === 0) return;
  await page.waitForTimeout(SECOND_CHECK_MS);
  await button.click();
}

async function confirmAndExpectStart(page: Page): Promise<void> {
  await page.getByRole('dialog').getByText(INVITATION).waitFor();
  await getLog(page)
    .getByRole('heading', { name: /^APPROVAL NEEDED/ })
    .waitFor();
  await submit(page, 'us-west-2');
  await getLog(page)
    .getByRole('heading', { name: /^(RUNNING|DONE)/ })
    .waitFor();
  expect(await page.getByRole('dialog').count()).toBe(0);
}

describe.runIf(executable !== undefined)('two approvers responding to one alert', () => {
  test('a promote starts when two users click the alert’s button one after the other', async () => {
    const [ana, bo] = await alertTwoPeople();
    await getAlertButton(ana).click();
    await submit(ana, ...REQUEST);
    await getAlertButton(bo).click();
    await confirmAndExpectStart(bo);
  });

  test('a promote starts when two users click the alert’s button at the same time', async () => {
    const pages = await alertTwoPeople();
    const [ana] = pages;
    await Promise.all(
      pages.map(async (page) => {
        await getAlertButton(page).click();
        const dialog = page.getByRole('dialog');
        await dialog.getByText('Data loss').first().waitFor();
        for (const [nth, value] of REQUEST.entries()) await dialog.getByRole('textbox').nth(nth).fill(value);
      }),
    );
    await Promise.all(pages.map(requestApproval));
    const countInvitations = () =>
      Promise.all(pages.map((page) => page.getByRole('dialog').getByText(INVITATION).count()));
    await expect.poll(countInvitations, { timeout: 60_000 }).toContain(1);
    const [slower, faster] = (await countInvitations())[0] === 1 ? pages : [pages[1], ana];
    await confirmAndExpectStart(slower);
    expect(await faster.getByRole('dialog').count()).toBe(0);
  });
});
