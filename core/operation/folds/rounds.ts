import type { StepId } from '../../base/step-rules.ts';
import type { LedgerEvent, VoteChoice } from '../../events/events.ts';
import type { Intent } from '../../plan/intent.ts';
import { addSeconds } from '../../plan/loss.ts';
import type { Plan, PlanFacts } from '../../plan/plan.ts';
import { countExtensions, EXTENSION_MINUTES, MAX_EXTENSIONS } from './extension.ts';

export interface Vote {
  readonly identity: string;
  readonly slackUser: string;
  readonly choice: VoteChoice;
  readonly at: string;
  readonly reason: string | undefined;
  readonly step: StepId | undefined;
  /** The start time of the pause that this vote answers. Undefined if the vote is not about a pause. */
  readonly pausedAt: string | undefined;
  /** True if the approver's dialog showed that home had recovered. */
  readonly sawRecovery?: true;
}

export interface ApprovalRound {
  readonly round: number;
  readonly planHash: string;
  readonly askedAt: string;
  readonly deadline: string;
  readonly why: string | null;
  /** The component that opened the round, such as `step:promote-database`. */
  readonly askedBy: string;
  /** True if the round renews an approval that became too old. Renewals do not count towards the limit on rounds. */
  readonly isRenewal: boolean;
  /** The region whose loss caused this round to be opened. */
  readonly lostRegion?: string;
  /** The plan that this round asks about. It becomes the operation's plan once approved. */
  readonly plan: Plan;
  readonly facts: PlanFacts;
  /** A value that only Muster's confirmation dialog for this round contains. An approval must carry it. */
  readonly nonce: string;
  /** The newest task token of the waiting state machine. */
  readonly taskToken: string | undefined;
  /** The newest stage of paging that Muster tried to send. 0 if there is none. */
  readonly lastPageStage: number;
  /** The paging stages that were sent without an error. */
  readonly sentPageStages?: readonly number[];
  /** When the newest page failed. Undefined if it did not. */
  readonly pageFailedAt?: string | undefined;
  readonly votes: readonly Vote[];
  /** When Muster's own request was announced, and why Muster did not vote for it (core/operation/armed.ts). */
  readonly announcedAt?: string;
  readonly armedHold?: { readonly says: string; readonly at: string };
  /**
   * The round's result. `not-needed` means that the asking step finished without an answer, or that the lost region
   * recovered.
   */
  readonly decision:
    | {
        readonly outcome: 'approved' | 'declined' | 'expired' | 'not-needed';
        readonly by: readonly string[];
        readonly at: string;
        readonly intent?: Intent;
      }
    | undefined;
}

type Rounds = readonly ApprovalRound[];

/** Returns whether the vote's choice approves a plan. */
export const isApproval = (choice: string): boolean => ['approve', 'approve-alone', 'armed'].includes(choice);

/**
 * Returns whether an approval or extension was written after the deadline, even if it was evaluated in time. A decline
 * is never too late.
 */
export const isVoteTooLate = (choice: VoteChoice, at: string, { deadline }: Pick<ApprovalRound, 'deadline'>): boolean =>
  (isApproval(choice) || choice === 'extend') && at > deadline;

/** Applies one event to the approval rounds. A new round that has no plan of its own uses the current plan. */
export function foldRounds(event: LedgerEvent, rounds: Rounds, current: Pick<ApprovalRound, 'plan' | 'facts'>): Rounds {
  switch (event.type) {
    case 'approval-asked': {
      const { round, planHash, deadline, why, nonce, isRenewal = false, plan = current.plan } = event.data;
      const askedRound = {
        round,
        planHash,
        askedAt: event.at,
        askedBy: event.by,
        deadline,
        why,
        isRenewal,
        plan,
        nonce,
      };
      const facts = event.data.facts ?? current.facts;
      const lostRegionField = event.data.lostRegion === undefined ? {} : { lostRegion: event.data.lostRegion };
      return [
        ...rounds,
        {
          ...askedRound,
          ...lostRegionField,
          facts,
          taskToken: undefined,
          lastPageStage: 0,
          votes: [],
          decision: undefined,
        },
      ];
    }
    case 'approval-waiting':
      return updateRound(rounds, event.data.round, { taskToken: event.data.token });
    case 'approval-paged':
    case 'approval-page-failed': {
      const { round, stage } = event.data;
      const { sentPageStages = [] } = rounds.find((other) => other.round === round) ?? {};
      const otherStages = sentPageStages.filter((sentStage) => sentStage !== stage);
      const isSent = event.type === 'approval-paged';
      return updateRound(rounds, round, {
        lastPageStage: stage,
        sentPageStages: isSent ? [...otherStages, stage] : otherStages,
        pageFailedAt: isSent ? undefined : event.at,
      });
    }
    case 'armed-announced':
      return updateRound(rounds, 1, { announcedAt: event.data.at });
    case 'approval-decided': {
      const { round, decision: outcome, by, intent } = event.data;
      const decision = { outcome, by, at: event.at, ...(intent && { intent }) };
      return rounds.map((other) =>
        other.round === round && other.decision === undefined ? { ...other, decision } : other,
      );
    }
    case 'step-done': {
      const stepAuthor = `step:${event.data.step}`;
      return rounds.map((other) =>
        other.askedBy === stepAuthor && other.decision === undefined
          ? { ...other, decision: { outcome: 'not-needed', by: [], at: event.at } }
          : other,
      );
    }
    default:
      return rounds;
  }
}

/** Adds a vote of the stream `vote#` to its round, if it counts there. */
export function foldVote(event: LedgerEvent, rounds: Rounds): Rounds {
  if (event.type === 'vote' && event.data.choice === 'armed' && !event.data.accepted)
    return updateRound(rounds, event.data.round, { armedHold: { says: event.data.reason ?? '', at: event.at } });
  if (event.type !== 'vote' || !event.data.accepted || event.data.identity === null) return rounds;
  const { identity, slackUser, choice, reason, step, pausedAt, round, planHash, sawRecovery } = event.data;
  const vote: Vote = {
    identity,
    slackUser,
    choice,
    at: event.at,
    reason,
    step,
    pausedAt,
    ...(sawRecovery && { sawRecovery }),
  };
  const askedRound = rounds.find((other) => other.round === round);
  if (askedRound === undefined) return rounds;
  // An approval is bound to the plan that the person saw.
  if ((isApproval(choice) || choice === 'decline') && planHash !== askedRound.planHash) return rounds;
  if (isVoteTooLate(choice, event.at, askedRound)) return rounds;
  // The deadline moves only for the permitted number of extensions, even if the ledger has more.
  const isExtended = choice === 'extend' && countExtensions(askedRound) < MAX_EXTENSIONS;
  const deadline = isExtended ? addSeconds(askedRound.deadline, 60 * EXTENSION_MINUTES) : askedRound.deadline;
  return updateRound(rounds, round, { deadline, votes: [...askedRound.votes, vote] });
}

const updateRound = (rounds: Rounds, roundNumber: number, update: Partial<ApprovalRound>): Rounds =>
  rounds.map((other) => (other.round === roundNumber ? { ...other, ...update } : other));
