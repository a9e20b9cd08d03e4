import { expect, onTestFinished, test } from 'vitest';
import { installedBrowser, openBrowser, openSandbox, say, submit } from '../../../scripts/drive-browser.ts';
import { expectInView } from './in-view.ts';

const executable = installedBrowser();

test.runIf(executable !== undefined)(
  'a visitor on a phone follows the page’s steps from /dr status to DONE',
  { timeout: 600_000 },
  async () => {
    const sandbox = await openSandbox();
    onTestFinished(sandbox.stop);
    const browser = await openBrowser(executable ?? '');
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ viewport: { width: 390, height: 800 } });
    page.setDefaultTimeout(120_000);
    await page.goto(sandbox.url);
    const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
    const log = page.getByRole('log', { name: '#incident' });
    const answers = log.getByRole('article').filter({ hasText: 'Only visible to you' });
    const hasSidewaysScroll = () =>
      page.evaluate(`[document.documentElement, document.getElementById('log')].some((one) => one.scrollWidth > 390)`);

    await log.getByRole('button', { name: 'Start drill' }).waitFor();
    expect(await page.getByRole('listitem').first().innerText()).toContain('/dr status');
    await say(page, '/dr status');
    expect(await answers.first().getByRole('heading').innerText()).toMatch(/serve users.*are ready/);

    await press('Lose us-east-1');
    await log.getByText('shop is down').waitFor();
    // A visitor who reads the next step has scrolled past the channel.
    await page.evaluate(`document.getElementById('say').scrollIntoView()`);
    await say(page, '/dr status');
    const board = answers.nth(1);
    expect(await board.getByRole('heading').innerText()).toMatch(/is down/);
    expect((await board.getByRole('heading').boundingBox())?.y).toBeGreaterThan(0);
    expect(await hasSidewaysScroll()).toBe(false);

    await board.getByRole('button', { name: /^Open promote/ }).click();
    await page.getByRole('dialog').getByText('Data loss').first().waitFor();
    await submit(page, 'us-west-2', 'us-east-1 does not answer');
    const request = log.getByRole('article').filter({ hasText: 'APPROVAL NEEDED' }).first();
    await request.waitFor();
    expect(await answers.filter({ has: page.getByRole('button', { name: /^Open promote/ }) }).count()).toBe(1);

    await page.getByRole('combobox', { name: 'You are' }).selectOption('Bo Larsen');
    await answers.first().waitFor({ state: 'detached' });
    await request.getByRole('button', { name: 'Approve ...' }).click();
    await submit(page, 'us-west-2');

    await press('60x');
    await log.getByRole('heading', { name: /^DONE/ }).waitFor({ timeout: 300_000 });
    await log.locator('> article', { hasText: 'Until the failback' }).nth(1).waitFor();
    await expectInView(log.getByRole('heading', { name: /^DONE/ }));
    await expectInView(log.getByText('Downtime:').first());
    await page.getByRole('img', { name: "Users' writes: 20 of 20 users are served" }).waitFor();
    expect(await hasSidewaysScroll()).toBe(false);
  },
);
