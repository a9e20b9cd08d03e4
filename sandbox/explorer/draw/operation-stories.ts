import { type Act, PLAIN_ACT, PLAIN_TROUBLE, type PlannedTrouble, type Run } from '../run.ts';

const buildAct = (act: Partial<Act>, ...troubles: PlannedTrouble[]): Act => ({ ...PLAIN_ACT, ...act, troubles });
const planTrouble = (what: string, at: string, after_s = 0): PlannedTrouble => ({
  what,
  ...PLAIN_TROUBLE,
  at,
  after_s,
});

const HOME_WAKES = planTrouble('home-wakes', 'ended');
const STATUS = planTrouble('status', 'ended', 480);

/**
 * Hand-written runs that hit each operation with a fault while it runs, and cover each kind of driver and external
 * tool. A random run cannot guarantee this, because its earlier acts decide whether Muster accepts the command.
 */
export const OPERATION_STORIES: readonly Omit<Run, 'seed'>[] = [
  {
    setup: { trafficDriver: 'accelerator', noRegionHeader: true, bothDials: true },
    acts: [
      buildAct({}, planTrouble('accelerator-fails', 'promote-database')),
      buildAct({}, planTrouble('accelerator-loses-answers', 'promote-database')),
      buildAct({ operation: 'take-out' }, planTrouble('accelerator-loses-answers', 'scale-out')),
    ],
  },
  {
    setup: { driver: 'eks', replica: 'postgres' },
    acts: [
      buildAct({ isDisaster: true }, planTrouble('standby-kubernetes-silent', 'asked')),
      buildAct({ operation: 'unfence', notice_min: 7 }, planTrouble('home-kubernetes-silent', 'asked')),
    ],
  },
  {
    setup: { driver: 'function', switches: 'function' },
    acts: [
      buildAct({ operation: 'drill', rest_min: 8 }, planTrouble('count-driver-flickers', 'asked')),
      buildAct({ operation: 'live-drill' }, planTrouble('switch-driver-silent', 'promote-database')),
    ],
  },
  {
    setup: { traffic: 'latency', servesBoth: true },
    acts: [
      buildAct({ operation: 'take-out' }, planTrouble('route-53-loses-answers', 'asked')),
      buildAct({ operation: 'put-back' }, planTrouble('standby-answers-503', 'asked')),
    ],
  },
  {
    setup: { replica: 'postgres' },
    acts: [
      buildAct({ isDisaster: true }),
      buildAct({ operation: 'reprotect', notice_min: 7 }, planTrouble('rds-loses-answers', 'snapshot-stale')),
    ],
  },
  {
    setup: { traffic: 'alias', replica: 'mysql' },
    acts: [buildAct({ rest_min: 10 }, planTrouble('tool:record-set-back', 'ended', 90), STATUS)],
  },
  {
    setup: { driver: 'eks', replica: 'postgres', trafficDriver: 'function' },
    acts: [
      buildAct({ isDisaster: true, rest_min: 10 }, HOME_WAKES, planTrouble('tool:all-held-back', 'ended', 90), STATUS),
    ],
  },
  {
    setup: { database: 'cluster', switches: 'name' },
    acts: [buildAct({ rest_min: 10 }, planTrouble('tool:switch-set-back', 'ended', 90), STATUS)],
  },
  {
    setup: { driver: 'eks', idleAtZero: true },
    acts: [
      buildAct(
        { isDisaster: true, rest_min: 10 },
        planTrouble('tool:count-held-back', 'scale-out'),
        planTrouble('tool:count-set-back', 'ended', 90),
        STATUS,
      ),
    ],
  },
];
