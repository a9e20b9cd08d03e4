import type { Random } from '../../../simulator/random.ts';
import { PLAIN_TROUBLE, type Run } from '../run.ts';

/** Adds a route that only home serves before the first move of a few runs. It must not delay or prevent that move. */
export function withUnlistedRoute(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  const [act] = run.acts;
  if (act?.operation !== 'move' || !isPossible('hand:route-added') || random.next() >= 1 / 12) return run;

  const trouble = { ...PLAIN_TROUBLE, what: 'hand:route-added', at: 'before' as const };
  return { ...run, acts: run.acts.with(0, { ...act, troubles: [trouble, ...act.troubles] }) };
}
