import { expect, test } from 'vitest';
import { listEarlierMembers } from '../../../core/config/groups.ts';
import { formatWaveWarning } from '../../../core/evidence/earlier-waves.ts';
import { buildTestConfig } from '../fixture.ts';

test('an application waits for the earlier waves of each of its groups, and of no other', () => {
  const groups = { a: [['one'], ['shop', 'two'], ['three']], b: [['four'], ['shop']], c: [['five'], ['six']] };
  expect(listEarlierMembers({ ...buildTestConfig(), groups }, 'shop')).toEqual([
    { application: 'one', group: 'a' },
    { application: 'four', group: 'b' },
  ]);
});

test('the warning names each awaited application once, and calls a wave away only if that was read', () => {
  const build = (application: string, state: 'home' | 'away' | 'unknown', group = 'a') => ({
    application,
    state,
    group,
  });
  expect(formatWaveWarning([build('one', 'home')])).toBeUndefined();
  expect(formatWaveWarning([build('one', 'away'), build('two', 'home'), build('one', 'away', 'b')])).toBe(
    'Wait until one is home, because an earlier wave of the groups a, b is still away.',
  );
  expect(formatWaveWarning([build('one', 'unknown'), build('two', 'unknown')])).toBe(
    'Wait until one, two are home, because an earlier wave of the group a may still be away.',
  );
});
