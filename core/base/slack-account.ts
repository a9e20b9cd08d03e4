import { asObjectOrEmpty, asString, type JsonObject } from './json.ts';

/** Slack's data on a person's account. Muster reads it again for every action. */
export interface SlackAccount {
  readonly userId: string;
  /** The workspaces that the person belongs to. */
  readonly teamIds: readonly string[];
  /** The person belongs to the organisation in which the app is installed, in any of its workspaces. */
  readonly isInSameOrganisation?: boolean;
  readonly isDeactivated: boolean;
  readonly isBot: boolean;
  readonly isGuest: boolean;
}

/**
 * Reads the answer of users.info (https://docs.slack.dev/reference/objects/user-object). `requestedId` is the id in the
 * request. `appOrganisationId` is that of the app's own workspace, if it has one. Slack leaves out fields that are false.
 */
export function parseSlackAccount(requestedId: string, user: JsonObject, appOrganisationId?: string): SlackAccount {
  const id = asString(user['id']);
  const enterpriseUser = asObjectOrEmpty(user['enterprise_user']);
  // When a workspace joins an organisation, its people get new ids. Slack answers a request for an old id with the new
  // one.
  const isRequestedUser = id === requestedId || (id !== '' && id === enterpriseUser['id']);
  const isStranger = user['is_stranger'] === true || !isRequestedUser;
  const userTeamId = asString(user['team_id']) || asString(asObjectOrEmpty(user['profile'])['team']);
  return {
    userId: id,
    teamIds: isStranger ? [] : [userTeamId, ...asStrings(enterpriseUser['teams']), ...asStrings(user['teams'])],
    isInSameOrganisation:
      !isStranger && appOrganisationId !== undefined && getOrganisationId(user) === appOrganisationId,
    isDeactivated: user['deleted'] === true,
    isBot: user['is_bot'] === true || user['is_workflow_bot'] === true || id === 'USLACKBOT',
    isGuest: user['is_restricted'] === true || user['is_ultra_restricted'] === true,
  };
}

export const OTHER_WORKSPACE_REASON = 'of another workspace';

/** Returns why an account may not use Muster in the workspace `teamId`, such as "a guest", or undefined if it may. */
export function findIneligibilityReason(
  { teamIds, isInSameOrganisation, isDeactivated, isBot, isGuest }: SlackAccount,
  teamId: string,
): string | undefined {
  if (isInSameOrganisation !== true && !teamIds.includes(teamId)) return OTHER_WORKSPACE_REASON;
  return isDeactivated ? 'deactivated' : isBot ? 'a bot' : isGuest ? 'a guest' : undefined;
}

/**
 * Returns the organisation of a person, or of the app's own token (auth.test). Undefined if the workspace is in none.
 */
export const getOrganisationId = (data: JsonObject): string | undefined =>
  asString(asObjectOrEmpty(data['enterprise_user'])['enterprise_id']) || asString(data['enterprise_id']) || undefined;

const asStrings = (value: unknown): readonly string[] => (Array.isArray(value) ? value.map(asString) : []);
