import type { Random } from '../../../simulator/random.ts';
import { DRIVER_FAULTS } from '../faults/driver-faults.ts';
import { PLAIN_TROUBLE, type Run } from '../run.ts';
import { pick, pickName } from './lots.ts';

/** Makes Cloudflare fail in the middle of the first act, in two thirds of the stories that use it. */
export function withCloudflareFault(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  const names = Object.keys(DRIVER_FAULTS).filter((name) => name.startsWith('cloudflare-') && isPossible(name));
  const [act] = run.acts;
  if (act === undefined || names.length === 0 || random.next() >= 2 / 3) return run;

  const at = pick(random, ['preflight', 'promote-database', 'switch-traffic', 'verify']);
  const trouble = { ...PLAIN_TROUBLE, what: pickName(random, names), at, lasts_min: pick(random, [5, 25]) };
  return { ...run, acts: run.acts.with(0, { ...act, troubles: [...act.troubles, trouble] }) };
}
