import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { Random } from '../../../simulator/random.ts';
import { needsRoute53 } from '../../world/kinds/traffic.ts';
import { drawVariant, listVariants, STANDBY_REQUEST_FAULTS } from '../faults/request-faults.ts';
import { type Act, PLAIN_ACT, PLAIN_TROUBLE, type PlannedTrouble, type Run } from '../run.ts';
import { drawReaction, pick, pickName, repeat } from './lots.ts';

/**
 * The settings that vary in partial outages. The others cause failures of their own, which would distort the `avoided`
 * figure.
 */
export const PARTIAL_OUTAGE_SETTINGS: readonly string[] = [
  'database',
  'traffic',
  'store',
  'workers',
  'ec2',
  'idleAtZero',
  'listener',
  'drillHost',
  'fence',
  'noPrewarm',
  'notEarly',
  'oneResolver',
  'replica',
  'needsWriter',
  'armed',
  'trafficDriver',
  'closed',
  'secretHeaders',
  'noRegionHeader',
];

const repeatNone = (count: number): undefined[] => repeat(count, () => undefined);
const FAILING_REQUESTS = [
  'home-fails-30-percent',
  'home-fails-60-percent',
  'home-fails-90-percent',
  'home-answers-503',
];
const STANDBY_FAULTS = ['standby-answers-503', 'standby-fails-60-percent', 'tasks-do-not-start'];
const TRAFFIC_DRIVER_FAULTS = ['accelerator-fails', 'switch-driver-silent'];

/** An outage takes one draw from each list. The weights are guesses. */
const LAYERS: Readonly<Record<string, readonly (string | undefined)[]>> = {
  users: [
    ...repeat(3, () => FAILING_REQUESTS).flat(),
    'home-flaps',
    'home-flaps',
    'certificate-expired',
    'home-certificate-expired',
  ],
  apis: [
    ...repeat(2, () => [undefined, 'home-rds-silent', 'home-apis-half-fail', 'home-apis-silent']).flat(),
    'home-ecs-fails',
    'home-compute-apis-fail',
    'home-lambda-fails',
    'home-monitoring-fails',
  ],
  resources: [
    ...repeatNone(8),
    'home-database-upgrades',
    'home-launches-fail',
    'dynamodb-name-gone',
    'home-database-reboots',
  ],
  routing: [...repeatNone(3), 'route-53-silent'],
  drivers: [...repeatNone(3), ...TRAFFIC_DRIVER_FAULTS],
  standby: [...repeatNone(7), ...STANDBY_FAULTS],
};
/** These begin with the first question. */
const IN_SLACK = [...repeatNone(7), 'slack-slow', 'status', 'non-approver-declines'];

/**
 * Draws an act in which home is degraded for a random time and people request a move. `fits` says whether a fault is
 * possible.
 */
export function drawPartialOutage(random: Random, fits: (what: string) => boolean): Act {
  // Long outages are rare here only because they take long to play.
  const long_min = pick(random.split('long'), [30, 30, 30, 120]);
  const lasts_min = pick(random, [20, 20, 20, 45, 45, 45, 70, long_min]);
  const planTrouble = (what: string | undefined, at: PlannedTrouble['at']): PlannedTrouble[] =>
    what !== undefined && fits(what)
      ? [{ what: drawVariant(random.split(what), what), ...PLAIN_TROUBLE, at, lasts_min }]
      : [];
  return {
    ...PLAIN_ACT,
    notice_min: pick(random, [5, 5, 5, 10, 10, 17]),
    ...drawReaction(random.split('page')),
    people: pick(random, [...repeat(9, () => 'approve' as const), 'insist']),
    waitsOut: true,
    troubles: [
      ...Object.entries(LAYERS).flatMap(([layer, names]) => planTrouble(pick(random.split(layer), names), 'before')),
      ...planTrouble(pick(random.split('slack'), IN_SLACK), 'asked'),
    ],
  };
}

/** Gives some acts a standby that fails some or all requests: before users move, while they do, or once they are there. */
export function drawStandbyOutage(random: Random, act: Act): Act {
  if (random.next() >= 1 / 15) return act;
  const what = pickName(random, Object.keys(STANDBY_REQUEST_FAULTS));
  const at = pick(random, ['before', 'before', 'asked', 'promote-database', 'verify', 'ended']);
  return { ...act, troubles: [...act.troubles, { what, at, after_s: 0, lasts_min: pick(random, [8, 25]) }] };
}

export const isPartialOutage = ({ acts }: Run): boolean => acts.some(({ waitsOut }) => waitsOut);

/** Returns whether the standby is well and users can be moved. Only the drawn faults decide that, never what Muster did. */
export function canMoveHelp({ acts }: Run, app: ApplicationConfig): boolean {
  const obstacles = [
    ...STANDBY_FAULTS,
    ...STANDBY_FAULTS.flatMap(listVariants),
    ...TRAFFIC_DRIVER_FAULTS,
    'certificate-expired',
    ...(needsRoute53(app) ? ['route-53-silent', 'home-apis-silent'] : []),
  ];
  return !acts.some(({ troubles }) => troubles.some(({ what }) => obstacles.includes(what)));
}
