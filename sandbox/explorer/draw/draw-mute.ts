import type { Random } from '../../../simulator/random.ts';
import { MUTES } from '../changes/mutes.ts';
import type { Run } from '../run.ts';
import { pickName } from './lots.ts';

/** Adds a mute to the start of a few runs. The rest of the run stays as it was drawn. */
export function withMute(random: Random, run: Run): Run {
  const [act] = run.acts;
  if (act === undefined || random.next() >= 1 / 10) return run;
  const trouble = { what: pickName(random, Object.keys(MUTES)), at: 'before', after_s: 0, lasts_min: 0 };
  return { ...run, acts: run.acts.with(0, { ...act, troubles: [...act.troubles, trouble] }) };
}
