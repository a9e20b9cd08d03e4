import { err, ok } from '../../../core/base/result.ts';
import { parseSlackAccount } from '../../../core/base/slack-account.ts';
import type { Slack } from '../../../lambdas/slack/slack.ts';

export interface DirectoryChanges {
  /** Fields of users.info by account. Null for an account that Slack does not know. */
  readonly users?: Readonly<Record<string, object | null>>;
  /** Without members, the group does not exist. */
  readonly members?: readonly string[];
}

const reject = (code: string) => err({ kind: 'rejected', code, why: code } as const);

export const createDirectory = ({
  users = {},
  members,
}: DirectoryChanges = {}): Pick<Slack, 'readAccount' | 'listUserGroupMembers'> => ({
  readAccount: async (id) =>
    users[id] === null
      ? reject('user_not_found')
      : ok(parseSlackAccount(id, { id, team_id: 'T0MUSTER1', ...users[id] })),
  listUserGroupMembers: async () => (members === undefined ? reject('no_such_subteam') : ok(members)),
});
