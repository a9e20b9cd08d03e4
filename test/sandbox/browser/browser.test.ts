import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  installedBrowser,
  openBrowser,
  openSandbox,
  replaceStream,
  say,
  submit,
} from '../../../scripts/drive-browser.ts';
import { listViolations } from './accessibility.ts';

const executable = installedBrowser();
const REQUEST = ['us-west-2', 'us-east-1 does not answer'];

/** One world for all of it, in this order: each test goes on where the one before ended. */
describe.runIf(executable !== undefined)(
  'the sandbox page in a browser (skipped without Chromium or another browser)',
  () => {
    let browser: Awaited<ReturnType<typeof openBrowser>>;
    let sandbox: Awaited<ReturnType<typeof openSandbox>>;
    let [ana, bo] = [] as unknown as [Page, Page];
    const open = async (address: string, width = 1280): Promise<Page> => {
      const page = await browser.newPage({ viewport: { width, height: 800 }, bypassCSP: true });
      page.setDefaultTimeout(60_000);
      await page.goto(`${sandbox.url}${address}`);
      // Other tests may have the processor while the page loads.
      await page.getByRole('region', { name: 'us-east-1' }).waitFor({ timeout: 180_000 });
      return page;
    };
    const log = (page: Page) => page.getByRole('log', { name: '#incident' });
    const headed = (page: Page, name: RegExp) => log(page).getByRole('heading', { name }).waitFor();
    const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).last().click();

    beforeAll(async () => {
      sandbox = await openSandbox();
      browser = await openBrowser(executable ?? '');
      [ana, bo] = await Promise.all([open('?as=ana'), open('?as=bo')]);
    });
    afterAll(async () => {
      await browser.close();
      await sandbox.stop();
    });

    test('the first two entries of the person selector are different people', async () => {
      const people = await ana.getByRole('combobox', { name: 'You are' }).locator('option').allInnerTexts();
      expect(people.slice(0, 2)).toEqual(['Ana Souza', 'Bo Larsen']);
    });

    test('a promote can be requested by keyboard alone, and a wrong region shows an error at the field', async () => {
      await press(ana, 'Lose us-east-1');
      await ana.getByRole('region', { name: 'us-east-1' }).getByText('Does not answer').waitFor();
      expect(await ana.getByRole('region', { name: 'us-east-1' }).innerText()).toContain('none served, 20 sent here');
      await say(ana, '/dr promote shop');
      const region = ana.getByRole('dialog').getByRole('textbox').first();
      await ana.getByRole('dialog').getByText('Data loss').first().waitFor();
      expect(await listViolations(ana)).toEqual([]);
      await ana.getByRole('button', { name: '1x', pressed: true }).waitFor();
      // From the dialog over its text to the first field.
      await ana.keyboard.press('Tab');
      await ana.keyboard.press('Tab');
      await ana.keyboard.type('us-west-1');
      await ana.keyboard.press('Tab');
      await ana.keyboard.type('it burns');
      // Over Show all steps and Cancel to the dialog's own button.
      await ana.keyboard.press('Tab');
      await ana.keyboard.press('Tab');
      await ana.keyboard.press('Tab');
      await ana.keyboard.press('Enter');
      await ana.locator('dialog .error').getByText('us-west-1').waitFor();
      expect(await region.evaluate((field) => field.matches(':focus'))).toBe(true);
      expect(await ana.getByRole('dialog').getByRole('textbox').last().inputValue()).toBe('it burns');
      await submit(ana, ...REQUEST);
      await log(bo).getByText('Ana Souza: us-east-1 does not answer').waitFor();
    });

    test('the database writer stays at home when the second approver declines', async () => {
      await bo.getByRole('button', { name: '1x', pressed: true }).waitFor();
      await press(bo, '10x');
      await press(bo, 'Decline ...');
      await submit(bo, 'it is back in a minute');
      await headed(ana, /^DECLINED/);
      // Muster refuses another request until it has restored the capacity.
      await log(ana).getByText('to request it again').first().waitFor();
      expect(await ana.getByRole('region', { name: 'us-east-1' }).getByText('writer').count()).toBe(1);
    });

    test('a promote starts when a second user approves on a phone, not when the requester does', async () => {
      await say(ana, '/dr promote shop');
      await submit(ana, ...REQUEST);
      await press(ana, 'Approve ...');
      await ana.getByRole('dialog').getByText('Bo Larsen').waitFor();
      await ana.keyboard.press('Escape');
      const phone = await open('?as=bo', 390);
      await press(phone, 'Approve ...');
      await submit(phone, 'us-west-2');
      await headed(bo, /^RUNNING/);
      expect(await phone.evaluate('document.documentElement.scrollWidth')).toBe(390);
      await phone.close();
    });

    test('a message sent while the simulation is paused appears when it resumes', async () => {
      await press(ana, 'Pause');
      await bo.getByText('Paused.').waitFor();
      await say(bo, '<b>all well?</b>');
      await bo.getByText('What you did happens when time runs again.').waitFor();
      expect(await log(ana).getByText('all well?').count()).toBe(0);
      await press(ana, '60x');
      await log(ana).getByText('<b>all well?</b>').waitFor();
    });

    test('reloading during a promote keeps the messages, and the summary shows downtime and lost writes', async () => {
      await ana.reload();
      await headed(ana, /^(RUNNING|DONE)/);
      await log(ana).getByText('<b>all well?</b>').waitFor();
      const report = await log(ana).locator('a[href^="/files/"]').first().getAttribute('href');
      const reportText = await (await ana.request.get(`${sandbox.url}${report}`)).text();
      expect(reportText).toContain('SIMULATED promote of shop');
      expect(reportText).not.toContain('REAL');
      const debriefing = ana.getByRole('region', { name: 'Debriefing' });
      await debriefing.getByText(/^Muster \d+ s$/).waitFor();
      expect(await debriefing.innerText()).toMatch(/\d+ min( \d+ s)?\nof downtime.*\d+ ms\nof writes lost/s);
      await ana.getByRole('img', { name: "Users' writes: 20 of 20 users are served" }).waitFor();
      expect(await ana.getByRole('region', { name: 'us-west-2' }).getByText('writer').count()).toBe(1);
      expect(await listViolations(ana)).toEqual([]);
    });

    test('on a phone, region cards keep their labels and no timeline label is clipped', async () => {
      const phone = await open('?as=bo', 390);
      expect(await phone.getByRole('region', { name: 'us-west-2' }).innerText()).toMatch(/Database.*Tasks.*Users/s);
      const cut = `[...document.querySelectorAll('#writes text')].filter((text) => {
      const [own, all] = [text, text.ownerSVGElement].map((one) => one.getBoundingClientRect());
      return own.left < all.left - 1 || own.right > all.right + 1 || text.hasAttribute('fill');
    }).map((text) => text.textContent)`;
      expect(await phone.evaluate(cut)).toEqual([]);
      await phone.close();
    });

    test('a command’s response scrolls into view while a thread is open', async () => {
      await log(ana).locator('summary').last().click();
      await log(ana).evaluate((shown) => shown.scrollTo(0, 0));
      await say(ana, '/dr help cost');
      const answer = log(ana).getByText('estimates the cost of an outage');
      await answer.waitFor();
      await expect.poll(async () => (await answer.boundingBox())?.y, { timeout: 10_000 }).toBeLessThan(740);
    });

    // These two properties keep a long channel fast. `npm run bench -- page` measures the time.
    test('with 2,000 messages, an update changes only its own, and only those near the screen are laid out', async () => {
      const html = await log(ana).locator('article').last().innerHTML();
      const show = await replaceStream(ana);
      await show({ isWhole: true, messages: Array.from({ length: 2_000 }, (_, nth) => ({ ts: `${nth}`, html })) });
      await ana.evaluate(`globalThis.changed = new Set();
        new MutationObserver((records) => {
          for (const { target, addedNodes, removedNodes } of records)
            for (const node of target.id === 'log' ? [...addedNodes, ...removedNodes] : [target])
              changed.add((node.closest ? node : node.parentElement).closest('article').dataset.ts);
        }).observe(document.getElementById('log'), { subtree: true, childList: true, attributes: true, characterData: true })`);
      const edited = { ts: '1999', html: `${html} edited` };
      await show({ messages: [{ ts: '1998', html }, edited, { ts: '2000', html }] });
      expect(await ana.evaluate('[...changed]')).toEqual(['1999', '2000']);
      const laidOut = `[...document.querySelectorAll('#log > article > :first-child')]
        .filter((content) => content.checkVisibility({ contentVisibilityAuto: true })).length`;
      await expect
        .poll(() => ana.evaluate(laidOut), { timeout: 60_000 })
        .toSatisfy((count) => count > 0 && count < 100);
    });

    test('an old message that arrives again returns to its place, below the thread before it', async () => {
      const show = await replaceStream(bo);
      const html = '<p>text</p>';
      await show({
        isWhole: true,
        messages: [
          { ts: '8', html },
          { ts: '10', html },
          { ts: '11', thread: '8', html },
        ],
      });
      await show({
        messages: [
          { ts: '7', html },
          { ts: '9', html },
        ],
      });
      const ids = await bo.evaluate(`[...document.querySelectorAll('#log > [data-ts]')].map(({ id }) => id)`);
      expect(ids).toEqual(['message-7', 'message-8', 'thread-8', 'message-9', 'message-10']);
    });
  },
);
