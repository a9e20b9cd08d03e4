import type { Random } from '../../../simulator/random.ts';
import { type Act, PLAIN_ACT, PLAIN_TROUBLE, type PlannedTrouble, type Run } from '../run.ts';
import { pick } from './lots.ts';

/** People promote behind a maintenance page, and fail back. The page comes first, while Route 53's API still works. */
function drawMaintenancePage(random: Random): Act[] {
  const page = { ...PLAIN_TROUBLE, what: 'hand:maintenance-page' };
  const outage = { ...PLAIN_TROUBLE, what: pick(random, ['home-lost', 'home-answers-503']), after_s: 30 };
  return [{ ...PLAIN_ACT, notice_min: pick(random, [2, 5]), troubles: [page, outage] }, PLAIN_ACT];
}

/** People take over from a request that no one approves. */
function drawTakeover(random: Random): Act[] {
  const actions = pick(random, [
    ['hand:standby-raised', 'abort'],
    ['hand:standby-raised', 'hand:execution-stopped'],
    ['hand:execution-stopped'],
  ]);
  const gap_s = pick(random, [30, 90]);
  const troubles = actions.map(
    (what, nth): PlannedTrouble => ({ ...PLAIN_TROUBLE, what, at: 'asked', after_s: (nth + 1) * gap_s }),
  );
  return [{ ...PLAIN_ACT, isDisaster: random.next() < 2 / 3, people: 'sleep', troubles }];
}

/** Turns a few stories of a single application into one in which people work beside Muster. The setup stays. */
export function withWorkByHand(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  if (run.acts[0]?.operation !== 'move' || ['group', 'partner', 'neighbour'].some((key) => key in run.setup))
    return run;

  if (random.next() < 1 / 4 && isPossible('hand:maintenance-page'))
    return { ...run, acts: drawMaintenancePage(random) };
  return random.next() < 1 / 12 && isPossible('hand:standby-raised') ? { ...run, acts: drawTakeover(random) } : run;
}
