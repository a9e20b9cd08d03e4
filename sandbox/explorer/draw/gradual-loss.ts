import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { Random } from '../../../simulator/random.ts';
import { PARTIAL_FAULTS } from '../faults/partial-faults.ts';
import { type Act, PLAIN_ACT, PLAIN_TROUBLE, type PlannedTrouble, type Run } from '../run.ts';
import { pick, repeat } from './lots.ts';

/** Any other setting may rightly hold an armed Muster, such as through a finding of readiness. */
const SETTINGS_THAT_ALLOW_ARMED_MOVES = [
  'armed',
  'traffic',
  'database',
  'workers',
  'fence',
  'drains',
  'scalingPolicies',
  'noPrewarm',
  'notEarly',
  'pathBreaks',
  'ec2',
  'needsWriter',
  'drillHost',
  'oneResolver',
  'noRegionHeader',
  'secretHeaders',
  'neighbourDeleted',
  'documentDb',
  'lagFallsToZero',
  'lagFreezes',
];

const isHarmless = ([key, value]: readonly [string, unknown]): boolean =>
  SETTINGS_THAT_ALLOW_ARMED_MOVES.includes(key) || (key === 'store' && value === 'strong-table');

/** Returns whether Muster must move an application with these settings by itself, once home is lost. */
export const allowsArmedMove = (setup: Run['setup']): boolean =>
  'armed' in setup &&
  ['stop-and-check', 'failover'].includes(`${setup['traffic']}`) &&
  Object.entries(setup).every(
    (entry) => isHarmless(entry) || (entry[0] === 'neighbour' && 'neighbourDeleted' in setup),
  );

/** Returns whether a fault is an outage of home alone, in whole or in part. */
export const isHomeOutage = (what: string): boolean =>
  ['home-lost', 'home-answers-503', 'home-apis-silent', 'dynamodb-name-gone'].includes(what) ||
  (what in PARTIAL_FAULTS && what.startsWith('home-'));

/** People come so long after the loss, which is later than `armed-moves` expects Muster's request. */
const NOTICE_MINUTES = 7;

const drawReadiness = (random: Random, within_min: number): PlannedTrouble => ({
  ...PLAIN_TROUBLE,
  what: 'readiness-runs',
  after_s: Math.floor(random.between(0, within_min * 60)),
});

/**
 * Lets home's faults of a partial outage come once or twice, perhaps with short recoveries, before home is lost. The
 * story begins with a run of readiness that leaves a read unanswered.
 */
function drawGradualLoss(random: Random, { troubles }: Act): Act {
  const faults = troubles.map(({ what }) => what).filter(isHomeOutage);
  const lasts_min = pick(random, [3, 3, 5, 12]);
  const recovery_s = pick(random, [0, 0, 30, 55, 90]);
  const spells = recovery_s === 0 ? 1 : pick(random, [1, 2]);
  const period_s = lasts_min * 60 + recovery_s;
  const lost_min = Math.ceil((spells * period_s) / 60);
  const planSpell = (nth: number): PlannedTrouble[] =>
    faults.map((what) => ({ what, at: 'before', after_s: nth * period_s, lasts_min }));
  return {
    ...PLAIN_ACT,
    notice_min: lost_min + NOTICE_MINUTES,
    troubles: [
      { ...PLAIN_TROUBLE, what: 'readiness-read-fails' },
      ...repeat(spells, planSpell).flat(),
      drawReadiness(random, lost_min + 1),
      { what: 'home-lost', at: 'before', after_s: spells * period_s, lasts_min: 25 },
    ],
  };
}

/**
 * For a third of an armed application's runs: a partial outage becomes total, or readiness runs before people come. Unless
 * `keepsSetup`, a total outage drops the settings that may hold Muster, because nearly every drawn setup has one.
 */
export function withGradualLoss(random: Random, run: Run, { armed }: ApplicationConfig, keepsSetup: boolean): Run {
  const [act] = run.acts;
  if (armed === undefined || act === undefined || random.next() >= 1 / 3) return run;
  const first = act.waitsOut
    ? drawGradualLoss(random, act)
    : { ...act, troubles: [...act.troubles, drawReadiness(random, act.notice_min)] };
  const harmless = Object.fromEntries(Object.entries(run.setup).filter(isHarmless));
  const setup = act.waitsOut && !keepsSetup && allowsArmedMove(harmless) ? harmless : run.setup;
  return { ...run, setup, acts: run.acts.with(0, first) };
}
