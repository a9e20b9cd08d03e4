import { expect, test } from 'vitest';
import { findHeldMembers, type MemberChoice } from '../../../../core/features/groups/shared-databases.ts';
import { requestedPromote } from '../../messages-world.ts';

const { plan, facts } = requestedPromote().operation();
const toMember = (application: string, partners: readonly string[], forced = false): MemberChoice => ({
  plan: { ...plan, application, forced },
  facts: { ...facts, leftBehind: partners.map((name) => ({ part: 'application', name, isOwner: true })) },
});

test('a planned move leaves out a whole chain of shared databases, and nothing else', () => {
  const members = [toMember('admin', ['store']), toMember('store', ['admin', 'ledger']), toMember('blog', [])];
  expect(Object.fromEntries(findHeldMembers(members, ['ledger'], ['admin', 'store', 'blog', 'ledger']))).toEqual({
    store: 'It shares a database with ledger, which is left out.',
    admin: 'It shares a database with store, which is left out.',
  });
});

test('a partner outside the group holds a planned move, and never a forced one', () => {
  const members = [toMember('store', ['ledger']), toMember('admin', ['ledger'], true)];
  expect([...findHeldMembers(members, ['ledger'], ['store', 'admin'])]).toEqual([
    ['store', expect.stringMatching(/not in this group.*`\/dr promote store`/)],
  ]);
});
