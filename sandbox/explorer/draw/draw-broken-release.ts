import type { Random } from '../../../simulator/random.ts';
import { PLAIN_TROUBLE, type PlannedTrouble, type Run } from '../run.ts';
import { pick } from './lots.ts';

/** About as many events as a promote records until its database has moved. */
const EVENTS = 30;

/**
 * Begins a few stories with a broken release at home. The team rolls it back before the request, while that is open, or
 * after its approval.
 */
export function withBrokenRelease(random: Random, run: Run): Run {
  const [act] = run.acts;
  if (act?.operation !== 'move' || act.isDisaster || random.next() >= 1 / 6) return run;

  const approve_min = act.approve_min || pick(random, [0, 1, 3, 5]);
  const drawUpTo = (most: number): number => 1 + Math.floor(random.next() * most);
  const moment = pick<Partial<PlannedTrouble>>(random, [
    { at: 'before', after_s: drawUpTo(act.notice_min * 60) },
    { at: 'asked', after_s: drawUpTo(approve_min * 60 + 30) },
    { at: pick(random, ['preflight', 'scale-out', 'promote-database']), after_s: pick(random, [0, 20]) },
    { at: drawUpTo(EVENTS) },
  ]);

  const release = { ...PLAIN_TROUBLE, what: 'broken-release', lasts_min: act.notice_min + 25 };
  const rollback = { ...PLAIN_TROUBLE, what: 'release-rolled-back', ...moment };
  return { ...run, acts: run.acts.with(0, { ...act, approve_min, troubles: [...act.troubles, release, rollback] }) };
}
