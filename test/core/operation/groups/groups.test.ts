import { expect, test } from 'vitest';
import { listEarlierWaveApplications } from '../../../../core/operation/groups/groups.ts';
import type { Operation } from '../../../../core/operation/operation.ts';

test('the third wave waits for the first, even if the second was left out', () => {
  const members = [
    { application: 'identity', operation: 'first', wave: 1 },
    { application: 'shop', operation: 'third', wave: 3 },
  ];
  const third = { id: 'third', request: { group: { members } } } as unknown as Operation;
  expect(listEarlierWaveApplications(third)).toEqual(['identity']);
});
