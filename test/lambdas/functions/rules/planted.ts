import type { findStaleApprovalReason } from '../../../../core/approvals/freshness.ts';
import type { evaluateQuorum } from '../../../../core/approvals/quorum.ts';
import type { evaluateVote } from '../../../../core/approvals/votes.ts';
import type { Config } from '../../../../core/base/config/schema.ts';
import type { foldAbort } from '../../../../core/operation/folds/abort.ts';
import { getCurrentRound, type Operation } from '../../../../core/operation/operation.ts';
import { orientAppForMove } from '../../../../core/plan/direction.ts';
import type { applyPlanToApp } from '../../../../core/plan/targets.ts';
import { createTerms } from '../../../../core/plan/terms.ts';
import type { withdrawNoReturn, withdrawRefusedCall } from '../../../../lambdas/runner/no-return.ts';
import type { isOrderedWithAbort } from '../../../../lambdas/runner/step.ts';
import type { preflight } from '../../../../lambdas/steps/preflight/step.ts';
import type { Start } from './draws.ts';
import type { Way } from './ways.ts';

/** Rules of the product, each to be replaced by what a mistake would make of it. */
export interface Planted {
  readonly judgeVote?: (real: typeof evaluateVote) => typeof evaluateVote;
  readonly quorum?: (real: typeof evaluateQuorum) => typeof evaluateQuorum;
  readonly tooOld?: (real: typeof findStaleApprovalReason) => typeof findStaleApprovalReason;
  readonly foldAbort?: (real: typeof foldAbort) => typeof foldAbort;
  readonly targetsOf?: (today: Config) => typeof applyPlanToApp;
  readonly takeBackRefused?: (takeBackAnyway: typeof withdrawNoReturn) => typeof withdrawRefusedCall;
  readonly isOrdered?: (real: typeof isOrderedWithAbort) => typeof isOrderedWithAbort;
  readonly preflight?: (real: typeof preflight) => Pick<typeof preflight, 'observe'>;
}

/** Where a mistake shows that would take long to find from anywhere: the property is the same. */
interface Defect extends Planted {
  readonly way?: Way;
  readonly from?: Start;
}

/** The round that people are asked in, without the votes that are left out. */
const without = (operation: Operation, choice: string): Operation => ({
  ...operation,
  rounds: operation.rounds.map((round) => ({ ...round, votes: round.votes.filter((vote) => vote.choice !== choice) })),
});

/** With today's list in the place of the one that the operation carries. */
const withTodays = (config: Config, operation: Operation): Operation => {
  const { approvers } = createTerms(config, 'promote', 'shop');
  return { ...operation, request: { ...operation.request, terms: { ...operation.request.terms, approvers } } };
};
const askedBy = (operation: Operation, requester: string): Operation => ({
  ...operation,
  request: { ...operation.request, requester },
});

/** As if nothing could be taken away any more. */
const unnarrowed = (operation: Operation): Operation => ({
  ...operation,
  noReturn: operation.noReturn ?? { how: 'seen', act: { kind: 'writer-seen', region: 'nowhere' }, at: '' },
});

