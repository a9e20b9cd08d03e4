import type { Random } from '../../../simulator/random.ts';
import { CRASHES } from '../faults/crashes.ts';
import { LAGGING_READS } from '../faults/lagging-reads.ts';
import { type Act, PLAIN_TROUBLE, type Run } from '../run.ts';
import { pick, pickName } from './lots.ts';

const CRASH_MOMENTS = ['preflight', 'preflight', 'scale-out', 'promote-database', 'switch-traffic', 'verify'];

/** Crashes the steps of a few moves, more often those of a rescue. Most of their people leave after the approval. */
function drawCrash(random: Random, act: Act): Act {
  if (random.next() >= (act.isDisaster ? 1 / 5 : 1 / 16)) return act;

  const what = pickName(random, Object.keys(CRASHES));
  const crash = { what, at: pick(random, CRASH_MOMENTS), after_s: 0, lasts_min: pick(random, [1, 1, 2, 4, 8]) };
  const people = act.people === 'approve' && random.next() < 3 / 4 ? 'leave' : act.people;
  // A home that returns during the pause makes the move needless.
  const returns = act.isDisaster && random.next() < 1 / 4 ? [{ ...crash, what: 'home-wakes', after_s: 20 }] : [];
  return { ...act, people, troubles: [...act.troubles, crash, ...returns] };
}

function drawLag(random: Random, act: Act): Act {
  if (random.next() >= 1 / 20) return act;

  const lag = { ...PLAIN_TROUBLE, what: pickName(random, Object.keys(LAGGING_READS)), lasts_min: 25 };
  return { ...act, troubles: [...act.troubles, lag] };
}

/** Adds crashes and lagging reads to a few of the acts that `isMove` selects. The rest of the run stays as it was drawn. */
export function withPassingFaults(random: Random, run: Run, isMove: (act: Act) => boolean): Run {
  const acts = run.acts.map((act, nth) =>
    isMove(act) ? drawLag(random.split(`lag-${nth}`), drawCrash(random.split(`crash-${nth}`), act)) : act,
  );
  return { ...run, acts };
}
