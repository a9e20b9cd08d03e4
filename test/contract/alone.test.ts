import { expect, test } from 'vitest';
import { getIsolationSuffix } from '../alone.ts';
import { listSources } from './sources.ts';

/**
 * Test files in one process share their modules. A file that replaces a module replaces it for all later files, and
 * their order is arbitrary. A file that loads a module again gets the shared one. So each of these files has a process of
 * its own.
 */
test('a test file that mocks a module, or sets a global for good, runs in isolation', () => {
  const replacing = listSources()
    .filter(({ path }) => path.endsWith('.test.ts'))
    .filter(({ text }) => /^\s*(?:vi\.(?:mock|doMock|resetModules)\(|.*Object\.assign\(globalThis)/m.test(text))
    .map(({ path }) => path);
  expect(replacing.length).toBeGreaterThan(5);
  expect(replacing.filter((path) => getIsolationSuffix(path) === '')).toEqual([]);
});

/**
 * A shared module runs once in a process. A hook at its top would belong to the first test file that imports it. Only the
 * runner's set-up files are loaded again for each test file.
 */
test('only test files register hooks and set timeouts', () => {
  const shared = listSources().filter(({ path }) => /^test\/(?!runner\/)/.test(path) && !path.endsWith('.test.ts'));
  expect(shared.length).toBeGreaterThan(5);
  const registering = shared.filter(({ text }) => /^(?:(?:before|after)(?:Each|All)|vi\.setConfig)\(/m.test(text));
  expect(registering.map(({ path }) => path)).toEqual([]);
});
