import type { Locator } from 'playwright-core';
import { expect } from 'vitest';

/** Expects that the whole element is on the screen without scrolling, and that no scrolled box around it clips it. */
export async function expectInView(element: Locator): Promise<void> {
  const measureVisibleShare = (): Promise<number> =>
    element.evaluate(
      new Function(
        'one',
        'return new Promise((resolve) => new IntersectionObserver(([seen]) => resolve(seen.intersectionRatio)).observe(one))',
      ) as () => Promise<number>,
    );
  await expect.poll(measureVisibleShare, { timeout: 20_000 }).toBeGreaterThan(0.98);
}
