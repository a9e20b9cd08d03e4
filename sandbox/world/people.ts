import type { Config } from '../../core/base/config/schema.ts';
import { DEFAULT_SLASH_COMMAND } from '../../core/base/slash-command.ts';
import type { Identities } from '../../simulator/aws/identities.ts';
import { identityOf } from '../../simulator/aws/services/sts.ts';
import { type KnownIdentities, SAYS_STALE, signerOf } from '../../simulator/aws/signer.ts';
import { scopeOf } from '../../simulator/aws/wire/address.ts';
import type { Clock } from '../../simulator/clock.ts';
import { FORBIDDEN } from '../../simulator/lambda/functions.ts';
import type { IamIdentity } from '../../simulator/lambda/url.ts';
import type { SlackUser, WorkspaceSpec } from '../../simulator/slack/model.ts';
import type { Caller, WireRequest } from '../../simulator/wire.ts';
import { sampleWorkspace } from './workspace.ts';

/** A member of `slack.onCallGroup` whom the example does not list. */
export const UNLISTED_ON_CALL = 'U0BEN';

/**
 * Returns a Slack workspace with the configured people, plus accounts that Muster must refuse. With `inOrganisation` it
 * is one of an Enterprise organisation's two workspaces, and every second person belongs to the other.
 */
export function workspaceOf(config: Config, inOrganisation = false): WorkspaceSpec {
  const sample = sampleWorkspace();
  const listed = Object.entries(config.people).flatMap(([id, person], nth) =>
    person.slack.map((account, index) => ({
      id: account,
      name: index === 0 ? id : `${id}${index + 1}`,
      realName: person.name,
      email: `${id}@example.com`,
      tz: 'Europe/Lisbon',
      ...(inOrganisation && nth % 2 === 1 ? { teamId: 'T0HARBOURTWO' } : {}),
    })),
  );
  const known = new Set(listed.map((user) => user.id));
  const outsiders = sample.users.filter((user) => !known.has(user.id));
  const users: readonly SlackUser[] = [...listed, ...outsiders];
  const { approverGroup, onCallGroup } = config.slack;
  const userGroups = [...new Set([onCallGroup, approverGroup])]
    .filter((id) => id !== undefined)
    .map((id, nth) => ({
      id,
      handle: nth === 0 ? 'oncall' : 'approvers',
      name: nth === 0 ? 'On call' : 'Approvers',
      users: [...onCall(config), ...(id === onCallGroup ? [UNLISTED_ON_CALL] : [])],
    }));
  return {
    ...sample,
    // Scripted people type `/dr`.
    commands: [...new Set([DEFAULT_SLASH_COMMAND, config.slack.command ?? DEFAULT_SLASH_COMMAND])],
    ...(userGroups.length === 0 ? {} : { userGroups }),
    ...(inOrganisation ? { organisation: { id: 'E0HARBOUR', name: 'Harbour' } } : {}),
    teamId: config.slack.team_id,
    appId: config.slack.app_id,
    users,
    channels: [
      {
        id: config.slack.channel,
        name: 'incident',
        kind: 'public',
        members: users.filter((user) => user.deleted !== true).map((user) => user.id),
      },
    ],
  };
}

/**
 * Returns the simulated on-call group: each approver's first Slack account. The last approver is omitted so that the
 * group check is exercised, unless too few would remain for a promote or an application has its own approvers.
 */
export function onCall({ people, approvals: { promote }, applications }: Config): string[] {
  const accounts = Object.values(people).flatMap(({ approver, slack }) => (approver ? slack.slice(0, 1) : []));
  const needed = promote.people + (promote.requesterCounts ? 0 : 1);
  // Each of them may be needed by an application with its own approvers.
  if (Object.values(applications).some(({ approvers }) => approvers !== undefined)) return accounts;
  return accounts.slice(0, Math.max(2, needed, accounts.length - 1));
}

interface Keys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/**
 * Returns the credentials of a person's AWS principal. An IAM user's access key id is the user name, so that it is easy
 * to type.
 */
export function keysOf(principal: string): Keys {
  const [, user] = /:user\/(?:.*\/)?([^/]+)$/.exec(principal) ?? [];
  if (user !== undefined) return { accessKeyId: user, secretAccessKey: 'any' };
  const id = Buffer.from(principal).toString('hex').toUpperCase().slice(-16);
  return { accessKeyId: `ASIA${id}`, secretAccessKey: 'any', sessionToken: 'any' };
}

/** Creates credentials that never expire for each person's AWS principals. */
export function seedPrincipals(config: Config, identities: Identities): void {
  for (const principal of Object.values(config.people).flatMap(({ aws = [] }) => aws)) {
    const { accessKeyId, secretAccessKey, sessionToken } = keysOf(principal);
    const [, , , , accountId = '', , name = '', session = ''] = principal.split(/[:/]/);
    if (sessionToken === undefined) identities.createUser(accessKeyId, { name: accessKeyId, secretAccessKey });
    else {
      const role = { accountId, name, session };
      identities.open(accessKeyId, { role, secretAccessKey, sessionToken, expires_ms: Number.POSITIVE_INFINITY });
    }
  }
}

/** Returns the identity that signed a request for a function URL, or the reason why AWS refuses the signature. */
export function iamIdentity(
  world: { readonly identities: KnownIdentities; readonly clock: Clock },
  request: WireRequest,
  from: Caller,
  account: string,
): IamIdentity | string {
  const scope = scopeOf(request);
  if (scope?.signingName !== 'lambda') return FORBIDDEN;
  const { caller, stale } = signerOf(world, request, from);
  if (stale !== undefined) return SAYS_STALE[stale];
  const { Account, Arn, UserId } = identityOf(world.identities.known, caller, account);
  return { accessKey: scope.accessKeyId, accountId: Account, userArn: Arn, userId: UserId };
}
