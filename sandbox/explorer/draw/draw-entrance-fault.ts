import type { Random } from '../../../simulator/random.ts';
import { ENTRANCE_FAULTS, ENTRANCE_RECORD_FAULTS } from '../faults/entrance-faults.ts';
import { type Act, PLAIN_TROUBLE, type Run } from '../run.ts';
import { pick, pickName } from './lots.ts';

/** A changed record set needs a minute to reach the name servers, and another to reach users. */
const SPREAD_MIN = 2;

/** Adds a fault of one entrance to two thirds of the stories that have further entrances. */
export function withEntranceFault(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  const names = Object.keys(ENTRANCE_FAULTS).filter(isPossible);
  if (names.length === 0 || random.next() >= 2 / 3) return run;
  const what = pickName(random, names);
  // Only before the first move are the record sets the team's own, which the fault's end restores.
  const changesRecords = what in ENTRANCE_RECORD_FAULTS;
  const nth = changesRecords ? 0 : pick(random, [...run.acts.keys()]);
  const at = changesRecords ? 'before' : pick(random, ['before', 'before', 'before', 'scale-out', 'verify']);
  const trouble = { ...PLAIN_TROUBLE, what, at, lasts_min: pick(random, [8, 25, 25]) };
  const addTrouble = (act: Act): Act => ({ ...act, troubles: [...act.troubles, trouble] });
  const acts = run.acts.map((act, index) =>
    index === nth ? addTrouble(changesRecords ? delayDisaster(act) : act) : act,
  );
  return { ...run, acts };
}

function delayDisaster(act: Act): Act {
  if (!act.isDisaster) return act;
  const loss = { ...PLAIN_TROUBLE, what: 'home-lost', after_s: SPREAD_MIN * 60, lasts_min: 30 };
  return { ...act, isDisaster: false, notice_min: act.notice_min + SPREAD_MIN, troubles: [...act.troubles, loss] };
}
