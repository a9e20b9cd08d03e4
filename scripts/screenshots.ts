import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import { installedBrowser, openBrowser, openSandbox, say, submit } from './drive-browser.ts';
import { buildTwelveApplications } from './twelve-applications.ts';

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
  // The picture is about the incident, so it leaves out yesterday's drill reminder, once the page shows Bo's view.
  await page.locator('.at.me', { hasText: 'Bo Larsen' }).first().waitFor();
  await findMessage(/a drill is due/).evaluate((reminder) => reminder.remove());
  await takePicture('approval', page);
  await takePicture('request', findMessage(/APPROVAL NEEDED/));
  await findButton('Approve ...').last().click();
  await submit(page, 'us-west-2');
  await page.waitForTimeout(10_000);
  await takePicture('running', findMessage(/promote of shop to/));
  await page.getByRole('region', { name: 'Debriefing' }).waitFor();
  await page.getByText('20 of 20 users are served').waitFor();
  await findMessage(/DONE/).waitFor();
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

/** Plays in the sandbox of this muster.yaml, as Mia. */
async function playWithConfig(page: Page, yaml: string, play: () => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'muster-picture-'));
  const file = join(folder, 'muster.yaml');
  writeFileSync(file, yaml);

  const sandbox = await openSandbox('--config', file);
  try {
    await page.goto(`${sandbox.url}?as=mia`);
    await page
      .getByRole('button', { name: /^Lose / })
      .first()
      .waitFor();
    await play();
  } finally {
    await sandbox.stop();
    rmSync(folder, { recursive: true });
  }
}

/** Plays in the sandbox of the read replica's example, with the manual's name for the application and the given regions. */
function playWithReplica(page: Page, home: string, standby: string, play: () => Promise<void>): Promise<void> {
  const yaml = readFileSync('examples/configs/replica.yaml', 'utf8')
    .replaceAll(/(?<!listener\/)\bapp\b/g, 'shop')
    .replaceAll('eu-west-1', home)
    .replaceAll('eu-central-1', standby);
  return playWithConfig(page, yaml, play);
}

const pictureBoard = (page: Page): Promise<void> =>
  playWithConfig(page, buildTwelveApplications(), async () => {
    await page.getByRole('button', { name: 'Lose us-east-2' }).click();
    await page
      .getByRole('button', { name: /^Open promote|^Promote group/ })
      .first()
      .waitFor();
    await say(page, '/dr status');
    await takePicture(
      'board',
      page
        .getByRole('article')
        .filter({ hasText: /Only visible to you/ })
        .first(),
    );
  });

/** A plain record with its home in us-east-1 fails the check `needs-home`, which is many teams' first finding. */
const pictureStatus = (page: Page): Promise<void> =>
  playWithReplica(page, 'us-east-1', 'us-west-2', async () => {
    const answers = page.getByRole('article').filter({ hasText: /Only visible to you/ });
    await say(page, '/dr status shop');
    await takePicture('status', answers.nth(0));
    await say(page, '/dr readiness shop');
    await takePicture('finding', answers.nth(1));
  });

async function approveAs(page: Page, person: string, request: Locator, ...values: readonly string[]): Promise<void> {
  await request.waitFor();
  await page.getByRole('combobox', { name: 'You are' }).selectOption(person);
  await request.getByRole('button', { name: 'Approve ...' }).click();
  await page.locator('dialog .primary').waitFor();
  await submit(page, ...values);
}

/** A failback with all three stages, as docs/on-call/failback.md tells it. */
const pictureFailback = (page: Page): Promise<void> =>
  playWithReplica(page, 'eu-west-1', 'eu-central-1', async () => {
    const findMessage = (hasText: RegExp): Locator => page.getByRole('article').filter({ hasText }).first();
    const toggleHome = (): Promise<void> => page.locator('[data-break="eu-west-1"]').click();
    const skipTo = async (hasText: RegExp): Promise<Locator> => {
      await page.locator('[data-speed="60"]').click();
      await findMessage(hasText).waitFor();
      await page.locator('[data-speed="1"]').click();
      // The messages that follow a question would scroll it out of the picture.
      await page.waitForTimeout(8_000);
      return findMessage(hasText);
    };

    await toggleHome();
    await page.getByRole('button', { name: 'Open promote ...' }).click();
    await submit(page, 'eu-central-1', 'eu-west-1 does not answer');
    await approveAs(page, 'Raj Rao', findMessage(/APPROVAL NEEDED/), 'eu-central-1');
    await skipTo(/DONE/);
    await toggleHome();
    // Home needs some minutes to wake up and be fenced.
    await page.locator('[data-speed="60"]').click();
    await page.waitForTimeout(20_000);
    await page.locator('[data-speed="1"]').click();

    await say(page, '/dr failback shop');
    await takePicture('failback-plan', page.getByRole('dialog').filter({ hasText: /Stage 1 of 3/ }));
    await submit(page, 'eu-west-1', 'eu-west-1 is healthy again');
    await approveAs(page, 'Mia Berg', findMessage(/APPROVAL NEEDED.*Stage 1 of 3/s));

    const deletion = await skipTo(/APPROVAL NEEDED.*Stage 2 of 3/s);
    await takePicture('failback-delete', deletion);
    for (const person of ['Mia Berg', 'Zoe Kim']) await approveAs(page, person, deletion, 'shop-db');

    await takePicture('failback-move', await skipTo(/APPROVAL NEEDED.*Stage 3 of 3/s));
  });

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
const subjects = Object.entries({
  audit: pictureAudit,
  incident: pictureIncident,
  status: pictureStatus,
  board: pictureBoard,
  failback: pictureFailback,
}).filter(([name]) => name === (wanted ?? name));
if (subjects.length === 0) {
  console.error('usage: npm run screenshots -- [audit|incident|status|board|failback]');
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
