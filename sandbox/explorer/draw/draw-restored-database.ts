import type { Random } from '../../../simulator/random.ts';
import { PLAIN_TROUBLE, type Run } from '../run.ts';
import { pick } from './lots.ts';

/** Restores home's database in a few runs of one application: before the first request, or while that is open. */
export function withRestoredDatabase(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  const [act] = run.acts;
  if (act?.operation !== 'move' || ['group', 'partner', 'neighbour'].some((key) => key in run.setup)) return run;
  if (!isPossible('database-restored') || random.next() >= 1 / 8) return run;

  const trouble = { ...PLAIN_TROUBLE, what: 'database-restored', at: pick(random, ['before', 'asked'] as const) };
  return { ...run, acts: run.acts.with(0, { ...act, troubles: [trouble, ...act.troubles] }) };
}
