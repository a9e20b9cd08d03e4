import { asObjectOrEmpty, asString, type JsonObject } from '../base/json.ts';

/** Which app and which workspace a signed request of Slack's is for. */
export interface RequestOrigin {
  readonly appId: string;
  readonly team: string;
  /**
   * The app is installed for all workspaces of an organisation. The request may come from any of them, or name none.
   */
  readonly isOrganisationWide: boolean;
}

/**
 * Reads the app and the workspace from a command, an interaction or an event.
 * In an Enterprise Grid organisation, the user's `team_id` does not identify the workspace: it may be the
 * organisation's id, or another of the user's workspaces. Elsewhere it differs only for Slack Connect users, whom
 * Muster rejects. In a dialog's payload, `team` may also be the user's, so the view's `app_installed_team_id` is
 * preferred (bolt-js issue 1614).
 */
export function parseRequestOrigin(data: JsonObject): RequestOrigin {
  // For an event, use `authorizations`, which names Muster's installation. In a shared channel, `team_id` may be the
  // other company's.
  const [installation] = Array.isArray(data['authorizations']) ? data['authorizations'] : [];
  if (installation !== undefined) {
    const { team_id, enterprise_id, is_enterprise_install } = asObjectOrEmpty(installation);
    return parseRequestOrigin({ api_app_id: data['api_app_id'], team_id, enterprise_id, is_enterprise_install });
  }
  const userTeam = asString(asObjectOrEmpty(data['user'])['team_id']);
  const team = asString(data['team_id']) || asString(asObjectOrEmpty(data['team'])['id']);
  const installedTeam = asString(asObjectOrEmpty(data['view'])['app_installed_team_id']);
  const organisation = asString(data['enterprise_id']) || asString(asObjectOrEmpty(data['enterprise'])['id']);
  const isInOrganisation = organisation !== '';
  const isEnterpriseInstall = data['is_enterprise_install'] === true || data['is_enterprise_install'] === 'true';
  return {
    appId: asString(data['api_app_id']),
    team: isInOrganisation ? installedTeam || team : userTeam || team,
    isOrganisationWide: isInOrganisation && (isEnterpriseInstall || team === ''),
  };
}

/** Returns whether the request is for the app in muster.yaml, from the workspace that muster.yaml names. */
export const matchesConfiguredApp = (
  { appId, team, isOrganisationWide }: RequestOrigin,
  slackConfig: { readonly app_id: string; readonly team_id: string },
): boolean => appId === slackConfig.app_id && (isOrganisationWide || team === slackConfig.team_id);
