import type { Random } from '../../../simulator/random.ts';
import { PLAIN_TROUBLE, type Run } from '../run.ts';
import { pick } from './lots.ts';

/** Makes SNS refuse pages, or takes the subscribers away, from the start of a few runs. The rest of the run stays as it was drawn. */
export function withRefusedPages(random: Random, run: Run): Run {
  const [act] = run.acts;
  const what = ['pages-refused', 'no-subscriber'][Math.floor(random.next() * 12)];
  if (act === undefined || what === undefined) return run;
  const trouble = { ...PLAIN_TROUBLE, what, lasts_min: pick(random, [4, 25]) };
  return { ...run, acts: run.acts.with(0, { ...act, troubles: [...act.troubles, trouble] }) };
}
