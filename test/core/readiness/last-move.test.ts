import { expect, test } from 'vitest';
import type { Operation } from '../../../core/operation/operation.ts';
import { findLastMove } from '../../../core/readiness/last-move.ts';
import { NOW } from './world.ts';

test('a failback counts for as long as SQS can keep its messages, and a promote for the whole stay', () => {
  const move = { id: 'move-1', home: {}, ended: { at: NOW } } as Operation;
  const after = (days: number) => Date.parse(NOW) + days * 86_400_000;
  expect(findLastMove(undefined, false, after(0))).toBeUndefined();
  expect(findLastMove(move, false, after(13.5))).toEqual({ id: 'move-1', from: 'standby' });
  expect(findLastMove(move, false, after(14.5))).toBeUndefined();
  expect(findLastMove(move, true, after(90))).toEqual({ id: 'move-1', from: 'home' });
});
