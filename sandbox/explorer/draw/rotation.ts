import type { Random } from '../../../simulator/random.ts';
import type { Act, PlannedTrouble } from '../run.ts';
import { PLAIN_ACT } from '../run.ts';
import { pick, repeat } from './lots.ts';

/** The instants of a take-out or a put-back at which a trouble may begin. */
const MOMENTS = ['before', 'asked', 'scale-out', 'set-rotation', 'set-rotation', 'ended'] as const;

/**
 * Adds a take-out at the start of most runs in which both regions serve. The put-back follows at once, after the other
 * acts, or never.
 */
export function withRotation(random: Random, acts: readonly Act[], troubleKinds: readonly string[]): readonly Act[] {
  const drawTrouble = (): PlannedTrouble => ({
    what: pick(random, [...troubleKinds, 'standby-answers-503']),
    at: pick(random, MOMENTS),
    after_s: pick(random, [0, 0, 20, 90]),
    lasts_min: pick(random, [2, 8, 25]),
  });
  const drawAct = (operation: Act['operation']): Act => ({
    ...PLAIN_ACT,
    operation,
    people: pick(random, [...repeat(5, () => 'approve' as const), 'late', 'decline', 'abort']),
    rest_min: pick(random, [1, 1, 5, 14]),
    troubles: repeat(pick(random, [0, 1, 1, 2]), drawTrouble),
  });
  const [takeOut, putBack] = [drawAct('take-out'), drawAct('put-back')];
  return pick(random, [
    acts,
    [takeOut, putBack],
    [takeOut, putBack, ...acts],
    [takeOut, ...acts, putBack],
    [takeOut, ...acts],
  ]);
}