/** Mistakes that the property must find, by what they are. */
export const DEFECTS: Readonly<Record<string, Defect>> = {
  'the nonce of an approval is not looked at': {
    judgeVote: (real) => (ballot, request, now) => {
      const known = request.choice === 'approve' ? { nonce: getCurrentRound(ballot.operation)?.nonce } : {};
      return real(ballot, { ...request, ...known }, now);
    },
  },
  'the nonce of a pause is not looked at': {
    from: 'paused',
    judgeVote: (real) => (ballot, request, now) => {
      const pause = request.step === undefined ? undefined : ballot.operation.steps.get(request.step)?.pause;
      return real(ballot, pause === undefined ? request : { ...request, nonce: pause.nonce }, now);
    },
  },
  'a second account is another person': {
    judgeVote: (real) => (ballot, request, now) =>
      real(ballot, request.slackUser === 'U0ANA2' ? { ...request, slackUser: 'U0CHEN' } : request, now),
  },
  'an approval counts after the request expired': {
    judgeVote: (real) => (ballot, request) => real(ballot, request, getCurrentRound(ballot.operation)?.askedAt ?? ''),
  },
  'a button of an earlier round counts for this one': {
    judgeVote: (real) => (ballot, request, now) => {
      const { round = 0, nonce } = getCurrentRound(ballot.operation) ?? {};
      const known = request.choice === 'approve' ? { round, nonce } : {};
      return real(ballot, { ...request, ...known }, now);
    },
  },
  'who approved may approve again': {
    judgeVote: (real) => (ballot, request, now) =>
      real(
        {
          ...ballot,
          operation: request.choice === 'approve' ? without(ballot.operation, 'approve') : ballot.operation,
        },
        request,
        now,
      ),
  },
  'who asked may approve as well': {
    judgeVote: (real) => (ballot, request, now) =>
      real({ ...ballot, operation: askedBy(ballot.operation, 'stranger') }, request, now),
  },
  'who asked may press Retry alone': {
    judgeVote: (real) => (ballot, request, now) =>
      real({ ...ballot, rule: request.choice === 'retry' ? { ...ballot.rule, people: 1 } : ballot.rule }, request, now),
  },
  'a request is extended without end': {
    judgeVote: (real) => (ballot, request, now) =>
      real({ ...ballot, operation: without(ballot.operation, 'extend') }, request, now),
  },
  'who asked and is no approver may not take it back': {
    from: 'declining',
    judgeVote: (real) => (ballot, request, now) =>
      real(
        {
          ...ballot,
          operation: askedBy(ballot.operation, request.choice === 'decline' ? '' : ballot.operation.request.requester),
        },
        request,
        now,
      ),
  },
  'one approval is enough': {
    quorum: (real) => (ballot, round, now) => real({ ...ballot, rule: { ...ballot.rule, people: 1 } }, round, now),
  },
  'a decline is not seen': {
    quorum: (real) => (ballot, round, now) =>
      real(ballot, { ...round, votes: round.votes.filter(({ choice }) => choice !== 'decline') }, now),
  },
  'the request counts in a renewal, too': {
    quorum: (real) => (ballot, round, now) =>
      real(
        {
          ...ballot,
          operation: {
            ...ballot.operation,
            rounds: ballot.operation.rounds.map((one) => ({ ...one, decision: undefined })),
          },
        },
        round,
        now,
      ),
  },
  'the request counts for every plan': {
    from: 'unanswered',
    quorum: (real) => (ballot, round, now) =>
      real(ballot, { ...round, planHash: ballot.operation.rounds[0]?.planHash ?? '' }, now),
  },
  'an approval does not age': { tooOld: () => () => undefined },
  'an abort does not see the point of no return': {
    foldAbort: (real) => (events) => ({ ...real(events), standingNoReturns: [] }),
  },
  'a step does not see the abort': { foldAbort: (real) => (events) => ({ ...real(events), abort: undefined }) },
  'a deploy undoes what was decided': {
    quorum: (real) => (ballot, round, now) => real(ballot, { ...round, decision: undefined }, now),
  },
  'a deploy puts approvers in': {
    judgeVote: (real) => (ballot, request, now) =>
      real({ ...ballot, operation: withTodays(ballot.config, ballot.operation) }, request, now),
    quorum: (real) => (ballot, round, now) =>
      real({ ...ballot, operation: withTodays(ballot.config, ballot.operation) }, round, now),
  },
  'an account that a deploy adds is an approver’s': {
    judgeVote: (real) => (ballot, request, now) => {
      const accounts = ballot.config.people['bo']?.slack ?? [];
      const slackUser = accounts.includes(request.slackUser) ? 'U0BO' : request.slackUser;
      return real(ballot, { ...request, slackUser }, now);
    },
  },
  'who was taken out counts while people are asked': {
    quorum: (real) => (ballot, round, now) => real({ ...ballot, operation: unnarrowed(ballot.operation) }, round, now),
  },
  'who was taken out may approve': {
    judgeVote: (real) => (ballot, request, now) =>
      real(
        { ...ballot, operation: request.choice === 'approve' ? unnarrowed(ballot.operation) : ballot.operation },
        request,
        now,
      ),
  },
  'who was taken out decides nothing behind the point of no return': {
    from: 'tried',
    judgeVote: (real) => (ballot, request, now) =>
      real(
        {
          ...ballot,
          operation: request.choice === 'retry' ? { ...ballot.operation, noReturn: undefined } : ballot.operation,
        },
        request,
        now,
      ),
  },
  'a deploy changes how many must approve': {
    quorum: (real) => (ballot, round, now) => real({ ...ballot, rule: ballot.config.approvals.promote }, round, now),
  },
  'a step works where today’s configuration leads': {
    targetsOf:
      ({ applications }) =>
      (plan, configured) =>
        orientAppForMove(applications['shop'] ?? configured, plan),
  },
  'a refusal takes back what another invocation called': {
    from: 'twice',
    takeBackRefused: (takeBackAnyway) => async (world, operation, step, action, why) => {
      await takeBackAnyway(world, operation, step, action, why);
      return true;
    },
  },
  'the first approval is enough to move home': {
    way: 'failback',
    preflight: (real) => ({
      observe: (context) => real.observe({ ...context, operation: { ...context.operation, steps: new Map() } }),
    }),
  },
  'an abort does not see that users are led away': {
    way: 'no-database',
    isOrdered:
      () =>
      ({ noReturn }) =>
        noReturn === true,
  },
};
