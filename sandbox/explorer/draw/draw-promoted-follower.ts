import type { Random } from '../../../simulator/random.ts';
import type { Run } from '../run.ts';
import { pick } from './lots.ts';

/** Promotes home's follower during a few second moves, which are mostly failbacks. The rest of the run stays as drawn. */
export function withPromotedFollower(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  const what = 'hand:follower-promoted';
  const [first, second] = run.acts;
  if (first?.operation !== 'move' || second?.operation !== 'move' || !isPossible(what) || random.next() >= 1 / 8)
    return run;
  const trouble = { what, at: pick(random, ['await-sync', 'scale-out']), after_s: pick(random, [0, 20]), lasts_min: 2 };
  return { ...run, acts: run.acts.with(1, { ...second, troubles: [...second.troubles, trouble] }) };
}
