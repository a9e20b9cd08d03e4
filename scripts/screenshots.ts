import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import { installedBrowser, openBrowser, openSandbox, submit } from './drive-browser.ts';

async function takePicture(name: string, subject: Page | Locator): Promise<void> {
  const path = `docs/pictures/${name}.png`;
  // A cursor would make each picture another one.
  await subject.screenshot({ path, caret: 'hide' });
  // The package carries the pictures. With a palette they have a third of the size.
  execFileSync('pngquant', ['--force', '--strip', '--nofs', '--ext', '.png', '64', path]);
  console.log(path);
}

/** Two people promote shop, as docs/on-call/incident.md tells it. */
async function playIncident(page: Page): Promise<void> {
  const findButton = (name: string): Locator => page.getByRole('button', { name });
  const findMessage = (hasText: RegExp): Locator => page.getByRole('article').filter({ hasText }).first();
  await findButton('Lose us-east-1').click();
  await takePicture('alert', findMessage(/shop is down/));
  await findButton('Open promote ...').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText('Data loss').first().waitFor();
  // The dialog changes once more, after Muster's second check of home.
  await page.waitForTimeout(12_000);
  await takePicture('plan', dialog);
  await submit(page, 'us-west-2', 'us-east-1 does not answer');
  await findButton('Approve ...').last().waitFor();
  await page.getByRole('combobox', { name: 'You are' }).selectOption('Bo Larsen');
  await takePicture('approval', page);
  await takePicture('request', findMessage(/APPROVAL NEEDED/));
  await findButton('Approve ...').last().click();
  await submit(page, 'us-west-2');
  await page.waitForTimeout(10_000);
  await takePicture('running', findMessage(/promote of shop to/));
  await page.getByRole('region', { name: 'Debriefing' }).waitFor();
  await page.getByText('20 of 20 users are served').waitFor();
  await takePicture('debriefing', page);
  await takePicture('done', findMessage(/DONE/));
}

async function pictureIncident(page: Page): Promise<void> {
  const sandbox = await openSandbox();
  try {
    await page.goto(`${sandbox.url}?as=ana`);
    await playIncident(page);
  } finally {
    await sandbox.stop();
  }
}

/** The page of `muster audit --demo`, down to the end of its first application. */
async function pictureAudit(page: Page): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'muster-picture-'));
  try {
    const file = join(folder, 'audit.html');
    execFileSync(process.execPath, ['cli/muster.ts', 'audit', '--demo', '--html', file]);
    await page.setContent(readFileSync(file, 'utf8'));
    const next = await page.locator('#application-2').boundingBox();
    await page.setViewportSize({ width: 1100, height: Math.floor(next?.y ?? 800) });
    await takePicture('audit', page);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const [wanted] = process.argv.slice(2);
const subjects = Object.entries({ audit: pictureAudit, incident: pictureIncident }).filter(
  ([name]) => name === (wanted ?? name),
);
if (subjects.length === 0) {
  console.error('usage: npm run screenshots -- [audit|incident]');
  process.exit(2);
}
const executable = installedBrowser();
if (executable === undefined) process.exit(1);
const browser = await openBrowser(executable);
try {
  for (const [, picture] of subjects) {
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    // A busy machine is slow, and a picture can wait.
    page.setDefaultTimeout(180_000);
    await picture(page);
  }
} finally {
  await browser.close();
}
