import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';

const AXE = fileURLToPath(import.meta.resolve('axe-core/axe.min.js'));

/** Returns the findings of axe-core, in light and dark mode. */
export async function listViolations(page: Page): Promise<unknown[]> {
  await page.addScriptTag({ path: AXE });
  const run = () =>
    page.evaluate(`axe.run().then(({ violations }) => violations.map((one) => one.id + ': ' + one.nodes[0].html))`);
  await page.emulateMedia({ colorScheme: 'light' });
  const light = await run();
  await page.emulateMedia({ colorScheme: 'dark' });
  return [light, await run()].flat();
}
