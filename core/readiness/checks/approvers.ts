import type { Config } from '../../base/config/schema.ts';
import { mayMove } from '../../base/mode.ts';
import { type Identity, listApprovers } from '../../base/people.ts';
import { formatCount } from '../../base/units.ts';
import { canStillVote, isOutsideGroup, listRealAccounts, type Voters } from '../../base/voters.ts';
import { markNotChecked, PASS, type ReadinessCheck } from '../../checks/check.ts';
import type { ReadinessFinding } from '../../events/readiness.ts';
import { getElapsed_s } from '../../wording/text.ts';

type Problem = Pick<ReadinessFinding, 'verdict' | 'id' | 'what' | 'fix'>;

const ANSWER_OVERDUE_S = 25 * 3600;

export const approversCheck: ReadinessCheck = {
  id: 'approvers',
  title: 'The approvers’ Slack accounts, and `slack.approverGroup`',
  why: 'If too few approvers can still vote, a promote waits in vain.',
  run: async ({ appName, voting, now }) => {
    if (voting === undefined) return [];
    const { config } = voting;
    const voters = await voting.voters;
    const approvers = listApprovers(config, appName);
    const answers = [
      ...approvers.flatMap(listRealAccounts).map((id) => voters.accounts[id]),
      ...(config.slack.approverGroup === undefined ? [] : [voters.group]),
    ];
    const isCurrent = answers.every(
      (answer) => answer !== undefined && getElapsed_s(answer.at, now) < ANSWER_OVERDUE_S,
    );
    return [
      ...listQuorumProblems(config, appName, voters),
      ...listAccountProblems(approvers, voters),
      ...listGroupProblems(approvers, voters),
      isCurrent ? PASS : markNotChecked('the approvers, whom Muster could not look up in Slack today'),
    ];
  },
};

export const listAccountProblems = (approvers: readonly Identity[], { accounts }: Voters): readonly Problem[] =>
  approvers.flatMap(({ id, name, slack }) =>
    slack
      .filter((account) => accounts[account]?.problem !== undefined)
      .map((account) => ({
        verdict: 'warn',
        id: `approver-account ${account}`,
        what: `the approver ${name}'s account ${account} ${accounts[account]?.problem}`,
        fix: `fix people.${id}.slack in muster.yaml or replace this approver, then deploy`,
      })),
  );

export function listGroupProblems(approvers: readonly Identity[], voters: Voters): readonly Problem[] {
  const { group } = voters;
  if (group === undefined) return [];
  const advice = { verdict: 'warn', fix: 'fix the group in Slack, or slack.approverGroup in muster.yaml' } as const;
  if (group.error !== undefined)
    return [
      { ...advice, id: `approver-group ${group.id}`, what: `the group ${group.id} cannot be read: ${group.error}` },
    ];
  return approvers
    .filter((person) => isOutsideGroup(person, voters))
    .map(({ id, name }) => ({
      ...advice,
      id: `approver-outside ${id}`,
      what: `the approver ${name} is not in the group ${group.id}`,
    }));
}

/** Reports that too few approvers are left for a promote. The text omits how many, because a recorded text is not updated. */
export function listQuorumProblems(config: Config, appName: string, voters: Voters): readonly Problem[] {
  const app = config.applications[appName];
  const approvers = listApprovers(config, appName);
  const leftCount = approvers.filter((person) => canStillVote(person, voters)).length;
  const { people, requesterCounts, alone_after_minutes } = config.approvals.promote;
  const isEnough = leftCount >= people + (requesterCounts ? 0 : 1);
  // Validation reports a file that names too few approvers in the first place.
  if (app === undefined || !mayMove(app) || isEnough || leftCount === approvers.length) return [];
  const what = `too few approvers can still vote: a promote needs ${formatCount(people, 'approval')}${requesterCounts ? '' : ' besides the requester’s'}`;
  const fix = 'restore their access in Slack, or name other approvers in muster.yaml and deploy';
  const hasOtherRequester = Object.keys(config.people).length > approvers.length;
  if (leftCount >= people && hasOtherRequester)
    return [
      { verdict: 'warn', id: 'approvers-cannot-request', what: `${what}, so another person must request it`, fix },
    ];
  if (leftCount > 0 && alone_after_minutes !== undefined) {
    const effect = `so it waits ${formatCount(alone_after_minutes, 'minute')} until one may approve alone`;
    return [{ verdict: 'warn', id: 'approver-alone', what: `${what}, ${effect}`, fix }];
  }
  return [{ verdict: 'fail', id: 'too-few-approvers', what, fix }];
}
