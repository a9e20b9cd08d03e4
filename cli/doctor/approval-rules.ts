import { formatSingleApproverWarning } from '../../core/approvals/rule.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { isRoutedByHand } from '../../core/base/config/traffic-zone.ts';
import { type DoctorFinding, warn } from './finding.ts';

export const checkSingleApprover = (config: Config): readonly DoctorFinding[] =>
  Object.entries(config.approvals).flatMap(([kind, rule]) => {
    const what = rule === undefined ? undefined : formatSingleApproverWarning(rule);
    return what === undefined
      ? []
      : [
          warn('configuration', {
            what: `${what} (approvals.${kind})`,
            means: `one mistake or one stolen Slack account ${kind === 'delete' ? 'deletes a stale database' : 'moves an application'}`,
            todo: `set approvals.${kind}.people to 2 in muster.yaml, and deploy`,
          }),
        ];
  });

/** Warns if `alone_after_minutes` lets one person promote without a second approval. */
export const checkPromoteAloneSetting = ({ approvals: { promote } }: Config): readonly DoctorFinding[] =>
  promote.alone_after_minutes === undefined
    ? []
    : [
        warn('configuration', {
          what: `ONE PERSON MAY PROMOTE ALONE if no one else answers for ${promote.alone_after_minutes} minutes`,
          means: 'a stolen account of one approver moves an application, unless a person who is paged stops it',
          todo: 'nothing, if that is meant; else remove approvals.promote.alone_after_minutes from muster.yaml, and deploy',
        }),
      ];

/** Warns if too few approvers have an AWS identity in muster.yaml to approve a promote on the command line. */
export function checkCommandLineQuorum({ people, approvals, applications }: Config): readonly DoctorFinding[] {
  const movable = Object.entries(applications).filter(([, { traffic }]) => !isRoutedByHand(traffic));
  if (movable.length === 0) return [];
  const approvers = Object.values(people).filter(({ approver }) => approver);
  const awsApprovers = approvers.filter(({ aws = [] }) => aws.length > 0);
  const quorum = approvals.promote.people;
  if (awsApprovers.length >= quorum) {
    return movable.flatMap(([name, { approvers: ownIds }]) => {
      const ableCount = ownIds?.filter((id) => people[id]?.aws?.length).length ?? quorum;
      if (ableCount >= quorum) return [];
      return warn('configuration', {
        what: `${ableCount} of the approvers of ${name} can approve without Slack, and a promote needs ${quorum}`,
        means: `while Slack is down, ${name} cannot be moved with Muster`,
        todo: `add \`aws\` to the people in applications.${name}.approvers, and deploy`,
      });
    });
  }
  return [
    warn('configuration', {
      what: `${awsApprovers.length} of ${approvers.length} approvers can approve without Slack, and a promote needs ${quorum}`,
      means: 'while Slack is down, no application can be moved with Muster',
      todo: 'add `aws` to each approver in muster.yaml, with the Arn that `aws sts get-caller-identity` prints for that person, and deploy',
    }),
  ];
}
