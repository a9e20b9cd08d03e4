import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { CORE_FILES, PARTS, PARTS_VARIABLE, QUICK_SCENARIOS, SHARDS } from '../runner/parts.ts';
import { getSet } from '../runner/sets.ts';
import { listSources, ROOT } from './sources.ts';

const FILES = globSync('{simulator,test}/**/*.test.ts', { cwd: ROOT }).sort();
const isScenarioFile = (file: string) => getSet(file) === 'scenarios';

/** Asks vitest itself what it would play. */
function list(parts: readonly string[], ...args: string[]): string[] {
  const json = execFileSync(join(ROOT, 'node_modules/.bin/vitest'), ['list', ...args, '--maxWorkers=1', '--json'], {
    cwd: ROOT,
    encoding: 'utf8',
    env: { ...process.env, [PARTS_VARIABLE]: parts.join() },
    maxBuffer: 2 ** 24,
  });
  const listed: { file: string; name?: string }[] = JSON.parse(json);
  return listed.map(({ file, name = '' }) => `${relative(ROOT, file)} ${name}`.trim()).sort();
}

test('each test file outside test/sim is in exactly one part', () => {
  const byPart = PARTS.map((part) => list([part], '--filesOnly').filter((file) => !isScenarioFile(file)));
  expect(byPart.flat().sort()).toEqual(FILES.filter((file) => !isScenarioFile(file)));
  const [quick = [], core] = byPart;
  expect(quick).toContain('test/core/plan/plan.test.ts');
  expect(quick.filter((file) => /^test\/sandbox\/(browser|fuzz|ports)\/|\.slow\./.test(file))).toEqual([]);
  expect(core).toEqual(CORE_FILES.toSorted());
  expect(byPart.at(-1)).toEqual(['test/infra/privilege.slow.test.ts']);
});

test('npm test, the core, the pinned replays and the shards together have each scenario test once', () => {
  const all = list(PARTS, 'test/sim/');
  expect(new Set(all.map((name) => name.split(' ')[0]))).toEqual(new Set(FILES.filter(isScenarioFile)));
  const [quick = [], core = [], pinned = [], ...shards] = ['quick', 'core', 'pinned', ...SHARDS].map((part) =>
    list([part], 'test/sim/'),
  );
  expect([...quick, ...core, ...pinned, ...shards.flat()].sort()).toEqual(all);

  expect(quick, `one for each of ${Object.values(QUICK_SCENARIOS)}`).toHaveLength(4);
  const replays: { name: string; isCore?: true; pinnedBy?: object }[] = JSON.parse(
    readFileSync(`${ROOT}test/sim/once-failed.json`, 'utf8'),
  );
  expect(replays.filter(({ name, isCore }) => isCore && !core.some((one) => one.endsWith(name)))).toEqual([]);
  expect(pinned.map((one) => one.split(' > ').at(-1)).sort()).toEqual(
    replays.flatMap(({ name, isCore, pinnedBy }) => (pinnedBy && !isCore ? name : [])).sort(),
  );
  for (const shard of shards) expect(shard.length).toBeGreaterThan((0.75 * shards.flat().length) / SHARDS.length);
});

test('the tag `core` is used only in test/sim, because it has no effect elsewhere', () => {
  const tagged = listSources().filter(({ path, text }) => path.startsWith('test/') && /\btags:.*'core'/.test(text));
  expect(tagged.length).toBeGreaterThan(10);
  expect(tagged.map(({ path }) => path).filter((path) => !path.startsWith('test/sim/'))).toEqual([]);
});
