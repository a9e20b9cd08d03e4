import type { Config } from '../../core/base/config/schema.ts';
import { findIdentity } from '../../core/base/people.ts';
import { type DoctorFinding, ok, warn } from './finding.ts';
import type { SlackCall } from './slack-api.ts';

/** Checks `slack.onCallGroup`. Problems are only warnings, because no operation depends on the group. */
export async function checkOnCall(config: Config, call: SlackCall): Promise<readonly DoctorFinding[]> {
  const { onCallGroup: usergroup, team_id } = config.slack;
  if (usergroup === undefined) return [];
  const answer = await call('usergroups.users.list', { usergroup, team_id });
  const members: readonly string[] = Array.isArray(answer.body['users']) ? answer.body['users'] : [];
  if (members.length === 0) {
    const what = `the on-call group ${usergroup} ${answer.ok ? 'is empty' : `cannot be read: ${answer.error}`}`;
    const todo = 'fix the group in Slack, or slack.onCallGroup in muster.yaml';
    return [warn('Slack', { what, means: 'its mention may notify no one', todo })];
  }
  const unlistedMembers: string[] = [];
  for (const user of members.filter((member) => findIdentity(config, member) === undefined)) {
    const account = (await call('users.info', { user })).body['user'] as { name?: string } | undefined;
    unlistedMembers.push(account?.name === undefined ? user : `@${account.name} (${user})`);
  }
  if (unlistedMembers.length === 0) return [ok('Slack', `people lists every member of the on-call group ${usergroup}`)];
  const what = `in the on-call group ${usergroup}, but not in people: ${unlistedMembers.join(', ')}`;
  const todo = 'add them to people in muster.yaml, then deploy';
  return [warn('Slack', { what, means: 'they are notified, but can neither request nor approve a move', todo })];
}
