import type { Random } from '../../../simulator/random.ts';
import type { PlannedTrouble, Run } from '../run.ts';
import { pick } from './lots.ts';

/** Gives one move of a few runs a busy database. The rest of the run stays as it was drawn. */
export function withBusyDatabase(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  const nth = Math.floor(random.next() * run.acts.length);
  const act = run.acts[nth];
  if (act?.operation !== 'move' || random.next() >= 1 / 8) return run;
  const trouble: PlannedTrouble = {
    what: act.isDisaster ? pick(random, ['aurora-refuses', 'late-failover']) : 'follower-reboots',
    at: act.isDisaster ? 'preflight' : pick(random, ['asked', 'scale-out']),
    after_s: 0,
    lasts_min: pick(random, [4, 8]),
  };
  if (!isPossible(trouble.what)) return run;
  return { ...run, acts: run.acts.with(nth, { ...act, troubles: [...act.troubles, trouble] }) };
}
