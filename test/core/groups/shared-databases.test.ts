import { expect, test } from 'vitest';
import { findHeldMembers, formatHeldReason, listNeededPartners } from '../../../core/groups/shared-databases.ts';
import { requestedPromote, TEAM_CONFIG } from '../messages-world.ts';

const { plan, facts } = requestedPromote().operation();
const toMember = (application: string, partners: readonly string[], forced = false) => ({
  application,
  partners: listNeededPartners(TEAM_CONFIG, {
    plan: { ...plan, application, forced },
    facts: { ...facts, leftBehind: partners.map((name) => ({ part: 'application', name, isOwner: true })) },
  }),
});

function listReasons(id: string, names: readonly string[], members: readonly ReturnType<typeof toMember>[]) {
  const entries = names.map((application) => ({ application, wave: 1, operation: '' }));
  const group = { id, name: 'all', members: entries, leftOut: [] };
  return Object.fromEntries(
    [...findHeldMembers(members, ['ledger'])].map(([name, partner]) => [name, formatHeldReason(group, name, partner)]),
  );
}

test('a planned move leaves out a whole chain of shared databases, and nothing else', () => {
  const members = [toMember('admin', ['store']), toMember('store', ['admin', 'ledger']), toMember('blog', [])];
  expect(listReasons('promote-all', ['admin', 'store', 'blog', 'ledger'], members)).toEqual({
    store: 'It shares a database with ledger, which is left out.',
    admin: 'It shares a database with store, which is left out.',
  });
});

test('a partner outside the group holds a planned move, and never a forced one', () => {
  const members = [toMember('store', ['ledger']), toMember('admin', ['ledger'], true)];
  expect(listReasons('promote-all', ['store', 'admin'], members)).toEqual({
    store: expect.stringMatching(/not in this group.*`\/dr promote store`/),
  });
});

test('a member that its partner keeps out of a wave is offered its own failback', () => {
  expect(listReasons('failback-all', ['store'], [toMember('store', ['ledger'])])).toEqual({
    store: expect.stringMatching(/not in this wave.*`\/dr failback store`/),
  });
});
