import type { Random } from '../../../simulator/random.ts';
import { ZONE_ROLE_TROUBLES } from '../faults/zone-role.ts';
import { PLAIN_TROUBLE, type Run } from '../run.ts';
import { pick, pickName } from './lots.ts';

/** Makes the zone's role fail in the first act of two thirds of the stories that have one. */
export function withZoneRoleFault(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  const names = Object.keys(ZONE_ROLE_TROUBLES).filter(isPossible);
  const [act] = run.acts;
  if (act === undefined || names.length === 0 || random.next() >= 2 / 3) return run;
  const trouble = { ...PLAIN_TROUBLE, what: pickName(random, names), lasts_min: pick(random, [8, 25]) };
  return { ...run, acts: run.acts.with(0, { ...act, troubles: [...act.troubles, trouble] }) };
}
