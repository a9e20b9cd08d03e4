import { posix } from 'node:path';
import { expect, test } from 'vitest';
import { listSources, localImports } from './sources.ts';

const MAX_EXCUSED_TESTS = 20;
const MAX_FILES_PER_FOLDER = 40;

/** Test -> why it imports no module of the folder that it mirrors. */
const EXCUSED: Readonly<Record<string, string>> = {
  'test/core/config/parse.defaults.test.ts': 'The shared fixture calls the parser.',
  'test/core/operation/folds/rounds.test.ts': 'The shared fixture folds the events.',
  'test/core/status/status-message.abandoned-fence.test.ts': 'status-world.ts renders the message.',
  'test/core/status/status-message.detached.test.ts': 'status-world.ts renders the message.',
  'test/lambdas/functions/rules.slow.test.ts': 'Its world in rules/ calls the product.',
  'test/lambdas/slack/notify/failback.test.ts': 'notify-world.ts calls the subject.',
  'test/lambdas/steps/asking.test.ts': 'It checks several steps.',
  'test/lambdas/steps/closed-drill.test.ts': 'It checks several steps.',
  'test/lambdas/steps/observe.test.ts': 'It checks several steps.',
  'test/lambdas/steps/partial-outage.test.ts': 'It checks several steps.',
  'test/lambdas/steps/pinned.test.ts': 'It checks several steps.',
  'test/lambdas/steps/pinned-rights.test.ts': 'It checks several steps.',
  'test/lambdas/steps/worker-services.test.ts': 'It checks several steps.',
  'test/lambdas/traffic/arc/client.test.ts': 'The table of kinds creates the client.',
  'test/lambdas/traffic/record/client.test.ts': 'The table of kinds creates the client.',
  'test/lambdas/traffic/stop/client.test.ts': 'The table of kinds creates the client.',
};

const IMPORTS = new Map(
  listSources()
    .filter(({ path }) => /^test\/(core|lambdas)\//.test(path))
    .map((source) => [source.path, localImports(source)]),
);

/** The imports of a helper in the test's own folder count as the test's. */
function importsMirroredFolder(path: string): boolean {
  const folder = posix.dirname(path);
  return (IMPORTS.get(path) ?? [])
    .flatMap((file) => (posix.dirname(file) === folder ? (IMPORTS.get(file) ?? []) : [file]))
    .some((file) => `test/${posix.dirname(file)}` === folder);
}

test('a test of core or lambdas imports a module of the folder that it mirrors', () => {
  const strays = [...IMPORTS.keys()].filter((path) => path.endsWith('.test.ts') && !importsMirroredFolder(path));
  expect(strays).toEqual(Object.keys(EXCUSED).sort());
  expect(strays.length).toBeLessThanOrEqual(MAX_EXCUSED_TESTS);
});

test(`no folder of test/core or test/lambdas has more than ${MAX_FILES_PER_FOLDER} files`, () => {
  const folders = [...IMPORTS.keys()].map((path) => posix.dirname(path));
  const isCrowded = (folder: string): boolean =>
    folders.filter((other) => other === folder).length > MAX_FILES_PER_FOLDER;
  expect([...new Set(folders)].filter(isCrowded)).toEqual([]);
});
