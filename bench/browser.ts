import { installedBrowser, openBrowser, openSandbox, replaceStream, say } from '../scripts/drive-browser.ts';
import { quartiles } from './quartiles.ts';

const ROUNDS = 25;

interface PageRow {
  readonly messages: number;
  /** The median time to edit one message, add another, redraw the timeline and lay out the page. */
  readonly update_ms: number;
}

/** Measures an update of the sandbox page, in channels with the given numbers of messages. */
export async function measurePage(sizes: readonly number[]): Promise<readonly PageRow[]> {
  const executable = installedBrowser();
  if (executable === undefined) process.exit(2);
  const browser = await openBrowser(executable);
  const sandbox = await openSandbox();
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, bypassCSP: true });
    await page.goto(`${sandbox.url}?as=ana`);
    await page.getByRole('region', { name: 'us-east-1' }).waitFor();
    await say(page, '/dr help cost');
    const html = await page.locator('article', { hasText: 'estimates the cost of an outage' }).innerHTML();
    const writes = await page.locator('#writes').innerHTML();
    const rows: PageRow[] = [];
    for (const size of sizes) {
      const show = await replaceStream(page);
      await show({ isWhole: true, messages: Array.from({ length: size }, (_, nth) => ({ ts: `${nth}`, html })) });
      const times_ms: number[] = [];
      for (let round = 0; round < ROUNDS; round += 1) {
        const edited = { ts: `${size + round - 1}`, html: `${html}${round}` };
        const messages = [edited, { ts: `${size + round}`, html }];
        times_ms.push(await show({ messages, parts: { writes: `${writes}${round}` } }));
      }
      rows.push({ messages: size, update_ms: quartiles(times_ms).median });
    }
    return rows;
  } finally {
    await browser.close();
    await sandbox.stop();
  }
}

export function formatPage(rows: readonly PageRow[]): string {
  const formatLine = (...cells: readonly string[]): string => cells.map((cell) => cell.padStart(12)).join('');
  return [
    `An update of the sandbox page. Medians of ${ROUNDS} rounds.`,
    '',
    formatLine('messages', 'median ms', 'x the first'),
    ...rows.map(({ messages, update_ms }) =>
      formatLine(`${messages}`, update_ms.toFixed(1), (update_ms / (rows[0]?.update_ms ?? update_ms)).toFixed(2)),
    ),
    '',
    'Wanted: less than 50 ms with 2,000 messages.',
  ].join('\n');
}
