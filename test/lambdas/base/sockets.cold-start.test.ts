import { expect, test } from 'vitest';
import { applicationSockets } from '../../../lambdas/base/sockets.ts';

test('a socket that is open elsewhere in the process takes none from this file', async () => {
  // test/runner/cold-start.ts copies only relative imports.
  const shared = await import(new URL('../../../lambdas/base/sockets.ts', import.meta.url).href);
  expect(await shared.applicationSockets.run(async () => applicationSockets.countFreeSlots())).toBe(450);
});
