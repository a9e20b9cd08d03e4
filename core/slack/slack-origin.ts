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
 * Reads the origin from the fields of a command or of an interaction. In an organisation, the clicking person's team
 * does not identify the workspace. It is the organisation's id, or another workspace of that person. Elsewhere it
 * differs only for people of Slack Connect, who may do nothing here. From a dialog, `team` can be the sender's too, and
 * the view names the workspace that has the app (bolt-js issue 1614).
 */
export function parseRequestOrigin(data: JsonObject): RequestOrigin {
  // An event from a shared channel may name the other company. Its authorization names the installation.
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
