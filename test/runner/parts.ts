import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { HEAVY_UNIT_FILES } from './heavy-unit-files.ts';
import { getSet } from './sets.ts';

export const SHARDS = ['shard-1', 'shard-2', 'shard-3', 'shard-4'] as const;

/**
 * Each test is in one part. `quick` is `npm test`. `pinned` has the replays whose cause a unit test pins. `privilege` judges the
 * calls that the core and the shards have recorded.
 */
export const PARTS = ['quick', 'core', ...SHARDS, 'pinned', 'privilege'] as const;
export type Part = (typeof PARTS)[number];

/** The environment variable in which test/runner/run.ts names the parts to play. */
export const PARTS_VARIABLE = 'MUSTER_TEST_PARTS';

export const listSelectedParts = (): readonly string[] => process.env[PARTS_VARIABLE]?.split(',') ?? PARTS;

/** The whole operations of `npm test`, by file: a forced and a planned promote, a failback and a drill. */
export const QUICK_SCENARIOS: Readonly<Record<string, RegExp>> = {
  'test/sim/moves/scenarios-muster.test.ts': /^'(home-region-lost|planned)': /,
  'test/sim/moves/failback.test.ts': /^'after-managed-failover' /,
  'test/sim/drills/drill.test.ts': /a drill of a healthy standby passes/,
};

/** Files that every run of CI plays. A single scenario test joins them with the tag `core`. */
export const CORE_FILES = [...HEAVY_UNIT_FILES, 'test/cli/install.slow.test.ts', 'test/infra/deployed.slow.test.ts'];

/** Their tests take a fraction of a second each, so the core plays them too. A file with stories is no such file. */
const CHEAP_FOLDERS = /^test\/sim\/(bad-input|broken-standby)\//;
const PLAYS_STORIES = /\b(tellStory|playRows|playListedScenario)\b/;

const readTests = (file: string): string => readFileSync(join(import.meta.dirname, '../..', file), 'utf8');

const REPLAYS_FILE = 'test/sim/explorer/replays.test.ts';
const PRIVILEGE_FILE = 'test/infra/privilege.slow.test.ts';

/** A set-up or a variable that tests share. They may depend on each other then, so they stay in one shard. */
const SHARED_STATE = /\b(before|after)All\(|^let |^ {0,2}const \w+.* = (new (Map|Set)(<.*>)?\(\)|\[\]);/m;

/**
 * Vitest's own `--shard` gives each shard as many files, but a few tables of scenarios take most of the time. A hash also
 * keeps a test in its shard when others are added, so that no unrelated commit can hide a failure.
 */
const pickShard = (key: string): Part => SHARDS[hash('sha256', key, 'buffer').readUInt8() % SHARDS.length] as Part;

/** Returns the part that has all tests of a file, or undefined for scenarios, which are divided one by one. */
function findPartOfFile(file: string): Part | undefined {
  if (file === PRIVILEGE_FILE) return 'privilege';
  if (CORE_FILES.includes(file)) return 'core';
  if (CHEAP_FOLDERS.test(file) && !PLAYS_STORIES.test(readTests(file))) return 'core';
  const set = getSet(file);
  if (set === 'scenarios') return undefined;
  return set === 'unit' ? 'quick' : pickShard(file);
}

export function getPart(file: string, testName: string, tags: readonly string[]): Part {
  const part = findPartOfFile(file);
  if (part !== undefined) return part;
  if (QUICK_SCENARIOS[file]?.test(testName)) return 'quick';
  if (tags.includes('core')) return 'core';
  if (tags.includes('pinned')) return 'pinned';
  const hasSharedState = SHARED_STATE.test(readTests(file));
  return pickShard(hasSharedState ? file : `${file} ${testName}`);
}

/** Returns the parts that may have a test of this file. The others do not load it. */
export function listPartsOfFile(file: string): readonly Part[] {
  const part = findPartOfFile(file);
  if (part !== undefined) return [part];
  if (file === REPLAYS_FILE) return ['core', ...SHARDS, 'pinned'];
  return file in QUICK_SCENARIOS ? ['quick', 'core', ...SHARDS] : ['core', ...SHARDS];
}
