import type { Random } from '../../../simulator/random.ts';
import { COPIED_VARIABLES } from '../changes/copied-variables.ts';
import { PLAIN_TROUBLE, type Run } from '../run.ts';
import { pick } from './lots.ts';

/** Lets the standby's tasks name home's database in a few runs of one application, before anything else happens. */
export function withCopiedVariables(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  const [act] = run.acts;
  if (act?.operation !== 'move' || ['group', 'partner', 'neighbour'].some((key) => key in run.setup)) return run;
  if (act.troubles.some(({ what }) => what === 'database-restored')) return run;
  const what = pick(random, Object.keys(COPIED_VARIABLES));
  if (!isPossible(what) || random.next() >= 1 / 8) return run;

  const trouble = { ...PLAIN_TROUBLE, what, at: 'before' } as const;
  return { ...run, acts: run.acts.with(0, { ...act, troubles: [trouble, ...act.troubles] }) };
}
