import type { Random } from '../../../simulator/random.ts';
import { PLAIN_TROUBLE, type Run } from '../run.ts';
import { pick } from './lots.ts';

/** Deletes the standby's digests at the start of a few runs. The rest of the run stays as it was drawn. */
export function withDeletedDigest(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  const [act] = run.acts;
  if (act === undefined || !isPossible('digest-deleted') || random.next() >= 1 / 16) return run;
  const trouble = { ...PLAIN_TROUBLE, what: 'digest-deleted', lasts_min: pick(random, [8, 25]) };
  return { ...run, acts: run.acts.with(0, { ...act, troubles: [...act.troubles, trouble] }) };
}
