import type { StepId } from '../../base/step-rules.ts';
import { getMoveRules } from '../../data/kinds.ts';
import { findApprovedRound, type Operation } from '../../operation/operation.ts';
import {
  doesDeclineReplan,
  findStopBehindOffer,
  findStoppedCall,
  type StoppedCall,
} from '../../operation/stopped-call.ts';
import { quoteFirstSentence, withFullStop } from '../../wording/text.ts';

/** Says that Muster has stopped trying the approved call, and why. The sentence has no full stop. */
export function formatStoppedCall(operation: Operation, { says }: StoppedCall): string {
  const { methodNoun } = getMoveRules((findApprovedRound(operation) ?? operation).plan);
  return `Muster has stopped trying the ${methodNoun}: ${quoteFirstSentence(says, 100)}`;
}

/** Returns the sentence that replaces a step's last error, or undefined if the step keeps trying. */
export function describeStoppedStep(operation: Operation, step: StepId): string | undefined {
  const stop = step === 'promote-database' ? findStoppedCall(operation) : undefined;
  return stop && withFullStop(formatStoppedCall(operation, stop));
}

/** Names the first member whose call has stopped behind the group's open request, or returns undefined. */
export function describeStopInGroup(members: readonly Operation[]): string | undefined {
  const member = members.find(findStopBehindOffer);
  if (member === undefined) return undefined;

  const advice = doesDeclineReplan(member) ? ' *Decline* brings a new plan.' : '';
  return `*${member.application}:* ${describeStoppedStep(member, 'promote-database')}${advice}`;
}
