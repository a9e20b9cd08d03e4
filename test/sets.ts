import { globSync } from 'node:fs';
import { join } from 'node:path';
import { getIsolationSuffix } from './alone.ts';

const files = (...patterns: readonly string[]): readonly string[] =>
  globSync(patterns, { cwd: join(import.meta.dirname, '..') }).sort();

/** Whole runs in the simulated world. `npm test` plays those with the tag `theme`, `npm run test:all` the others too. */
const SCENARIOS = new Set(files('test/sim/**/*.test.ts'));

/** `npm test` leaves out real ports, a browser, and every file that is named `*.slow.test.ts`. */
const SLOW = new Set(files('test/sandbox/{browser,fuzz,ports}/**/*.test.ts', '{simulator,test}/**/*.slow.test.ts'));

/** `npm test` plays them only if the simulator has changed. */
const SIMULATOR = new Set(files('simulator/**/*.test.ts').filter((file) => !SLOW.has(file)));

const SETS = { scenarios: SCENARIOS, slow: SLOW, simulator: SIMULATOR };
const setOf = (file: string): string => Object.entries(SETS).find(([, set]) => set.has(file))?.[0] ?? 'quick';

/** Project of vitest -> its test files. Each file is in one. */
export const PROJECTS = new Map<string, readonly string[]>();
for (const file of files('{simulator,test}/**/*.test.ts')) {
  const name = setOf(file) + getIsolationSuffix(file);
  PROJECTS.set(name, [...(PROJECTS.get(name) ?? []), file]);
}
