import { expect, test } from 'vitest';
import type { ApplicationStatus } from '../../../../core/features/status/data.ts';
import { formatStatusList } from '../../../../core/features/status/status-list-message.ts';
import { buildShopStatus } from '../../status-world.ts';

const ready = buildShopStatus({ scene: { verdict: 'healthy', lag: { lag_ms: 12, age_s: 20 } } });
const lost = buildShopStatus();

/** The first `bad` of them have lost their home. */
const fleet = (count: number, bad = 0): readonly ApplicationStatus[] =>
  Array.from({ length: count }, (_, n) => ({ ...(n < bad ? lost : ready), application: `app-${n}` }));
const bullets = (text: string): number => text.split('\n').filter((line) => line.startsWith('• ')).length;

test('the status of 26 applications fits on one page and starts with a summary', () => {
  const text = formatStatusList(fleet(26, 1));
  expect(text).toMatch(
    /^\*26 applications: 1 needs attention, 25 ready to promote\*\n• :warning: \*app-0 does not serve users\.\* us-east-1 does not answer/,
  );
  expect(bullets(text)).toBe(26);
  expect(text).not.toContain('Page');
});

test('100 applications are split evenly into pages, and each says how to get the next', () => {
  const pages = [1, 2, 3, 4].map((page) => formatStatusList(fleet(100, 2), page));
  expect(pages.map(bullets)).toEqual([25, 25, 25, 25]);
  expect(pages[0]).toContain('Page 1 of 4, worst first. `/dr status 2` shows the next.');
  expect(pages[3]).toMatch(/Page 4 of 4, worst first\. `\/dr status app-0` shows one/);
  // Behind the last page there is the last page.
  expect(formatStatusList(fleet(100, 2), 9)).toBe(pages[3]);
});

test.each([26, 100])('status pages list all %i failed applications within Slack’s size limit', (count) => {
  const seen = new Set<string>();
  for (let page = 1; page <= count; page += 1) {
    const text = formatStatusList(fleet(count, count), page);
    expect(text.length).toBeLessThanOrEqual(4_000);
    for (const [name] of text.matchAll(/app-\d+(?= does not serve)/g)) seen.add(name);
  }
  expect(seen.size).toBe(count);
});
