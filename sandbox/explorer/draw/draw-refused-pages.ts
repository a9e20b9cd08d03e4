import type { Random } from '../../../simulator/random.ts';
import { PLAIN_TROUBLE, type Run } from '../run.ts';
import { pick } from './lots.ts';

/** Makes SNS refuse pages from the start of a few runs. The rest of the run stays as it was drawn. */
export function withRefusedPages(random: Random, run: Run): Run {
  const [act] = run.acts;
  if (act === undefined || random.next() >= 1 / 12) return run;
  const trouble = { ...PLAIN_TROUBLE, what: 'pages-refused', lasts_min: pick(random, [4, 25]) };
  return { ...run, acts: run.acts.with(0, { ...act, troubles: [...act.troubles, trouble] }) };
}
