import type { Random } from '../../../simulator/random.ts';
import type { Run } from '../run.ts';
import { pick } from './lots.ts';

/** Lets Lambda refuse to start one function in a few moves. The rest of the run stays as it was drawn. */
export function withRefusedStart(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  if (!isPossible('home-start-refused')) return run;

  const acts = run.acts.map((act, nth) => {
    const draws = random.split(`act-${nth}`);
    // Only a region that an earlier move has stopped needs a start.
    if (nth === 0 || act.operation !== 'move' || draws.next() >= 1 / 6) return act;

    const what = nth % 2 === 0 ? 'standby-start-refused' : 'home-start-refused';
    const trouble = { what, at: 'before', after_s: 0, lasts_min: pick(draws, [8, 30]) };
    return { ...act, troubles: [...act.troubles, trouble] };
  });
  return { ...run, acts };
}
