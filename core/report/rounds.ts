import type { Config } from '../base/config/schema.ts';
import { KIND_TRAITS } from '../base/kinds.ts';
import { formatNamesById } from '../base/people.ts';
import type { ApprovalRound } from '../operation/folds/rounds.ts';
import type { Operation } from '../operation/operation.ts';
import { formatDuration, getElapsed_s } from '../wording/text.ts';

type RoundSubject = 'start' | 'deletion' | 'move' | 'renewal' | 'new plan';

/** A round of approval. `decision` is null if the round is undecided, or if approval was no longer needed. */
export interface RoundDecision {
  readonly round: number;
  /** What people were asked about. Absent, like `after_s`, in older reports (released/report.ts). */
  readonly subject?: RoundSubject;
  readonly askedAt: string;
  readonly planHash: string;
  readonly decision: 'approved' | 'declined' | 'expired' | null;
  /** The people whose votes decided it. A vote in a round that ended otherwise is no approval. */
  readonly by: readonly string[];
  readonly at: string | null;
  /** The time from the question to the decision. The first round counts from the request. */
  readonly after_s?: number | null;
}

/** Lists an operation's rounds of approval, oldest first. Every record that names approvers takes them from here. */
export function listRounds(operation: Operation, config: Config): readonly RoundDecision[] {
  const { request, rounds } = operation;
  return rounds.map(({ round, askedAt, planHash, decision }, index) => {
    const beganAt = index === 0 ? (request.requestedAt ?? askedAt) : askedAt;
    return {
      round,
      subject: getSubject(rounds, index),
      askedAt,
      planHash,
      decision: decision === undefined || decision.outcome === 'not-needed' ? null : decision.outcome,
      by: (decision?.by ?? []).map((id) => formatNamesById(config, [id])),
      at: decision?.at ?? null,
      after_s: decision === undefined ? null : getElapsed_s(beganAt, decision.at),
    };
  });
}

function getSubject(rounds: readonly ApprovalRound[], index: number): RoundSubject {
  const round = rounds[index];
  if (index === 0 || round === undefined) return 'start';

  const { askedBy, isRenewal, lostRegion, plan } = round;
  // That step repeats a question that has expired.
  if (askedBy === 'step:read-approval') return getSubject(rounds, index - 1);
  if (askedBy === 'step:delete-stale') return 'deletion';
  // A failback's planned question has `isRenewal` too.
  if (askedBy === 'step:preflight' && KIND_TRAITS[plan.kind].needsSecondRound) return 'move';
  return isRenewal && lostRegion === undefined ? 'renewal' : 'new plan';
}

/**
 * Returns a clause in plain text for each round, such as `deletion approved by Ana, Bo after 20 s`. A single round needs
 * no subject, and has a clause only if people decided it.
 */
export function formatRounds(rounds: readonly RoundDecision[], { withTimes = false } = {}): readonly string[] {
  const isSingle = rounds.length === 1;
  const clauses = rounds.flatMap(({ round, subject = `round ${round}`, decision, by, at, after_s }) => {
    if (by.length === 0)
      return isSingle ? [] : `${subject} ${decision ?? (at === null ? 'not decided' : 'not needed')}`;

    const timeText = withTimes && after_s != null ? ` after ${formatDuration(after_s)}` : '';
    return `${isSingle ? '' : `${subject} `}${decision} by ${by.join(', ')}${timeText}`;
  });
  return clauses.map((clause, index) => (clause === clauses[index - 1] ? `${clause} again` : clause));
}
