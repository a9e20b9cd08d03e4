import { describe, expect, test } from 'vitest';
import type { NewEvent, PersonLock } from '../../../core/events/events.ts';
import { findLockToRemove } from '../../../core/ledger/person-locks.ts';
import { parseLockOverride } from '../../../core/slack/messages/locks.ts';
import { locked, set } from '../locks.ts';
import { TEAM_CONFIG } from '../messages-world.ts';

const lift = (by: string, of: string): NewEvent => ({ type: 'lock-lifted', by, data: { of, command: `${by}/${of}` } });
const passed: NewEvent = { type: 'lock-passed', by: 'ana', data: { operation: 'promote-shop-1', override: null } };

const said = (locks: readonly PersonLock[]) => locks.map(({ by, reason }) => `${by}: ${reason}`);

describe('locks set by people', () => {
  test('a lock’s reason is truncated to 1,000 characters', () => {
    expect(locked(set('ana', 'x'.repeat(105_000)))[0]?.reason).toHaveLength(1000);
  });
  test.each<[string, readonly NewEvent[], readonly string[]]>([
    ['by two people coexist', [set('ana', 'freeze'), set('bo', 'patches')], ['ana: freeze', 'bo: patches']],
    ['are removed one at a time', [set('ana', 'freeze'), set('bo', 'patches'), lift('chen', 'ana')], ['bo: patches']],
    [
      'keep only each person’s newest lock',
      [set('ana', 'freeze'), set('bo', 'b'), set('ana', 'longer')],
      ['bo: b', 'ana: longer'],
    ],
    [
      'tolerate a repeated unlock',
      [set('ana', 'freeze'), lift('ana', 'ana'), lift('bo', 'ana'), set('ana', 'new')],
      ['ana: new'],
    ],
    ['remain after operations override them', [set('ana', 'freeze'), passed], ['ana: freeze']],
  ])('application locks %s', (_, events, expected) => {
    expect(said(locked(...events))).toEqual(expected);
  });

  test.each([
    ['ana', '', 'ana'],
    ['ana', 'Bo', 'bo'],
    ['chen', '@ana', 'ana'],
    ['chen', 'Ana Souza', 'ana'],
    ['chen', '@ana souza', 'ana'],
    ['chen', 'Ana Souza (ana)', 'ana'],
    ['chen', 'Souza', undefined],
    ['chen', '', undefined],
    ['ana', 'chen', undefined],
    ['ana', 'an', undefined],
  ])('an unlock by %s with the name "%s" removes the lock of %s', (own, named, whose) => {
    const two = locked(set('ana', 'freeze'), set('bo', 'patches'));
    expect(findLockToRemove(TEAM_CONFIG, two, own, named)?.by).toBe(whose);
  });

  test('a name that two owners share removes no lock', () => {
    const person = { name: 'Ana Souza', slack: [], approver: true };
    const two = locked(set('ana', 'freeze'), set('bo', 'patches'));
    const findOwner = (name: string) => findLockToRemove({ people: { ana: person, bo: person } }, two, 'ana', name)?.by;
    expect([findOwner('Ana Souza'), findOwner('Ana Souza (bo)')]).toEqual([undefined, 'bo']);
  });
});

test.each([
  [{ 'override-2': ' home is gone ' }, { blockId: 'override-2', seq: 2, reason: 'home is gone' }],
  [{ reason: 'gone' }, undefined],
])('the dialog values %j are parsed as the lock override %j', (values, expected) => {
  expect(parseLockOverride(values)).toEqual(expected);
});
