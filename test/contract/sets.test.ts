import { spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join, matchesGlob } from 'node:path';
import { expect, test } from 'vitest';
import { RUNS } from '../../scripts/test.ts';
import { ROOT, sources } from './sources.ts';

/** Each test file with its project, as vitest has them. */
const listed = (): readonly { readonly file: string; readonly projectName: string }[] => {
  const args = ['list', '--filesOnly', '--json'];
  const { stdout } = spawnSync(join(ROOT, 'node_modules/.bin/vitest'), args, { cwd: ROOT, encoding: 'utf8' });
  return JSON.parse(stdout);
};

test('npm test and npm run test:rest together run every test once', () => {
  const files = listed().map(({ file, projectName }) => ({ file: file.slice(ROOT.length), projectName }));
  const taken = (run: readonly string[]): readonly string[] => {
    const patterns = run.flatMap((arg) => /^--project=(.*)/.exec(arg)?.[1] ?? []);
    return files
      .filter(({ projectName }) => patterns.some((one) => matchesGlob(projectName, one)))
      .map((one) => one.file);
  };
  const [quick, themes] = RUNS.quick;
  const [rest] = RUNS.rest;
  expect([...taken(quick), ...taken(rest)].toSorted()).toEqual(
    globSync('{simulator,test}/**/*.test.ts', { cwd: ROOT }).sort(),
  );
  expect(taken(quick)).toContain('test/core/plan/plan.test.ts');
  expect(taken(quick).filter((file) => /^test\/(sim|sandbox\/(browser|fuzz|ports))\/|\.slow\./.test(file))).toEqual([]);
  // The scenarios are in both, by opposite filters.
  expect(taken(themes).filter((file) => !file.startsWith('test/sim/'))).toEqual([]);
  expect([quick, themes, rest].map((run) => run.filter((arg) => arg.startsWith('--tags-filter')))).toEqual([
    [],
    ['--tags-filter=theme'],
    ['--tags-filter=!theme'],
  ]);
});

test('the tag `theme` is used only in test/sim', () => {
  const tagged = sources().filter(({ path, text }) => path.startsWith('test/') && /\btags:.*'theme'/.test(text));
  expect(tagged.length).toBeGreaterThan(10);
  expect(tagged.map(({ path }) => path).filter((path) => !path.startsWith('test/sim/'))).toEqual([]);
});
