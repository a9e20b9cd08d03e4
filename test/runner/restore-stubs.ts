import { afterAll, vi } from 'vitest';

/** Runs before every test file. The next file in this process must not inherit its stubs. */
afterAll(() => {
  vi.unstubAllEnvs();
  vi.unstubAllGlobals();
});
