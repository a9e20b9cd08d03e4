import type { Config } from './config/schema.ts';
import { type Refusal, refuse } from './refusals.ts';
import { err, ok, type Result } from './result.ts';
import { findIneligibilityReason, OTHER_WORKSPACE_REASON, type SlackAccount } from './slack-account.ts';

/** A person as the configuration knows them. */
export interface Identity {
  readonly id: string;
  readonly name: string;
  readonly slack: readonly string[];
  readonly aws?: readonly string[] | undefined;
  readonly approver: boolean;
}

export function listIdentities(config: Config): readonly Identity[] {
  return Object.entries(config.people).map(([id, person]) => ({ id, ...person }));
}

/** Returns the people who may approve an application's operations. Its `approvers` key can only narrow that set. */
export function listApprovers(config: Config, application: string): readonly Identity[] {
  const ownIds = config.applications[application]?.approvers;
  return listIdentities(config).filter(({ id, approver }) => approver && ownIds?.includes(id) !== false);
}

/** Returns the person behind an account. Two accounts of one person are one identity. */
export function findIdentity(config: Config, account: string): Identity | undefined {
  return listIdentities(config).find((person) => listPersonAccounts(person).includes(account));
}

/**
 * Returns the Slack user ids that the receiver accepts, separated by spaces. Returns '' if the list is too long for a
 * function's 4 KB environment (Lambda quotas). Only the functions behind the receiver then reject unlisted users.
 */
export function formatReceiverUserIds(config: Config): string {
  const slackUserIds = listIdentities(config)
    .flatMap((person) => person.slack)
    .join(' ');
  return slackUserIds.length <= 2_500 ? slackUserIds : '';
}

/** Who may use a command: everyone who reaches Muster, the people in muster.yaml, or the approvers among them. */
export type RequiredRole = 'anyone' | 'listed' | 'approver';

/** Returns the person if they have the required role, or else a refusal. */
export function checkRole(
  config: Config,
  role: Exclude<RequiredRole, 'anyone'>,
  person: Identity | undefined,
): Result<Identity, Refusal> {
  const approvers = formatApproverNames(config);
  if (person === undefined) return err(refuse('not-listed', { approvers }));
  return role === 'listed' || person.approver ? ok(person) : err(refuse('not-an-approver', { approvers }));
}

/** Returns a refusal unless the person is one of this application's approvers. */
export function checkOwnApprover(config: Config, application: string, person: Identity): Refusal | undefined {
  const approvers = listApprovers(config, application);
  return approvers.some(({ id }) => id === person.id)
    ? undefined
    : refuse('not-own-approver', { application, approvers: formatPeopleNames(approvers) });
}

export const formatApproverNames = (config: Config): string =>
  listIdentities(config)
    .filter((person) => person.approver)
    .map((person) => person.name)
    .join(', ');

/** Returns a refusal if this Slack account may not use Muster at all, or else undefined. Fails closed. */
export function checkSlackAccount(config: Config, account: SlackAccount): Refusal | undefined {
  const why = findIneligibilityReason(account, config.slack.team_id);
  if (why === undefined) return undefined;
  return why === OTHER_WORKSPACE_REASON ? refuse('wrong-team') : refuseIneligible(config, account.userId, why);
}

/** Refuses a guest, a bot or a deactivated account, and names the other approvers. */
export function refuseIneligible(config: Config, account: string, why: string): Refusal {
  const others = listIdentities(config).filter((one) => one.approver && !listPersonAccounts(one).includes(account));
  return refuse('guest-or-bot', { why, approvers: formatPeopleNames(others) });
}

export const formatPeopleNames = (people: readonly Identity[]): string =>
  people.map(({ name }) => name).join(', ') || 'no one else is configured';

export function formatNamesById(config: Config, ids: readonly string[]): string {
  return ids.map((id) => config.people[id]?.name ?? id).join(' and ');
}

/** Returns all accounts of a person: Slack accounts, and AWS principals for the command line. */
export const listPersonAccounts = ({
  slack,
  aws = [],
}: {
  readonly slack: readonly string[];
  readonly aws?: readonly string[] | undefined;
}): readonly string[] => [...slack, ...aws];

/**
 * IAM Identity Center names the sessions of its roles after their user (IAM Identity Center user guide, "Permission
 * sets").
 */
const SSO_ROLE_PATTERN = /^AWSReservedSSO_/;

/**
 * Returns the role of a session whose name the caller could choose (STS API reference, AssumeRole, `RoleSessionName`).
 * Such a name proves no identity. Returns undefined if AWS or the role's trust policy sets the name, or for an IAM
 * user.
 */
export function findUnprovenSessionRole(
  { breakGlass }: Pick<Config, 'breakGlass'>,
  principal: string,
): string | undefined {
  const role = /^arn:aws[\w-]*:sts::\d{12}:assumed-role\/([^/]+)\//.exec(principal)?.[1];
  if (role === undefined || SSO_ROLE_PATTERN.test(role)) return undefined;
  return breakGlass?.rolesWithNamedSessions.includes(role) === true ? undefined : role;
}
