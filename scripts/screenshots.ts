import { execFileSync } from 'node:child_process';
import { installedBrowser, openBrowser, openSandbox, say, submit } from './drive-browser.ts';

/** `npm run screenshots`: two people promote shop, and the README gets its pictures of it. */
const executable = installedBrowser();
if (executable === undefined) process.exit(1);
const sandbox = await openSandbox();
const browser = await openBrowser(executable);
const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
// A busy machine is slow, and a picture can wait.
page.setDefaultTimeout(180_000);
const shoot = async (name: string): Promise<void> => {
  const path = `docs/pictures/${name}.png`;
  // A cursor would make each picture another one.
  await page.screenshot({ path, caret: 'hide' });
  // The package carries the pictures. With a palette they have a third of the size.
  execFileSync('pngquant', ['--force', '--strip', '--nofs', '--ext', '.png', '64', path]);
  console.log(path);
};
await page.goto(`${sandbox.url}?as=ana`);
await page.getByRole('button', { name: 'Lose us-east-1' }).click();
// People need time, and the debriefing shows it: here a second is ten.
await page.waitForTimeout(6_000);
await say(page, '/dr promote shop');
await submit(page, 'us-west-2', 'us-east-1 does not answer');
await page.getByRole('button', { name: 'Approve ...' }).waitFor();
await page.getByRole('combobox', { name: 'You are' }).selectOption('Bo Larsen');
await shoot('approval');
await page.waitForTimeout(4_000);
await page.getByRole('button', { name: 'Approve ...' }).click();
await submit(page, 'us-west-2');
await page.waitForTimeout(12_000);
await shoot('running');
await page.getByRole('region', { name: 'Debriefing' }).waitFor({ timeout: 120_000 });
await page.getByText('20 of 20 users are served').waitFor();
await shoot('debriefing');
await browser.close();
await sandbox.stop();
