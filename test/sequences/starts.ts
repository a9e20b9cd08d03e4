import type { Config } from '../../core/base/config/schema.ts';
import type { EventData } from '../../core/events/events.ts';
import { createTerms } from '../../core/plan/terms.ts';
import { withReplica } from '../../sandbox/world/databases.ts';
import { buildPlanAndFacts, buildTestConfig, castVote, getShop, listRequestEvents, timeAt } from '../core/fixture.ts';
import { record } from './ledger.ts';
import { observeFenceState, observeTopology, observeUsers } from './observations.ts';
import { getPromisedLoss_s } from './people.ts';
import { advanceWorld, areTasksRunning, isHomeWriting, NEVER, type World } from './world.ts';

type Situation = Pick<World, 'home'> & Partial<World> & { readonly isArmed?: true };

const APPROVED_AT_S = 75;
const FENCED = { tasksStopAt_s: APPROVED_AT_S };

/** How things stand when the move is approved. A move from a healthy home is planned, and the others are forced. */
const SITUATIONS: Readonly<Record<string, Situation>> = {
  lost: { home: 'lost' },
  workers: { home: 'lost', doUsersStayHome: false, worker: 'service' },
  armed: { home: 'lost', doUsersStayHome: false, worker: 'service', isArmed: true },
  fenced: { home: 'impaired', ...FENCED },
  'fenced-stalled': { home: 'impaired', ...FENCED, isReplicating: false },
  'late-workers': { home: 'impaired', ...FENCED, worker: 'job', homeApis: 'refusing' },
  'fence-refused': { home: 'impaired', homeApis: 'refusing' },
  unfenced: { home: 'impaired', homeApis: 'silent' },
  planned: { home: 'healthy' },
  'replica-lost': { home: 'lost', isReplica: true },
  'replica-fence-refused': { home: 'impaired', homeApis: 'refusing', isReplica: true },
  'replica-planned': { home: 'healthy', ...FENCED, isReplica: true },
};

/** What delays the call: AWS fails, AWS refuses, or an earlier step pauses for four minutes and AWS then fails. */
const DELAYS: Readonly<Record<string, Partial<World>>> = {
  '5xx': { answer: '5xx' },
  busy: { answer: 'busy' },
  paused: { answer: '5xx', stepAwayUntil_s: APPROVED_AT_S + 240 },
};

export interface Start {
  readonly name: string;
  readonly situation: Situation;
}

const COMBINED_STARTS: readonly Start[] = Object.entries(SITUATIONS).flatMap(([name, situation]) =>
  Object.entries(DELAYS).map(([delay, changes]) => ({
    name: `${name}/${delay}`,
    situation: { ...situation, ...changes },
  })),
);

const STALLED = { home: 'impaired', isReplicating: false, answer: '5xx' } as const;

export const STARTS: readonly Start[] = [
  ...COMBINED_STARTS,
  { name: 'fence-leaks/5xx', situation: { ...STALLED, ...FENCED, doesFenceLeak: true } },
  {
    name: 'mysql-fence-refused/5xx',
    situation: { home: 'impaired', homeApis: 'refusing', answer: '5xx', isReplica: true, isMySql: true },
  },
  // The approval comes a second before the loss reaches its limit.
  { name: 'slow-approval/5xx', situation: { ...STALLED, homeApis: 'refusing', approvedAt_s: 120 } },
];

const SCHEDULE = { name: 'shop-reminders', roleName: 'schedules/shop-reminders' };
const JOB = { kind: 'schedule', name: 'reminders', home: SCHEDULE, standby: SCHEDULE };

function createConfig({ isArmed, isReplica, worker }: Situation): Config {
  const parsed = buildTestConfig(({ applications }) => {
    const { services, traffic } = applications.shop as { services: [object, object]; traffic: object };
    if (isArmed) Object.assign(applications.shop, { armed: {}, traffic: { ...traffic, homeCheckId: 'home' } });
    if (worker === 'service') Object.assign(services[1], { worker: true, idle: { min: 0, desired: 0, max: 2 } });
    if (worker === 'job') applications.shop['workers'] = [JOB];
  });

  return isReplica ? { ...parsed, applications: { shop: withReplica(getShop(parsed)) } } : parsed;
}

/** Returns the world at the moment when `promote-database` is due. */
export function createWorld({ name, situation }: Start, trace?: World['trace']): World {
  const aliveUntil_s = situation.home === 'lost' ? -60 : 0;
  const world: World = {
    config: createConfig(situation),
    isReplica: false,
    doUsersStayHome: true,
    streams: new Map(),
    trace,
    path: [name],
    now_s: 0,
    tick: 0,
    appendsInTick: 0,
    isCut: false,
    hasReturned: false,
    homeApis: 'ok',
    tasksStopAt_s: NEVER,
    jobStopsAt_s: NEVER,
    wroteUntil_s: aliveUntil_s,
    wroteUntilLastCheck_s: aliveUntil_s,
    isReplicating: true,
    replicatedUntil_s: aliveUntil_s,
    metric: 'ok',
    lagPoints: [aliveUntil_s, aliveUntil_s - 60].map((at_s) => ({ at_s, lag_s: 0.2 })),
    answer: 'ok',
    triedAt_s: -NEVER,
    stepAwayUntil_s: 0,
    approvedLoss_s: 0,
    approvedAt_s: APPROVED_AT_S,
    isAbortRequested: false,
    ...situation,
  };

  approveMove(world);
  recordEarlierSteps(world);
  world.wasActiveAtLastCheck = isHomeWriting(world);
  return world;
}

function approveMove(world: World): void {
  const { armed } = getShop(world.config);
  const terms = createTerms(world.config, 'promote', 'shop');
  const history = world.home === 'lost' && { since: { outage: timeAt(-50), homeLost: timeAt(-50) } };
  const { plan, facts } = buildPlanAndFacts(world.home, { terms, topology: { ...observeTopology(world), ...history } });

  for (const { event } of listRequestEvents(
    plan,
    { ...facts, users: observeUsers(world) },
    armed ? 'Muster' : 'ana',
    terms,
  ))
    record(world, event);
  if (armed) record(world, { type: 'armed-announced', by: 'muster', data: { via: 'page', at: timeAt(1) } });
  while (world.now_s < world.approvedAt_s) advanceWorld(world);

  const data = { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } } as const;
  record(world, castVote(armed ? 'Muster' : 'bo', armed ? 'armed' : 'approve', world.now_s, plan).event, 'vote');
  record(world, { type: 'approval-decided', by: 'muster', data });
  world.approvedLoss_s = armed ? Math.min(armed.maxLoss_s, plan.maxLoss_s ?? NEVER) : getPromisedLoss_s(plan);
}

function recordEarlierSteps(world: World): void {
  const finish = (data: Omit<EventData['step-done'], 'detail'>): void =>
    record(world, { type: 'step-done', by: `step:${data.step}`, data: { ...data, detail: '' } });

  finish({ step: 'preflight', outcome: 'done' });

  if (!areTasksRunning(world)) finish({ step: 'fence', outcome: 'done', data: { fence: 'fenced' } });
  else if (world.home === 'healthy') finish({ step: 'fence', outcome: 'not-needed' });
  else finish({ step: 'fence', outcome: 'unconfirmed', data: { fence: observeFenceState(world) } });

  if (world.stepAwayUntil_s > 0)
    record(world, {
      type: 'step-noted',
      by: 'step:scale-out',
      data: { step: 'scale-out', note: { kind: 'pause-ended' } },
    });
  finish({ step: 'scale-out', outcome: 'done' });
}
