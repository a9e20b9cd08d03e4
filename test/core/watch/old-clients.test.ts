import { expect, test } from 'vitest';
import { findMoveWithOldDatabase } from '../../../core/watch/old-clients.ts';
import { endedPromote, requestedPromote } from '../messages-world.ts';
import { buildPromote } from '../report/lost-rows-promote.ts';

const detach = buildPromote({ data: { by: 'detach', standalone: true } });

test('the old database is watched while a request waits, but not once it is approved', () => {
  expect(findMoveWithOldDatabase([requestedPromote().operation(), detach])).toBe(detach);
  expect(findMoveWithOldDatabase([requestedPromote().approve().operation(), detach])).toBeUndefined();
});

test('the old database is not watched after a failover, or once the fence is lifted', () => {
  const { home } = endedPromote().op('fence-lifted', { cause: 'home-writes', why: '', restores: true }).operation();
  expect(findMoveWithOldDatabase([buildPromote()])).toBeUndefined();
  expect(findMoveWithOldDatabase([{ ...detach, home }])).toBeUndefined();
});
