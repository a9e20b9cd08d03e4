import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Browser, chromium, type Page } from 'playwright-core';

const MUSTER = fileURLToPath(new URL('../cli/muster.ts', import.meta.url));
const NAMES = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable', 'microsoft-edge'];

/**
 * Returns the browser that CHROMIUM names, or one on the PATH. Without one, CI fails, and a local run says what to
 * install.
 */
export function installedBrowser(): string | undefined {
  const { CHROMIUM, PATH = '', CI } = process.env;
  const found =
    CHROMIUM ??
    PATH.split(delimiter)
      .flatMap((folder) => NAMES.map((name) => join(folder, name)))
      .find(existsSync);
  const missing = 'No browser: install chromium, Chrome or Edge, or name one in CHROMIUM.';
  if (found === undefined && CI !== undefined) throw new Error(missing);
  if (found === undefined) console.warn(missing);
  return found;
}

/** With an empty profile. Only root goes without Chromium's sandbox, since it cannot have one. */
export const openBrowser = (executablePath: string): Promise<Browser> =>
  chromium.launch({ executablePath, chromiumSandbox: process.getuid?.() !== 0 });

/** `muster sandbox --browser` in a process of its own. */
export async function openSandbox(
  ...args: string[]
): Promise<{ readonly url: string; readonly stop: () => Promise<void> }> {
  const options = ['sandbox', '--browser', '--port', '0', ...args];
  const child = spawn(process.execPath, [MUSTER, ...options], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [said] = (await Promise.race([once(child.stdout, 'data'), once(child, 'close')])) as [unknown];
  if (child.exitCode !== null) throw new Error(`the sandbox ended with status ${child.exitCode}`);

  const stop = async (): Promise<void> => {
    child.kill();
    await once(child, 'close');
  };
  return { url: /http:\S+/.exec(String(said))?.[0] ?? '', stop };
}

export async function say(page: Page, line: string): Promise<void> {
  await page.getByRole('textbox', { name: 'Message #incident' }).fill(line);
  await page.keyboard.press('Enter');
}

/** Fills in the text fields of the open dialog, from top to bottom, and submits it until it closes. */
export async function submit(page: Page, ...values: readonly string[]): Promise<void> {
  const fields = page.getByRole('dialog').getByRole('textbox');
  for (const [nth, value] of values.entries()) await fields.nth(nth).fill(value);
  const button = page.locator('dialog .primary');
  // Muster checks a lost region twice, and asks a person who is faster than that to press again.
  while ((await button.count()) > 0) {
    await button.click({ timeout: 1_000 }).catch(() => undefined);
    await page.waitForTimeout(700);
  }
}

/**
 * Reloads the page without its stream from the sandbox. The returned function shows an update and waits for the next frame.
 * Its result is the milliseconds that the page's script and layout took.
 */
export async function replaceStream(page: Page): Promise<(update: object) => Promise<number>> {
  await page.addInitScript('EventSource = class { constructor() { globalThis.stream = this; } close() {} }');
  await page.reload();
  return (update) =>
    page.evaluate<number>(`new Promise((resolve) => {
      const began_ms = performance.now();
      stream.onmessage({ data: ${JSON.stringify(JSON.stringify(update))} });
      document.body.getBoundingClientRect();
      const took_ms = performance.now() - began_ms;
      requestAnimationFrame(() => setTimeout(resolve, 0, took_ms));
    })`);
}
