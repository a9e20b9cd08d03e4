import { type Cell, lacks } from './cell.ts';
import type { Truth } from './play.ts';

export interface Claim {
  /** Matches the words that people read, and the fields of the JSON. */
  readonly pattern: RegExp;
  readonly isFalse: (truth: Truth, cell: Cell) => boolean;
  /** A cell in which some view must make the claim. So a reworded message cannot outdate the pattern unnoticed. */
  readonly madeIn: string;
  /** The cells in which the list and the Home tab must each make the claim. Null if the board has no words for it. */
  readonly onBoardIn: { readonly list?: string; readonly home?: string } | null;
}

/** In a region without users, failures up to this share count as noise. */
export const NOISE_SHARE = 0.2;
const HEALTHY = 'home/both/503/0';

const inBoth = (cell: string): Claim['onBoardIn'] => ({ list: cell, home: cell });

export const lacksLedger = (cell: Cell): boolean => lacks(cell, 'dynamodb', 'dynamodb-hangs');

/** What a view can say about the application, and when that is false. */
export const CLAIMS = {
  served: {
    pattern:
      /(?<!whether )shop serves users|"canWrite":"all"|Users are served|Both serve users|Served(,| from)|shop passes its health check(\.| in )|Both pass their health checks|Passing the health check(, region| in)/,
    isFalse: ({ failingShare }) => failingShare > 0,
    madeIn: HEALTHY,
    onBoardIn: inBoth(HEALTHY),
  },
  down: {
    pattern: /shop does not serve users|Down: shop|"canWrite":"none"/,
    isFalse: ({ failingShare }) => failingShare < 0.5,
    madeIn: 'home/home/503/100/sns',
    onBoardIn: inBoth('home/home/503/100/sns'),
  },
  partly: {
    pattern: /shop fails for some users|Failing for some: shop|"canWrite":"some"/,
    isFalse: ({ isWell }) => isWell,
    madeIn: 'home/home/503/20+aborted',
    // The list's one request passes or fails, so it shows a partial outage as an open alert.
    onBoardIn: { home: 'home/home/503/20+aborted' },
  },
  alerted: {
    pattern: /Open alert: shop/,
    isFalse: (_, { dependency, outage }) => outage === undefined && dependency === undefined,
    madeIn: 'home/home/503/20+aborted',
    onBoardIn: { list: 'home/home/503/20+aborted' },
  },
  'write-fails': {
    pattern: /test writes? gets? /,
    isFalse: ({ isWell }) => isWell,
    madeIn: 'home/home/writes-500/100',
    onBoardIn: inBoth('home/home/writes-500/100'),
  },
  healthy: {
    pattern: /(?<![Ww]hen )(us-east-2|Home) is healthy|"home":"healthy"/,
    // The watch does not judge home while users are away.
    isFalse: ({ faultShares, isAway }) => faultShares.home > (isAway ? 0.5 : 0),
    madeIn: HEALTHY,
    onBoardIn: null,
  },
  ready: {
    pattern: /shop is ready to|shop: ready|, ready: |^Standby \S+: ready|and are ready|^Ready\.|"answer":"ready"/m,
    isFalse: ({ faultShares, failingShare, isAway }, cell) =>
      !isAway &&
      (cell.users === 'back' ||
        faultShares.standby > NOISE_SHARE ||
        lacksLedger(cell) ||
        lacks(cell, 'ledger-writes', 'rds-hangs') ||
        (failingShare === 0 && lacks(cell, 'lag', 'cloudwatch'))),
    madeIn: HEALTHY,
    onBoardIn: inBoth(HEALTHY),
  },
  'not-ready': {
    pattern: /shop is NOT ready|NOT ready: shop|Standby \S+: NOT ready|shop: NOT READY|"answer":"not-ready"/,
    isFalse: ({ faultShares: { home, standby }, isAway }, { dependency }) =>
      !isAway && home + standby === 0 && !dependency,
    madeIn: 'home/home/503/0/lag',
    onBoardIn: inBoth('home/home/503/0/lag'),
  },
  'back-by-hand': {
    pattern: /without a failback|"isBackByHand":true/,
    isFalse: (_, { users }) => users !== 'back',
    madeIn: 'back/home/503/0/lag',
    onBoardIn: inBoth('back/home/503/0/lag'),
  },
  'can-move': {
    pattern: /You can still promote|move it home with|\[Open (promote|failback) of shop/,
    isFalse: (_, cell) => lacksLedger(cell),
    madeIn: 'home/home/503/100/watch',
    onBoardIn: inBoth('home/home/503/100/sns'),
  },
  'may-deploy': { pattern: /^exit 0/, isFalse: (_, cell) => lacksLedger(cell), madeIn: HEALTHY, onBoardIn: null },
  /** A promote's plan or dialog that does not mention the outage. */
  calm: {
    pattern:
      /^(?!.*(Failed in|Why:|Health checks:|open alert|checks pass|Not known|does not answer|test write gets|api\.\S+ fails)).*REAL promote/s,
    isFalse: ({ failingShare, isAway }) => failingShare > 0 && !isAway,
    madeIn: HEALTHY,
    onBoardIn: null,
  },
} satisfies Record<string, Claim>;
