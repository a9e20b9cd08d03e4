import { expect, test } from 'vitest';
import { API, followReadme, SHOP } from './first-hour.ts';

// Each account has a file, and so a process, of its own: clients keep the address that process.env first gave them.
test('the README leads from the install to a passed drill of ECS with Aurora beside a Lambda API with a table', {
  timeout: 900_000,
}, async () => {
  expect(await followReadme({ shop: SHOP, api: API })).toEqual({ commands: 10, questions: 21, edits: 3 });
});
