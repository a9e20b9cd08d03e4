import type { VoteChoice } from '../../events/events.ts';

export const VOTE_LABELS = {
  approve: 'approval',
  'approve-alone': 'decision to go on alone',
  armed: 'vote',
  decline: 'decline',
  extend: 'extension',
  retry: 'retry',
  skip: 'skip',
} as const satisfies Record<Exclude<VoteChoice, 'abort'>, string>;

export const formatVoteReceipt = ({
  choice,
  operation,
}: {
  readonly choice: VoteChoice;
  readonly operation: string;
}): string =>
  choice === 'abort'
    ? `Muster is aborting \`${operation}\`. Its message in the channel says when that is done.`
    : `Your ${VOTE_LABELS[choice]} counts for \`${operation}\`. \`/dr watch ${operation}\` shows what follows.`;

export const PENDING_ABORT_TEXT =
  'The abort is pending until RDS shows that the last database call had no effect, usually for a minute. If RDS has begun the move, it continues instead.';
