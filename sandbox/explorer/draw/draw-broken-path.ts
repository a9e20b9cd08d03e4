import type { Random } from '../../../simulator/random.ts';
import { BROKEN_PAGES } from '../faults/broken-paths.ts';
import { PLAIN_TROUBLE, type Run } from '../run.ts';
import { pick, pickName } from './lots.ts';

/** Breaks a page in one region before a move, or while it runs, in a sixth of the stories. */
export function withBrokenPage(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  const names = Object.keys(BROKEN_PAGES).filter(isPossible);
  const moves = [...run.acts.entries()].filter(([, { operation }]) => ['move', 'live-drill'].includes(operation));
  if (names.length === 0 || moves.length === 0 || random.next() >= 1 / 6) return run;

  const [nth, act] = pick(random, moves);
  const trouble = {
    ...PLAIN_TROUBLE,
    what: pickName(random, names),
    at: pick(random, ['before', 'before', 'before', 'scale-out']),
    lasts_min: act.notice_min + pick(random, [4, 25, 25]),
  };
  return { ...run, acts: run.acts.with(nth, { ...act, troubles: [...act.troubles, trouble] }) };
}
