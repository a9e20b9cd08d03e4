import type { Random } from '../../../simulator/random.ts';
import { type Act, PLAIN_TROUBLE, type Run } from '../run.ts';
import { pick } from './lots.ts';

/** An hour of a run costs 4 CPU seconds, so few people take that long. */
const LATE_DECISION_CHANCE = 1 / 10;

function drawManner(random: Random, act: Act, canObey: boolean): Act {
  if (act.people !== 'approve') return act;
  const isObedient = random.next() < 1 / 4 && canObey;
  // Slow approvers would lower `avoided`, which measures Muster.
  const isSlow = random.next() < 1 / 4 && !act.waitsOut;
  return {
    ...act,
    ...(isObedient && { people: 'obey' }),
    ...(isSlow && { approve_min: pick(random, [1, 2, 3, 4, 5]) }),
  };
}

/** After the loss of home, people may turn to Muster only after an hour, or after they have moved everything by hand. */
function drawFirstReaction(random: Random, act: Act, canMoveByHand: boolean): Act {
  if (!act.isDisaster || act.operation !== 'move') return act;
  const { react_min: _, ...unpaged } = act;
  if (random.next() < LATE_DECISION_CHANCE) return { ...unpaged, notice_min: 60 };
  if (random.next() >= 1 / 2 || !canMoveByHand) return act;
  const move = { what: 'hand:all-moved', ...PLAIN_TROUBLE, after_s: 120 };
  return { ...unpaged, notice_min: 10, troubles: [...act.troubles, move] };
}

/** Varies how the people of a run act. These draws are separate, so a seed keeps its settings and faults. */
export function drawPeople(random: Random, run: Run, canMoveByHand: boolean): Run {
  // Obedient people follow the advice for one application.
  const canObey = run.setup['group'] === undefined;
  const acts = run.acts
    .map((act, nth) => drawManner(random.split(`manner-${nth}`), act, canObey))
    .map((act, nth) => (nth === 0 ? drawFirstReaction(random.split('reaction'), act, canMoveByHand) : act));
  return { ...run, acts };
}

/** Lets a few requesters leave their dialog open while the world changes. The longest time outlasts the dialog's plan. */
export function withOldDialogs(random: Random, run: Run): Run {
  const acts = run.acts.map((act) =>
    random.next() < 1 / 12 ? { ...act, submit_min: pick(random, [3, 8, 14, 17]) } : act,
  );
  return { ...run, acts };
}
