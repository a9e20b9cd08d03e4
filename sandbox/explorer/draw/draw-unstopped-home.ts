import type { Random } from '../../../simulator/random.ts';
import { PLAIN_ACT, PLAIN_TROUBLE, type PlannedTrouble, type Run } from '../run.ts';
import { pick } from './lots.ts';

/**
 * Turns a few stories into one forced promote whose call fails while home goes on writing, and replication stops. Even
 * draws seldom combine these. The setup stays as it was drawn.
 */
export function withUnstoppedHome(random: Random, run: Run, isPossible: (what: string) => boolean): Run {
  if (run.acts[0]?.operation !== 'move' || !isPossible('cut') || random.next() >= 1 / 12) return run;

  const isReplica = 'replica' in run.setup;
  const stall = pick(random, ['cut', 'cut', isReplica ? 'replica-breaks' : 'replication-stalls']);
  const troubles: PlannedTrouble[] = [
    { ...PLAIN_TROUBLE, what: 'home-fails-60-percent', lasts_min: 25 },
    { what: 'home-changes-fail', at: 'asked', after_s: 0, lasts_min: pick(random, [2, 8, 8]) },
    { what: 'move-call-fails', at: 'preflight', after_s: 0, lasts_min: pick(random, [8, 12]) },
    { what: stall, at: 'promote-database', after_s: pick(random, [30, 120]), lasts_min: 15 },
  ];
  const approve_min = pick(random, [0, 3]);
  return { ...run, acts: [{ ...PLAIN_ACT, method: 'failover', notice_min: 3, approve_min, troubles }] };
}
