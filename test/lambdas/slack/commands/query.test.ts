import { expect, test, vi } from 'vitest';
import { createQueryHandler } from '../../../../lambdas/slack/commands/query.ts';
import { TEAM_CONFIG } from '../../../core/messages-world.ts';

test.each([
  ['goes to the channel, for that person only, if the response fails', 'U0BO', false, 1],
  ['is sent once if the response succeeds', 'U0BO', true, 0],
  ['costs no call of the Web API for a person who is not listed', 'U0STRANGER', false, 0],
])('the answer of a query %s', async (_, user, isResponded, count) => {
  const slack = { respond: async () => ({ ok: isResponded }), postEphemeral: vi.fn(async () => ({ ok: true })) };
  const handle = createQueryHandler<'status'>(async function* () {
    yield { data: {}, text: 'shop is ready' };
  });
  await handle(
    { config: TEAM_CONFIG, slack } as never,
    {} as never,
    { payload: { user, channel: '', responseUrl: '' } } as never,
  );
  expect(slack.postEphemeral.mock.calls).toEqual(Array(count).fill([TEAM_CONFIG.slack.channel, user, 'shop is ready']));
});
