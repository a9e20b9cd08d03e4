import { expect, test } from 'vitest';
import { listFollowingMoves } from '../../../core/groups/following-moves.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { requestedPromote, TEAM_CONFIG } from '../messages-world.ts';

const base = requestedPromote().operation();
const WAVES = { shop: 1, blog: 1, wiki: 1, mail: 2 };
const group = {
  id: 'promote-all',
  name: 'all',
  members: Object.entries(WAVES).map(([application, wave]) => ({ application, wave, operation: application })),
  leftOut: [],
};

/** Returns an approved, planned move that has passed `preflight`. */
const buildMove = (application: string, partners: readonly string[], changes: object = {}) =>
  ({
    ...base,
    application,
    plan: { ...base.plan, forced: false },
    request: {
      group,
      choices: [{ facts: { leftBehind: partners.map((name) => ({ part: 'application', name })) } }],
    },
    rounds: [{ decision: { outcome: 'approved' } }],
    steps: new Map([['preflight', { status: 'done' }]]),
    ...changes,
  }) as unknown as Operation;

const LEFT = { noReturn: { at: '2026-11-20T03:00:00.000Z' } };
const listNames = (...moves: Operation[]) => listFollowingMoves(TEAM_CONFIG, moves).map((one) => one.application);

test('an abort of the group spares a whole chain of partners once the first has left', () => {
  const chain = [buildMove('blog', ['shop', 'wiki']), buildMove('wiki', ['blog'])];
  expect(listNames(buildMove('shop', ['blog'], LEFT), ...chain)).toEqual(['blog', 'wiki']);
  expect(listNames(buildMove('shop', ['blog']), ...chain)).toEqual([]);
});

test.each([
  ['has no partner', buildMove('blog', [])],
  ['is forced', buildMove('blog', ['shop'], { plan: { ...base.plan, forced: true } })],
  ['has not passed preflight', buildMove('blog', ['shop'], { steps: new Map() })],
  ['waits for an approval', buildMove('blog', ['shop'], { rounds: [{}] })],
  ['is in a later wave', buildMove('mail', ['shop'])],
])('an abort of the group still stops a move that %s', (_, move) => {
  expect(listNames(buildMove('shop', [move.application], LEFT), move)).toEqual([]);
});
