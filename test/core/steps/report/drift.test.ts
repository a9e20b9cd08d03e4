import { expect, test } from 'vitest';
import type { Change } from '../../../../core/aws/changes.ts';
import { computeDrift, isSameResourceValue } from '../../../../core/steps/report/drift.ts';
import { parseResource } from '../../acts.ts';

const change = (words: string, before: unknown, after: unknown, region = 'us-west-2'): Change => ({
  resource: parseResource(words),
  region,
  before,
  after,
});
const NOTHING = new Map<string, unknown>();

test('a resource that was changed twice is listed once, with its first and last state', () => {
  const moved = change('global-cluster shop', { writer: 'home' }, { writer: 'standby' });
  const changes = [
    moved,
    change('ecs web', 1, 4),
    { ...moved, before: { writer: 'nowhere' } },
    change('ecs web', 4, 6),
  ];
  expect(computeDrift(changes, NOTHING)).toEqual([
    { ...moved, now: 'not-seen' },
    { ...change('ecs web', 1, 6), now: 'not-seen' },
  ]);
});

test('drift detection treats the same name in two regions as two resources', () => {
  const both = [change('ecs web', 6, 0, 'us-east-1'), change('ecs web', 1, 6)];
  expect(computeDrift(both, NOTHING).map(({ region }) => region)).toEqual(['us-east-1', 'us-west-2']);
});

test('drift detection compares each changed resource with its current state', () => {
  const changes = [
    change('ecs web', { min: 1, desired: 1, max: 2 }, { min: 4, desired: 6, max: 24 }),
    change('flag s3://b/k', 'absent', 'present'),
    change('tasks web', 'task/1', 'replaced'),
  ];
  const read = new Map<string, unknown>([
    ['ecs/web@us-west-2', { min: 4, desired: 7, max: 24 }],
    ['flag/s3://b/k@us-west-2', 'absent'],
  ]);
  expect(computeDrift(changes, read)).toEqual([
    { ...change('ecs web', { min: 1, desired: 1, max: 2 }, { min: 4, desired: 7, max: 24 }), now: 'differs' },
    { ...change('flag s3://b/k', 'absent', 'absent'), now: 'set-back' },
  ]);
});

test.each([
  [
    'a count that scaling moved between the same bounds',
    { min: 1, desired: 1, max: 9 },
    { min: 1, desired: 7, max: 9 },
    true,
  ],
  ['other bounds', { min: 1, desired: 1, max: 9 }, { min: 0, desired: 1, max: 9 }, false],
  ['a count that no scaling moves', { desired: 1 }, { desired: 2 }, false],
  [
    'scaling that is still suspended',
    { min: 1, desired: 1, max: 9 },
    { min: 1, desired: 1, max: 9, suspended: ['x'] },
    false,
  ],
  ['the same writer, with what else was noted', { writer: 'a', copied: 1 }, { writer: 'a' }, true],
  ['another writer', { writer: 'a' }, { writer: null }, false],
  ['a worker’s state in other letters', 'ENABLED', 'Enabled', true],
])('decides whether drift detection treats %s as unchanged: %s', (_, before, now, same) => {
  expect(isSameResourceValue(before, now)).toBe(same);
});
