import type { Random } from '../../../simulator/random.ts';
import { DENIED_READS } from '../faults/denied-read.ts';
import type { Run } from '../run.ts';
import { pick, pickName } from './lots.ts';

/** Adds a denied read to the act `nth` of a few runs. The rest of the run stays as it was drawn. */
export function withDeniedRead(random: Random, run: Run, nth: number, isPossible: (what: string) => boolean): Run {
  const act = run.acts[nth];
  if (act === undefined || random.next() >= 1 / 10) return run;
  const what = pickName(random, Object.keys(DENIED_READS).filter(isPossible));
  // The denial begins one step early, because a step's first read may be its only one.
  const at = what === 'read-denied:switch-traffic' ? 'switch-listener' : 'preflight';
  const trouble = { what, at, after_s: 0, lasts_min: pick(random, [4, 8]) };
  return { ...run, acts: run.acts.with(nth, { ...act, troubles: [...act.troubles, trouble] }) };
}
