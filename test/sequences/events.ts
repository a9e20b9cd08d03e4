import { canOfferAbort } from '../../core/approvals/open-choices.ts';
import { getApprovalRule } from '../../core/approvals/rule.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { readOperation } from './ledger.ts';
import { answerQuestion, findOpenRequest, isPaused, requestAbort } from './people.ts';
import { passTime } from './play.ts';
import type { Report } from './properties.ts';
import { type Answer, areTasksRunning, NEVER, type World } from './world.ts';

export interface WorldEvent {
  readonly name: string;
  readonly isPossible: (world: World, operation: Operation) => boolean;
  readonly apply: (world: World, report: Report) => unknown;
}

const change = (changes: Partial<World>) => (world: World) => Object.assign(world, changes);

/** AWS's answers matter only while Muster tries, which it does at least every 30 seconds. */
const isTrying = ({ effect, nextAnswer, now_s, triedAt_s }: World): boolean =>
  now_s - triedAt_s < 35 && nextAnswer === undefined && effect === undefined;

const isFenced = (world: World): boolean => world.home !== 'lost' && !areTasksRunning(world);

const AWS_EVENTS: readonly WorldEvent[] = [
  ...(['5xx', 'busy', 'denied'] satisfies Answer[]).map((answer) => ({
    name: answer,
    isPossible: (world: World) => isTrying(world) && world.answer !== answer,
    apply: change({ answer }),
  })),
  ...(['effect', 'late-effect', 'crash', 'crash-effect'] satisfies Answer[]).map((nextAnswer) => ({
    name: nextAnswer,
    isPossible: isTrying,
    apply: change({ nextAnswer }),
  })),
  { name: 'replication-stops', isPossible: (world) => world.isReplicating, apply: change({ isReplicating: false }) },
  {
    name: 'metric-stops',
    isPossible: ({ home, isReplicating, metric }) => metric === 'ok' && isReplicating && home !== 'lost',
    apply: change({ metric: 'stopped' }),
  },
  {
    name: 'one-read-fails',
    isPossible: (world) => isTrying(world) && world.metric === 'ok',
    apply: async (world, report) => {
      world.metric = 'unreadable';
      await passTime(world, 0.25, report);
      world.metric = 'ok';
    },
  },
];

const HOME_EVENTS: readonly WorldEvent[] = [
  { name: 'lost', isPossible: ({ home }) => home !== 'lost', apply: change({ home: 'lost' }) },
  { name: 'cut', isPossible: ({ home }) => home !== 'lost', apply: change({ home: 'lost', isCut: true }) },
  {
    name: 'returns',
    isPossible: ({ home }) => home !== 'healthy',
    apply: change({ home: 'healthy', homeApis: 'ok', isCut: false, hasReturned: true }),
  },
  {
    name: 'returns-impaired',
    isPossible: ({ home }) => home === 'lost',
    apply: change({ home: 'impaired', homeApis: 'refusing', isCut: false, hasReturned: true }),
  },
  {
    name: 'returns-briefly',
    isPossible: ({ home }) => home === 'lost',
    apply: async (world, report) => {
      world.home = 'healthy';
      world.hasReturned = true;
      await passTime(world, 1, report);
      world.home = 'lost';
    },
  },
  { name: 'tasks-restart', isPossible: isFenced, apply: change({ tasksStopAt_s: NEVER }) },
  { name: 'fence-breaks', isPossible: isFenced, apply: change({ tasksStopAt_s: NEVER, homeApis: 'refusing' }) },
  {
    name: 'fence-works',
    isPossible: ({ home, homeApis }) => home !== 'lost' && homeApis !== 'ok',
    apply: change({ homeApis: 'ok' }),
  },
];

/** Fewer polls keep a long wait cheap. With an odd number, every second one still falls into the slot for a retry. */
const TICKS_PER_SLOW_POLL = 13;

const PEOPLE_EVENTS: readonly WorldEvent[] = [
  { name: 'wait', isPossible: () => true, apply: (world, report) => passTime(world, 2, report) },
  {
    // The approval expires, and so does a request that is open.
    name: 'expire',
    isPossible: ({ path }) => !path.includes('expire'),
    apply: async (world, report) => {
      await passTime(world, getApprovalRule(readOperation(world)).valid_minutes - 1, report, TICKS_PER_SLOW_POLL);
      await passTime(world, 1, report);
    },
  },
  ...(['approve', 'decline'] as const).map((choice) => ({
    name: choice,
    isPossible: (_: World, operation: Operation) => findOpenRequest(operation) !== undefined,
    apply: (world: World) => answerQuestion(world, choice),
  })),
  {
    name: 'retry',
    isPossible: (_, operation) => isPaused(operation),
    apply: (world) => answerQuestion(world, 'retry'),
  },
  { name: 'abort', isPossible: (_, operation) => canOfferAbort(operation), apply: requestAbort },
];

const EVENTS: readonly WorldEvent[] = [...PEOPLE_EVENTS, ...HOME_EVENTS, ...AWS_EVENTS];

export function listPossibleEvents(world: World): readonly WorldEvent[] {
  const operation = readOperation(world);
  return world.end === undefined ? EVENTS.filter(({ isPossible }) => isPossible(world, operation)) : [];
}

/** Applies an event, and lets a minute pass. */
export async function playEvent(world: World, { name, apply }: WorldEvent, report: Report): Promise<void> {
  world.path = [...world.path, name];
  world.trace?.(`== ${name}`);

  await apply(world, report);
  await passTime(world, 1, report);
}
