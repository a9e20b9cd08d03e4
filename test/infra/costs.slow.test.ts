import { readFile } from 'node:fs/promises';
import { beforeAll, describe, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import { ROOT } from '../contract/sources.ts';
import { type Bill, billOf, sumOf } from './bill.ts';
import { synthesize } from './template.ts';

let bill: Bill;
let idle: readonly string[];
let page: string;

beforeAll(async () => {
  const config = await loadConfigOrExample();
  await loadArtifacts(config);
  bill = billOf(await synthesize(config), config);
  page = await readFile(`${ROOT}docs/internals/cost-model.md`, 'utf8');
  idle = (/^## Idle, a month\n([\s\S]*?)^## /m.exec(page)?.[1] ?? '').split('\n').filter((line) => /^\| /.test(line));
});

/** The rows of the page between the one that begins so and the one before it that is a heading or a sum. */
function rowsUpTo(sum: string): { readonly above: readonly string[]; readonly sum: string } {
  const end = idle.findIndex((line) => line.startsWith(`| **${sum}`));
  const start = idle.findLastIndex((line, index) => index < end && /^\| (\*\*|what )/.test(line));
  return { above: idle.slice(start + 1, end), sum: idle[end] ?? '' };
}

const MUSTER = 'Muster itself';
const STOP = 'One application with `stop`';

describe('docs/internals/cost-model.md', () => {
  test('cost-model.md contains the cost rows computed from the templates', () => {
    expect(bill.muster.length).toBeGreaterThan(5);
    expect(bill.stop.length).toBeGreaterThan(2);
    const missing = [...bill.muster, ...bill.stop].filter((row) => !idle.includes(row));
    expect(
      missing,
      `write into docs/internals/cost-model.md instead of the rows of the same name:\n${missing.join('\n')}`,
    ).toEqual([]);
  });

  test('cost-model.md has no duplicate rows', () => {
    const names = idle.map((row) => row.split('|')[1]?.trim());
    expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
  });

  test('costs.md and the README quote the totals from cost-model.md', async () => {
    const ends = sumOf([MUSTER, STOP].map((what) => rowsUpTo(what).sum)).split(' to ');
    const [low, high] = ends.map((end) => Math.round(Number(end)));
    const summary = await readFile(`${ROOT}docs/reference/costs.md`, 'utf8');
    expect(summary).toContain(`**Idle: ${low} to ${high} USD a month.`);
    for (const what of [MUSTER, STOP]) expect(summary).toContain(`| ${sumOf(rowsUpTo(what).above)} |`);
    const readme = await readFile(`${ROOT}README.md`, 'utf8');
    expect(readme).toContain(`${low} to ${high} USD a month`);

    const withTwoStops = sumOf([MUSTER, STOP, STOP].map((what) => rowsUpTo(what).sum)).split(' to ');
    const furtherHome = Number(/each further home region \| ([\d.]+)/.exec(summary)?.[1]);
    for (const text of [summary, readme])
      expect(text).toContain(withTwoStops.map((end) => Math.round(Number(end) - furtherHome)).join(' to '));
  });

  test.each([MUSTER, STOP])('the total "%s" equals the sum of the rows above it', (what) => {
    const { above, sum } = rowsUpTo(what);
    const right = `| **${what}** | | | **${sumOf(above)}** |`;
    expect(above.length).toBeGreaterThan(2);
    expect(sum, `write into docs/internals/cost-model.md:\n${right}`).toBe(right);
  });
});

test('the cost total adds single prices, ranges and "under" prices', () => {
  expect(sumOf(['| a | 1 | 0.10 | 1.50 |', '| b | | | 0.25 to 2.00 |', '| c | | | under 0.10 |'])).toBe('1.75 to 3.60');
  expect(sumOf(['| a | | | 1.50 |'])).toBe('1.50');
});
