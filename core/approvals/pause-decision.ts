import type { Config } from '../base/config/schema.ts';
import type { Vote } from '../operation/folds/rounds.ts';
import type { StepState } from '../operation/folds/steps.ts';
import type { Operation } from '../operation/operation.ts';
import { isEligibleVoter } from './voters.ts';

/** Returns the vote that ends a step's pause, or undefined if there is none yet. The first one counts. Pure. */
export function findPauseDecision(config: Config, operation: Operation, { step, pause }: StepState): Vote | undefined {
  if (pause === undefined) return undefined;
  return operation.rounds
    .flatMap((round) => round.votes)
    .find((vote) => {
      const { choice, at, pausedAt = at } = vote;
      const isForThisPause = vote.step === step && at >= pause.at && pausedAt >= pause.at;
      return isForThisPause && (choice === 'retry' || choice === 'skip') && isEligibleVoter(config, operation, vote);
    });
}
