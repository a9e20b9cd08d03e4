import { afterEach, describe, expect, test, vi } from 'vitest';
import { createSlackCaller, type SlackCall } from '../../cli/doctor/slack-api.ts';
import { parsePastedId, resolveSlackId } from '../../cli/slack-ids.ts';

afterEach(() => vi.restoreAllMocks());

test.each([
  ['team', 'https://app.slack.com/client/T024BE7LD/C024BE7LR', 'T024BE7LD'],
  ['channel', 'https://app.slack.com/client/T024BE7LD/C024BE7LR', 'C024BE7LR'],
  ['channel', 'https://acme.slack.com/archives/C024BE7LR/p1700000000000100', 'C024BE7LR'],
  ['person', 'https://acme.slack.com/team/U024BE7LH', 'U024BE7LH'],
  ['person', '<@U024BE7LH|ana>', 'U024BE7LH'],
  ['app', 'https://api.slack.com/apps/A024BE7LF/general?', 'A024BE7LF'],
  ['channel', 'https://acme.slack.com/', undefined],
  ['channel', 'C024BE7LR', undefined],
] as const)('the %s id parsed from %s is %s', (what, text, id) => {
  expect(parsePastedId(what, text)).toBe(id);
});

describe('resolveSlackId', () => {
  const pages: Readonly<Record<string, readonly object[]>> = {
    'conversations.list': [
      { channels: [{ id: 'C01', name: 'general' }], response_metadata: { next_cursor: 'more' } },
      { channels: [{ id: 'C02', name: 'incident' }], response_metadata: { next_cursor: '' } },
    ],
    'users.list': [
      {
        members: [
          { id: 'U01', name: 'ana', profile: { real_name: 'Ana Souza' } },
          { id: 'U02', name: 'bo', profile: { real_name: 'Bo Larsen' } },
          { id: 'U03', name: 'bo2', profile: { real_name: 'Bo Larsen' } },
          { id: 'U04', name: 'gone', deleted: true },
        ],
      },
    ],
  };
  const slack: SlackCall = async (method, args) => {
    const body = pages[method]?.[args?.['cursor'] === 'more' ? 1 : 0] as Record<string, unknown>;
    return { ok: true, error: '', body, scopes: [] };
  };

  test('resolveSlackId finds a channel or a person by name in paginated results', async () => {
    expect(await resolveSlackId('channel', '#Incident', 'T01', slack)).toBe('C02');
    expect(await resolveSlackId('person', 'Ana Souza', 'T01', slack)).toBe('U01');
    expect(await resolveSlackId('person', '@bo2', 'T01', slack)).toBe('U03');
  });

  test('resolveSlackId retries after a Slack rate limit', async () => {
    vi.spyOn(globalThis, 'fetch')
      .mockResolvedValueOnce(new Response('', { status: 429, headers: { 'retry-after': '0.001' } }))
      .mockResolvedValueOnce(Response.json({ ok: true, ...pages['users.list']?.[0] }));
    const call = createSlackCaller('xoxb-test', 'http://127.0.0.1:9/api');
    expect(await resolveSlackId('person', 'Ana Souza', 'T01', call)).toBe('U01');
  });

  test('resolveSlackId explains why it cannot resolve an ambiguous or unknown name', async () => {
    await expect(resolveSlackId('person', 'Bo Larsen', 'T01', slack)).rejects.toThrow('one of the ids U02, U03');
    await expect(resolveSlackId('person', 'gone', 'T01', slack)).rejects.toThrow("no person 'gone'");
    await expect(resolveSlackId('channel', '#incident', 'T01')).rejects.toThrow(
      /paste the channel's link.*SLACK_BOT_TOKEN/,
    );
    const refusing: SlackCall = async () => ({ ok: false, error: 'missing_scope', body: {}, scopes: [] });
    await expect(resolveSlackId('channel', '#incident', 'T01', refusing)).rejects.toThrow('missing_scope');
  });
});
