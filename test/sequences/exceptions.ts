import type { Operation } from '../../core/operation/operation.ts';
import { isBoundedFallback } from '../../core/steps/promote-database/loss-at-call.ts';
import { exceedsApproval, type Property } from './properties.ts';
import type { World } from './world.ts';

/** A case in which a property is known not to hold. Only a recorded decision or a limit in the manual justifies one. */
export interface Exception {
  readonly name: string;
  readonly excuses: readonly Property[];
  /** The page that states it, and words from that page. */
  readonly source: readonly [file: string, quote: string];
  /** A start and events that need it. */
  readonly example: string;
  readonly applies: (world: World, operation: Operation) => boolean;
}

const DATABASES = 'docs/reference/databases.md';
const DECISIONS = 'docs/internals/decisions/moves.md';

export const EXCEPTIONS: readonly Exception[] = [
  {
    name: 'next-method-has-no-limit',
    excuses: ['loss-at-try', 'loss-at-move'],
    source: [DATABASES, 'The approval sets no such limit'],
    example: 'fenced-stalled/5xx wait approve',
    applies: ({ approvedLoss_s }) => approvedLoss_s === null,
  },
  {
    name: 'writes-since-last-check',
    excuses: ['loss-at-try'],
    source: [DATABASES, 'checks home once a minute'],
    example: 'fence-leaks/5xx returns',
    applies: (world) =>
      world.hasReturned && !world.wasActiveAtLastCheck && !exceedsApproval(world, world.wroteUntilLastCheck_s),
  },
  {
    name: 'lost-home-writes-unseen',
    excuses: ['loss-at-try', 'loss-at-move'],
    source: [DATABASES, 'A plan for a lost home assumes that home takes no writes while it is silent'],
    example: 'lost/paused returns cut',
    applies: ({ hasRefusedFence, hasWrittenInSilence }, { facts }) =>
      facts.verdict === 'lost' && hasWrittenInSilence === true && !hasRefusedFence,
  },
  {
    name: 'failed-try-takes-effect',
    excuses: ['loss-at-move'],
    source: [DATABASES, 'A call that failed may still take effect'],
    example: 'fenced-stalled/5xx late-effect tasks-restart',
    applies: ({ effect }) => effect?.answer === 'late-effect' || effect?.wasHomeWriting === false,
  },
  {
    name: 'effect-after-abort',
    excuses: ['no-move-after-abort'],
    source: [DATABASES, 'Muster cannot prevent an effect that comes after the abort'],
    example: 'lost/5xx late-effect returns abort',
    applies: ({ effect }) => effect?.answer === 'late-effect',
  },
  {
    name: 'replication-is-unproven',
    excuses: ['approval-is-needed'],
    source: [DECISIONS, 'Muster cannot tell a stopped lag metric from stopped replication'],
    example: 'fenced/paused lost',
    applies: ({ home, isReplicating, metric }, { facts }) =>
      metric === 'stopped' || !isReplicating || (home === 'lost' && facts.verdict !== 'lost'),
  },
  {
    name: 'lag-read-fails',
    excuses: ['approval-is-needed'],
    source: ['docs/internals/decisions/moves.md', 'as lost unless the lag shows that they were replicated'],
    example: 'late-workers/5xx one-read-fails',
    applies: ({ path }) => path.includes('one-read-fails'),
  },
  {
    name: 'last-writes-are-unproven',
    excuses: ['question', 'one-approval'],
    source: ['docs/guides/read-replica.md', 'when users have been down for about ten minutes'],
    example: 'replica-lost/5xx returns replication-stops',
    applies: ({ isReplica, isReplicating, metric, path }, { plan }) =>
      isReplica &&
      !plan.forced &&
      (metric === 'stopped' || !isReplicating || path.includes('tasks-restart') || path.includes('fence-breaks')),
  },
  {
    name: 'next-method-has-old-facts',
    excuses: ['one-approval'],
    source: ['docs/reference/configuration.md', 'Maximum age of the approval, and of the facts behind it'],
    example: 'replica-lost/busy returns approve replication-stops expire',
    applies: ({ approvedLoss_s, path }) => approvedLoss_s === null && path.includes('expire'),
  },
  {
    name: 'next-method-outgrows-bound',
    excuses: ['one-approval'],
    source: [DATABASES, 'If the possible loss grows beyond that, Muster asks you again'],
    example: 'replica-planned/5xx replication-stops tasks-restart',
    applies: ({ home, isReplicating, metric }, operation) =>
      isBoundedFallback(operation) && (metric !== 'ok' || !isReplicating || home === 'lost'),
  },
  {
    name: 'home-has-returned',
    excuses: ['approval-is-needed', 'one-approval'],
    source: [DECISIONS, 'A brief return of home between refused calls may need a new approval'],
    example: 'lost/5xx returns',
    applies: ({ hasReturned }) => hasReturned,
  },
];
