import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { installedBrowser, openBrowser, openSandbox, say, submit } from '../../../scripts/drive-browser.ts';
import { expectInView } from './in-view.ts';

const executable = installedBrowser();
const REASON = 'this is REAL, and a REAL promote';

/** One phone and one world for all of it, in this order: each test goes on where the one before ended. */
describe.runIf(executable !== undefined)('each control of the page leads on', () => {
  let browser: Browser;
  let sandbox: Awaited<ReturnType<typeof openSandbox>>;
  let page: Page;
  const log = (): Locator => page.getByRole('log', { name: '#incident' });
  const button = (name: string): Locator => page.getByRole('button', { name, exact: true }).last();
  const heading = (name: RegExp): Locator => page.getByRole('heading', { name }).first();
  const choose = (name: string, option: string) => page.getByRole('combobox', { name }).selectOption(option);
  const post = async (act: object): Promise<number> =>
    (await page.request.post(`${sandbox.url}/act`, { data: act })).status();

  beforeAll(async () => {
    sandbox = await openSandbox();
    browser = await openBrowser(executable ?? '');
    page = await browser.newPage({ viewport: { width: 390, height: 800 } });
    page.setDefaultTimeout(120_000);
    await page.goto(`${sandbox.url}?as=ana`);
    await button('Start drill').waitFor();
  });
  afterAll(async () => {
    await browser.close();
    await sandbox.stop();
  });

  test('a phone’s first screen has the guide and the field for its first step', async () => {
    await expectInView(page.locator('#guide'));
    await expectInView(page.getByRole('textbox', { name: 'Message #incident' }));
  });

  test('a plan that was only read does not change the application, and a visitor can choose one', async () => {
    await say(page, '/dr promote blog');
    await page.getByRole('dialog').getByText('Move blog').waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    expect(await heading(/^Users of/).innerText()).toBe('Users of shop');

    await choose('Application', 'blog');
    await heading(/^Users of blog/).waitFor();
    const lose = /Press (Lose \S+),/.exec(await page.locator('#guide').innerText())?.[1] ?? '';
    expect(await button(lose).count()).toBe(1);
    await button('Release a broken version').click();
    await page.getByText('Requests fail').waitFor();
    await button('Roll back').click();
    await button('Release a broken version').waitFor();

    await choose('Application', 'shop');
    await heading(/^Users of shop/).waitFor();
    expect(await page.locator('#writes').textContent()).not.toContain('released');
  });

  test('a request that names an unknown person or fault is refused', async () => {
    expect(await post({ do: 'close', as: 'nobody' })).toBe(409);
    expect(await post({ do: 'break', application: 'shop', what: 'address', isOn: true })).toBe(409);
  });

  test('a line that the sandbox refuses stays in its field, and the page says why', async () => {
    await say(page, 'x'.repeat(70_000));
    await expectInView(page.getByText('Nothing was done: the text is too long'));
    expect(await page.getByRole('textbox', { name: 'Message #incident' }).inputValue()).toHaveLength(70_000);
  });

  test('a dialog opens with its title and its button in view, and names the limit of a long reason', async () => {
    await button('No capacity').click();
    await say(page, '/dr promote shop');
    const dialog = page.getByRole('dialog');
    await dialog.getByText('This is a SIMULATED promote').waitFor();
    await expectInView(dialog.getByRole('heading'));
    await expectInView(button('Request approval'));

    await dialog.getByRole('textbox').first().fill('us-west-2');
    await dialog.getByRole('textbox').last().fill('x'.repeat(4_500));
    await button('Request approval').click();
    await expectInView(dialog.getByText(/Please enter at most \d+ characters/));
  });

  test('only Muster’s label changes from REAL to SIMULATED', async () => {
    await submit(page, 'us-west-2', REASON);
    await heading(/^APPROVAL NEEDED · SIMULATED promote of shop/).waitFor();
    expect(await log().textContent()).toContain(REASON);

    await say(page, 'REAL promote of shop?');
    await log().getByText('REAL promote of shop?').waitFor();
  });

  test('a link to a message scrolls to it, and no link leaves for Slack', async () => {
    await say(page, '/dr status shop');
    const link = log()
      .getByRole('link', { name: /message/ })
      .last();
    await link.click();

    await expectInView(heading(/^APPROVAL NEEDED/));
    expect(page.context().pages()).toHaveLength(1);
    expect(await page.locator('a[href*="slack.com"]').count()).toBe(0);
  });

  test('an abort ends the chart’s unfinished steps, and the debriefing names it once', async () => {
    await choose('You are', 'Bo Larsen');
    await page.locator('.at.me', { hasText: 'Bo Larsen' }).first().waitFor({ state: 'attached' });
    await button('Approve ...').click();
    await page.locator('dialog .primary').waitFor();
    await submit(page);
    await button('60x').click();
    await heading(/^DECISION NEEDED/).waitFor();
    await button('10x').click();
    expect(await page.locator('a[href*="aws.amazon.com"]').count()).toBe(0);

    await button('Abort ...').click();
    await page.locator('dialog .primary').waitFor();
    await submit(page, 'no room');
    const debriefing = page.getByRole('region', { name: 'Debriefing' });
    await debriefing.getByText('The promote was aborted by Bo Larsen: no room.').waitFor();
    await expectInView(heading(/^ABORTED/));

    const steps = await page.locator('#writes text').allTextContents();
    expect(steps).toContainEqual(expect.stringMatching(/^Scale out, stopped after \d+ min/));
    expect(steps.filter((label) => label.endsWith('...'))).toEqual([]);
  });

  test('on the Home tab, the page says that an answer has arrived in the channel', async () => {
    await button('Home').click();
    await button('Refresh').click();
    await post({ do: 'say', as: 'bo', line: '/nope' });
    await expectInView(page.getByText('There is an answer for you in # incident.'));
  });
});
