import { expect, test } from 'vitest';
import { followReadme, SHOP } from './first-hour.ts';

// Each account has a file, and so a process, of its own: clients keep the address that process.env first gave them.
test('the README leads from the install to a passed drill of ECS with Aurora', { timeout: 900_000 }, async () => {
  expect(await followReadme({ shop: SHOP })).toEqual({ commands: 10, questions: 20, edits: 2 });
});
