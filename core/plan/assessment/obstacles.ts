import type { Refusal } from '../../base/refusals.ts';

const MOVES = ['promote', 'failback', 'take-out', 'put-back', 'reprotect', 'drill'] as const;
/** An operation that a view may offer. `take-out` is that of the standby, because taking home out is a promote. */
export type OfferedMove = (typeof MOVES)[number];

const MOVES_WITH_DATA = MOVES.filter((move) => move !== 'take-out');

/**
 * The moves that each obstacle prevents. If several apply, Muster names the first. A planner does not refuse a move
 * that merely seems not to help, because people may know better.
 */
const PREVENTED_MOVES = {
  /** Muster cannot read its ledger, or AWS denies its calls. */
  'no-access': MOVES,
  /** The observation rests on a single timeout. */
  unconfirmed: MOVES_WITH_DATA,
  'unmovable-records': ['promote'],
  /** People must first choose a database with `keep`, which the status offers. */
  disputed: MOVES_WITH_DATA,
  'unusable-database': ['promote', 'failback', 'put-back'],
  'no-standby': ['promote'],
  'writes-need-check': ['promote', 'failback'],
  /** The standby works, and users are routed to neither region. */
  'routed-nowhere': ['failback'],
  'home-unreachable': ['failback'],
  'dead-address': ['failback'],
  'standby-no-better': ['promote', 'put-back'],
  'home-no-better': ['failback'],
  /** A finding of readiness refuses a move that can wait. Views offer a promote only when it cannot. */
  'planned-refusal': ['failback'],
} as const satisfies Record<string, readonly OfferedMove[]>;

export type Obstacle = keyof typeof PREVENTED_MOVES;

/** Returns the first obstacle that was found and prevents the move. Pure. */
export function findObstacle(
  move: OfferedMove,
  isFound: (obstacle: Obstacle) => boolean,
  doUsersFail: boolean,
): Obstacle | undefined {
  return (Object.keys(PREVENTED_MOVES) as Obstacle[]).find((obstacle) => {
    // While users are down, a failback may be their only way out, and Route 53 may take no repair.
    if (obstacle === 'dead-address' && doUsersFail) return false;
    return isFound(obstacle) && PREVENTED_MOVES[obstacle].some((prevented) => prevented === move);
  });
}

/** Returns a planner's refusal for the first obstacle that prevents the move. Pure. */
export function chooseRefusal(
  move: OfferedMove,
  refusals: { readonly [O in Obstacle]?: Refusal | false | undefined },
  doUsersFail = false,
): Refusal | undefined {
  const obstacle = findObstacle(move, (one) => Boolean(refusals[one]), doUsersFail);
  return (obstacle && refusals[obstacle]) || undefined;
}
