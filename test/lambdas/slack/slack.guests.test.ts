import { expect, test } from 'vitest';
import { parseSlackAccount } from '../../../core/base/slack-account.ts';
import type { Slack } from '../../../lambdas/slack/slack.ts';
import { postToChannelOrApprovers } from '../../../lambdas/watch/notify.ts';
import { buildTestConfig } from '../../core/fixture.ts';

test('direct-message alerts skip guests but include approvers whose account lookup fails', async () => {
  const recipients: string[] = [];
  const slack: Pick<Slack, 'postMessage' | 'readAccount'> = {
    postMessage: async (channel) => {
      if (channel === buildTestConfig().slack.channel)
        return { ok: false, failure: { kind: 'rejected', code: 'is_archived', why: 'archived' } };
      recipients.push(channel);
      return { ok: true, value: { channel, ts: '1.1' } };
    },
    readAccount: async (user) =>
      user === 'U0BO'
        ? { ok: false, failure: { kind: 'slack-down', why: 'HTTP 503' } }
        : { ok: true, value: parseSlackAccount(user, { is_restricted: user === 'U0CHEN' }, undefined) },
  };
  await postToChannelOrApprovers(
    { config: buildTestConfig(), name: 'shop' },
    slack,
    { text: 'down', blocks: [] },
    'key',
  );
  expect(recipients).toEqual(['U0ANA', 'U0BO']);
});
