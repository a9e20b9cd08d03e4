import type { Config } from '../base/config/schema.ts';
import { formatPeopleNames, type Identity, listApprovers, listIdentities, listPersonAccounts } from '../base/people.ts';
import { type Refusal, refuse } from '../base/refusals.ts';
import type { Operation } from '../operation/operation.ts';

/**
 * Returns whether this account's vote can advance the operation. The voter must have been an approver when the
 * operation was drafted. The voter must also still be one, unless the round is approved or the point of no return has
 * passed. A deploy therefore cannot complete an approval, revoke a completed approval, or block an irreversible move.
 * Pure.
 */
export function isEligibleVoter(
  config: Config,
  { request: { terms }, noReturn }: Pick<Operation, 'request' | 'noReturn'>,
  { identity, slackUser }: { readonly identity: string; readonly slackUser: string },
  isRoundApproved = false,
): boolean {
  const person = config.people[identity];
  const isApproverNow = person?.approver === true && listPersonAccounts(person).includes(slackUser);
  const wasApprover = terms.approvers.some(
    (approver) => approver.id === identity && listPersonAccounts(approver).includes(slackUser),
  );
  return wasApprover && (isApproverNow || isRoundApproved || noReturn !== undefined);
}

/** Returns the people who are currently eligible to approve this operation. */
export const listEligibleApprovers = (
  config: Config,
  operation: Pick<Operation, 'request' | 'noReturn'>,
): readonly Identity[] =>
  listIdentities(config).filter((person) =>
    listPersonAccounts(person).some((slackUser) =>
      isEligibleVoter(config, operation, { identity: person.id, slackUser }),
    ),
  );

/**
 * Returns whether the requester is an eligible approver, regardless of the rule's `requesterCounts`. If not, Muster
 * starts no work before the approval.
 */
export const canRequestCount = (config: Config, operation: Operation): boolean =>
  operation.request.notCountedReason === undefined &&
  isEligibleVoter(config, operation, getRequesterAsVoter(operation));

export const getRequesterAsVoter = ({ request: { requester, requesterSlack } }: Operation) => ({
  identity: requester,
  slackUser: requesterSlack,
});

/** Returns a refusal unless the person is a current approver of the move's application. */
export function checkCanEndMove(config: Config, move: Operation, personId: string): Refusal | undefined {
  const approvers = listApprovers(config, move.application);
  if (approvers.some(({ id }) => id === personId)) return undefined;

  return refuse('would-end-move', { operation: move.id, approvers: formatPeopleNames(approvers) });
}
