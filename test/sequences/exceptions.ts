import { canOfferAbort } from '../../core/engine/approvals/open-choices.ts';
import type { Operation } from '../../core/engine/operation.ts';
import { isAskingAboutStall } from '../../core/engine/runner/stall.ts';
import { exceedsApproval, type Property } from './properties.ts';
import type { World } from './world.ts';

/** A case in which a property is known not to hold. Only a recorded decision or a limit in the manual justifies one. */
export interface Exception {
  readonly name: string;
  readonly excuses: readonly Property[];
  /** The page that states it, and words from that page. */
  readonly source: readonly [file: string, quote: string];
  readonly applies: (world: World, operation: Operation) => boolean;
}

const DATABASES = 'docs/reference/databases.md';
const DECISIONS = 'docs/internals/decisions/moves.md';

export const EXCEPTIONS: readonly Exception[] = [
  {
    name: 'next-method-has-no-limit',
    excuses: ['loss-at-try', 'loss-at-move'],
    source: [DATABASES, 'The approval sets no such limit'],
    applies: ({ approvedLoss_s }) => approvedLoss_s === null,
  },
  {
    name: 'writes-since-last-check',
    excuses: ['loss-at-try'],
    source: [DATABASES, 'checks home once a minute'],
    applies: (world) =>
      world.hasReturned && !world.wasActiveAtLastCheck && !exceedsApproval(world, world.wroteUntilLastCheck_s),
  },
  {
    name: 'lost-home-writes-unseen',
    excuses: ['loss-at-try', 'loss-at-move'],
    source: [DATABASES, 'A plan for a lost home assumes that home takes no writes while it is silent'],
    applies: ({ hasRefusedFence, hasWrittenInSilence }, { facts }) =>
      facts.verdict === 'lost' && hasWrittenInSilence === true && !hasRefusedFence,
  },
  {
    name: 'failed-try-takes-effect',
    excuses: ['loss-at-move'],
    source: [DATABASES, 'A call that failed may still take effect'],
    applies: ({ effect }) => effect?.answer === 'late-effect' || effect?.wasHomeWriting === false,
  },
  {
    name: 'effect-after-abort',
    excuses: ['no-move-after-abort'],
    source: [DATABASES, 'Muster cannot prevent an effect that comes after the abort'],
    applies: ({ effect }) => effect?.answer === 'late-effect',
  },
  {
    name: 'replication-is-unproven',
    excuses: ['approval-is-needed'],
    source: [DECISIONS, 'Muster cannot tell a stopped lag metric from stopped replication'],
    applies: ({ home, isReplicating, metric }, { facts }) =>
      metric === 'stopped' || !isReplicating || (home === 'lost' && facts.verdict !== 'lost'),
  },
  {
    name: 'lag-read-fails',
    excuses: ['approval-is-needed'],
    source: [DATABASES, 'as lost unless the lag shows that they were replicated'],
    applies: ({ path }) => path.includes('one-read-fails'),
  },
  {
    name: 'last-writes-are-unproven',
    excuses: ['question', 'one-approval'],
    source: ['docs/guides/read-replica.md', 'when users have been down for about ten minutes'],
    applies: ({ isReplica, isReplicating, metric, path }, { plan }) =>
      isReplica &&
      !plan.forced &&
      (metric === 'stopped' || !isReplicating || path.includes('tasks-restart') || path.includes('fence-breaks')),
  },
  {
    name: 'next-method-has-old-facts',
    excuses: ['one-approval'],
    source: ['docs/reference/configuration.md', 'Maximum age of the approval, and of the facts behind it'],
    applies: ({ approvedLoss_s, path }) => approvedLoss_s === null && path.includes('expire'),
  },
  {
    name: 'abort-is-the-offer',
    excuses: ['answer-helps'],
    source: [DATABASES, 'Muster has stopped a healthy region, or a lost one answers again | Abort'],
    applies: ({ hasReturned, home }, operation) =>
      hasReturned &&
      home === 'impaired' &&
      canOfferAbort(operation) &&
      isAskingAboutStall(operation.steps.get('promote-database')),
  },
  {
    name: 'home-has-returned',
    excuses: ['approval-is-needed', 'one-approval'],
    source: [DECISIONS, 'A brief return of home between refused calls may need a new approval'],
    applies: ({ hasReturned }) => hasReturned,
  },
];
