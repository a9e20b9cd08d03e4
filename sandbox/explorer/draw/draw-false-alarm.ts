import type { Random } from '../../../simulator/random.ts';
import { FALSE_ALARMS } from '../faults/false-alarms.ts';
import { PLAIN_TROUBLE, type Run } from '../run.ts';
import { pick, pickName } from './lots.ts';

/** Begins a few stories with one of `FALSE_ALARMS`. The rest of the run stays as it was drawn. */
export function withFalseAlarm(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  const names = Object.keys(FALSE_ALARMS).filter(isPossible);
  const [act] = run.acts;
  if (act === undefined || names.length === 0 || random.next() >= 1 / 25) return run;
  const trouble = { ...PLAIN_TROUBLE, what: pickName(random, names), lasts_min: pick(random, [8, 25]) };
  return { ...run, acts: run.acts.with(0, { ...act, troubles: [...act.troubles, trouble] }) };
}
