import type { Side } from '../../../core/base/side.ts';
import type { Random } from '../../../simulator/random.ts';
import type { ApplicationFault } from '../../application/fault.ts';
import { pickName } from '../draw/lots.ts';
import type { Trouble } from '../stage.ts';
import { failApplication } from './faults.ts';

const WAYS: Readonly<Record<string, ApplicationFault>> = {
  hangs: { how: 'hang' },
  'answers-late': { how: 'late' },
  refuses: { how: 'refuse' },
  ...Object.fromEntries([302, 403, 404, 429, 500, 502, 504].map((status) => [`answers-${status}`, { status }])),
};

/** Returns a fault for each way and share, with a name such as `home-hangs-60-percent`. */
const buildFaults = (side: Side, ...percents: readonly number[]): Record<string, Trouble> =>
  Object.fromEntries(
    percents.flatMap((percent) =>
      Object.entries(WAYS).map(([way, fault]) => [
        `${side}-${way}-${percent}-percent`,
        failApplication(side, { ...fault, share: percent / 100 }),
      ]),
    ),
  );

/** For each fault that answers 503, those that fail the same share of requests in another way. */
const VARIANTS: Readonly<Record<string, Readonly<Record<string, Trouble>>>> = {
  'home-fails-30-percent': buildFaults('home', 30),
  'home-fails-60-percent': buildFaults('home', 60),
  'home-fails-90-percent': buildFaults('home', 90),
  'home-answers-503': buildFaults('home', 100),
  'standby-fails-60-percent': buildFaults('standby', 60),
  'standby-answers-503': buildFaults('standby', 100),
};

export const STANDBY_REQUEST_FAULTS: Readonly<Record<string, Trouble>> = buildFaults('standby', 30, 60, 90, 100);

/** Faults that fail the application's requests in other ways than with 503. */
export const REQUEST_FAULTS: Readonly<Record<string, Trouble>> = Object.assign(
  {},
  ...Object.values(VARIANTS),
  STANDBY_REQUEST_FAULTS,
);

export const listVariants = (what: string): string[] => Object.keys(VARIANTS[what] ?? {});

/** Replaces a third of the faults that answer 503 by a variant, and returns any other name as it is. */
export const drawVariant = (random: Random, what: string): string =>
  what in VARIANTS && random.next() < 1 / 3 ? pickName(random, listVariants(what)) : what;
