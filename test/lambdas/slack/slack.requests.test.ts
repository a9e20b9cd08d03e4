import { createHmac } from 'node:crypto';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { checkSlackAccount } from '../../../core/base/people.ts';
import { parseSlackAccount } from '../../../core/base/slack-account.ts';
import { isSignedWithKey } from '../../../lambdas/slack/receiver/verify.ts';
import { toSlackFailure } from '../../../lambdas/slack/slack.ts';
import { parsePayload, parsePayloadIds } from '../../../lambdas/slack/slack-payloads.ts';
import { requestedPromote, TEAM_CONFIG } from '../../core/messages-world.ts';
import { NotifyWorld } from '../notify-world.ts';

afterEach(() => vi.unstubAllGlobals());

const form = (fields: Record<string, string>): string => new URLSearchParams(fields).toString();
const payload = (data: unknown): string => form({ payload: JSON.stringify(data) });

describe('a signed request', () => {
  const secret = 'a-signing-secret';
  const signed = (body: string, timestamp: string, key = secret) => ({
    body,
    timestamp,
    signature: `v0=${createHmac('sha256', key).update(`v0:${timestamp}:${body}`).digest('hex')}`,
  });

  test('accepts a signature up to five minutes old or one minute in the future', () => {
    const request = signed('command=%2Fdr', '1000000');
    for (const now_s of [1_000_000, 1_000_300, 999_940])
      expect(isSignedWithKey(request, secret, 1000 * now_s)).toBe(true);
    for (const now_s of [1_000_301, 999_939, Number.NaN])
      expect(isSignedWithKey(request, secret, 1000 * now_s)).toBe(false);
  });

  test('rejects a signature with a wrong key, a changed body or a malformed timestamp', () => {
    const request = signed('a=1', '1000000');
    expect(isSignedWithKey(request, 'other', 1e9)).toBe(false);
    expect(isSignedWithKey(signed('a=1', '1000000', ''), '', 1e9)).toBe(false);
    expect(isSignedWithKey({ ...request, body: 'a=2' }, secret, 1e9)).toBe(false);
    expect(isSignedWithKey({ ...request, signature: 'v0=' }, secret, 1e9)).toBe(false);
    expect(isSignedWithKey(signed('a=1', '1e6'), secret, 1e9)).toBe(false);
  });
});

describe('a request from Slack', () => {
  test('parses a slash command and unescapes its text', () => {
    const body = form({
      command: '/dr',
      text: 'promote shop a &lt; b &amp;amp; <@U0ANA|ana> says so in <#C0DR|dr>',
      user_id: 'U0ANA',
      team_id: 'T0HARBOUR',
      api_app_id: 'A0MUSTER',
      channel_id: 'C0DR',
      trigger_id: '1.2.3',
      response_url: 'https://hooks.slack.com/x',
    });
    expect(parsePayload(body)).toMatchObject({
      kind: 'command',
      command: '/dr',
      text: 'promote shop a < b &amp; @ana says so in #dr',
      user: 'U0ANA',
      team: 'T0HARBOUR',
      appId: 'A0MUSTER',
      channel: 'C0DR',
      triggerId: '1.2.3',
      responseUrl: 'https://hooks.slack.com/x',
    });
  });

  test('parses a button press with its ids and the user’s own workspace', () => {
    const body = payload({
      type: 'block_actions',
      api_app_id: 'A0MUSTER',
      trigger_id: 't',
      response_url: 'https://hooks.slack.com/x',
      team: { id: 'T0HARBOUR' },
      user: { id: 'U9', team_id: 'T0ELSEWHERE' },
      container: { channel_id: 'C0DR', message_ts: '1.5' },
      message: { text: 'not trusted' },
      actions: [
        { action_id: 'retry', action_ts: '2.5', value: '{"operation":"promote-shop-1","round":2,"step":"verify"}' },
      ],
    });
    expect(parsePayload(body)).toMatchObject({
      kind: 'action',
      actionId: 'retry',
      user: 'U9',
      team: 'T0ELSEWHERE',
      channel: 'C0DR',
      clickDedupeKey: '1.5/U9/retry/2.5',
      ids: { operation: 'promote-shop-1', round: 2, step: 'verify' },
    });
  });

  test('parses a dialog submission into values keyed by block id', () => {
    const body = payload({
      type: 'view_submission',
      api_app_id: 'A0MUSTER',
      user: { id: 'U0ANA', team_id: 'T0HARBOUR' },
      view: {
        id: 'V1',
        callback_id: 'promote',
        private_metadata: '{"operation":"promote-shop-1"}',
        state: {
          values: {
            region: { value: { type: 'plain_text_input', value: 'us-west-2' } },
            reason: { value: { type: 'plain_text_input', value: null } },
            method: { value: { type: 'radio_buttons', selected_option: { value: 'failover' } } },
          },
        },
      },
    });
    expect(parsePayload(body)).toMatchObject({
      kind: 'submission',
      callbackId: 'promote',
      viewId: 'V1',
      ids: { operation: 'promote-shop-1' },
      values: { region: 'us-west-2', reason: '', method: 'failover' },
    });
  });

  test.each([
    '',
    'x=1',
    'payload=',
    'payload=null',
    'payload=[]',
    'payload={"type":"block_actions"}',
    'payload={"type":"view_submission"}',
    'payload={"type":"shortcut"}',
  ])('an unknown payload is ignored without throwing: %s', (body) => {
    expect(parsePayload(body)).toBeUndefined();
  });

  test.each([
    '',
    'null',
    '[]',
    '{}',
    '{"operation":7}',
    '{"operation":"UPPER"}',
    '{"operation":"a b"}',
    '{"operation":"a","round":-1}',
    '{"operation":"a","round":1.5}',
    '{"operation":"a","round":"1"}',
    '{"operation":"a","step":"drop-table"}',
    '{"operation":"a","kind":"extend"}',
    '{"operation":"a","kind":"approve","nonce":""}',
    '{"operation":"a","kind":"approve","nonce":"anything"}',
    `{"operation":"${'a'.repeat(200)}"}`,
  ])('malformed ids are ignored: %s', (json) => {
    expect(parsePayloadIds(json)).toBeUndefined();
  });
});

describe('the account as Slack describes it', () => {
  const refusalOf = (user: Record<string, unknown>, organisation?: string) =>
    checkSlackAccount(TEAM_CONFIG, parseSlackAccount('U0ANA', user, organisation))?.code;
  const member = { id: 'U0ANA', team_id: 'T0HARBOUR', deleted: false, is_bot: false, is_restricted: false };

  test('only active, full members of the Slack workspace are accepted', () => {
    expect(refusalOf(member)).toBeUndefined();
    expect(refusalOf({ ...member, team_id: 'T0ELSEWHERE' })).toBe('wrong-team');
    expect(refusalOf({ ...member, is_stranger: true })).toBe('wrong-team');
    expect(refusalOf({ ...member, id: 'U0OTHER' })).toBe('wrong-team');
    expect(refusalOf({ ...member, deleted: true })).toBe('guest-or-bot');
    expect(refusalOf({ ...member, is_bot: true })).toBe('guest-or-bot');
    expect(refusalOf({ ...member, is_restricted: true })).toBe('guest-or-bot');
    expect(refusalOf({ ...member, is_ultra_restricted: true })).toBe('guest-or-bot');
  });

  test('an account is refused when Slack’s response has no user id or workspace', () => {
    expect(refusalOf({})).toBe('wrong-team');
    expect(refusalOf({ id: 'U0ANA' })).toBe('wrong-team');
    expect(refusalOf({ id: 'U0ANA', team_id: 'T0HARBOUR' })).toBeUndefined();
    expect(refusalOf({ id: 'U0ANA', profile: { team: 'T0HARBOUR' } })).toBeUndefined();
  });

  describe('Enterprise Grid accounts', () => {
    const inOrganisation = (enterprise_id: string, teams: string[]) => ({
      ...member,
      team_id: 'T0ELSEWHERE',
      enterprise_user: { id: 'U0ANA', enterprise_id, teams },
    });

    test('accepts a user who belongs to several workspaces, including Muster’s', () => {
      expect(refusalOf(inOrganisation('E0SEA', ['T0ELSEWHERE', 'T0HARBOUR']))).toBeUndefined();
    });

    test('accepts users from other workspaces only within the same Enterprise Grid organisation', () => {
      expect(refusalOf(inOrganisation('E0SEA', ['T0ELSEWHERE']), 'E0SEA')).toBeUndefined();
      expect(refusalOf(inOrganisation('E0OTHER', ['T0ELSEWHERE']), 'E0SEA')).toBe('wrong-team');
      expect(refusalOf(inOrganisation('E0OTHER', ['T0ELSEWHERE']))).toBe('wrong-team');
      expect(refusalOf({ ...inOrganisation('E0SEA', ['T0HARBOUR']), is_stranger: true }, 'E0SEA')).toBe('wrong-team');
    });

    test('accepts a user whose id changed in an Enterprise Grid migration', () => {
      const renamed = { ...inOrganisation('E0SEA', ['T0HARBOUR']), id: 'W0ANA' };
      expect(refusalOf({ ...renamed, enterprise_user: { ...renamed.enterprise_user, id: 'W0ANA' } })).toBeUndefined();
    });
  });
});

describe('the Slack client', () => {
  test('the Slack client returns results for successful calls and error codes for rejected ones', async () => {
    const world = new NotifyWorld(requestedPromote());
    const { slack } = world;
    expect(await world.during(slack.readAccount('U0ANA'))).toMatchObject({
      ok: true,
      value: { userId: 'U0ANA', teamIds: ['T0HARBOUR'], isDeactivated: false, isBot: false, isGuest: false },
    });
    expect(await world.during(slack.readAccount('U0NOBODY'))).toMatchObject({
      ok: false,
      failure: { kind: 'rejected', code: 'user_not_found' },
    });
    expect(await world.during(slack.listUserGroupMembers('S0ONCALL', 'T0HARBOUR'))).toMatchObject({ ok: true });
    expect(await world.during(slack.postEphemeral('C0DR', 'U0ANA', 'hello'))).toEqual({ ok: true, value: null });
    const update = await world.during(
      slack.updateMessage({ channel: 'C0DR', ts: '1.000000' }, { text: 'x', blocks: [] }),
    );
    expect(update).toMatchObject({ ok: false, failure: { kind: 'rejected', code: 'message_not_found' } });
  });

  test.each([
    ['not_found', { ok: true, value: 'closed' }],
    ...['hash_conflict', 'view_too_large', 'duplicate_external_id', 'invalid_arguments', 'internal_error'].map(
      (error) => [error, { ok: false }] as const,
    ),
  ] as const)('of the errors of views.update, only a closed dialog is no failure: %s', async (error, expected) => {
    const world = new NotifyWorld(requestedPromote());
    vi.stubGlobal('fetch', async () => Response.json({ ok: false, error }));
    expect(await world.during(world.slack.updateView('V1', {} as never))).toMatchObject(expected);
  });

  test('the Slack client times out within ten seconds, including one retry', async () => {
    const world = new NotifyWorld(requestedPromote());
    const start_ms = world.clock.now_ms();
    world.simulated.faults.down(start_ms, start_ms + 3_600_000, 'hang');
    expect(await world.during(world.slack.readAccount('U0ANA'))).toMatchObject({
      ok: false,
      failure: { kind: 'slack-down' },
    });
    expect(world.clock.now_ms() - start_ms).toBeGreaterThan(8_000);
    expect(world.clock.now_ms() - start_ms).toBeLessThan(10_000);
  });

  test('the Slack client rejects a `response_url` that is not Slack’s HTTPS host', async () => {
    const world = new NotifyWorld(requestedPromote());
    const fetched = vi.fn();
    vi.stubGlobal('fetch', fetched);
    for (const url of ['https://hooks.slack.com.evil.example/x', 'http://hooks.slack.com/x', '']) {
      expect(await world.slack.respond(url, 'x')).toMatchObject({
        ok: false,
        failure: { code: 'invalid_response_url' },
      });
    }
    expect(fetched).not.toHaveBeenCalled();
  });

  test('editing a message preserves the links in its text', async () => {
    const world = new NotifyWorld(requestedPromote());
    const posted = await world.during(world.slack.postMessage('C0DR', { text: 'one', blocks: [] }));
    if (!posted.ok) throw new Error('not posted');
    const text = 'See <https://example.com/x|an earlier message>.';
    await world.during(world.slack.updateMessage(posted.value, { text, blocks: [] }));
    expect(world.simulated.workspace.messages.find(posted.value.channel, posted.value.ts)?.text).toBe(text);
  });

  test('Slack’s internal errors are classified as outages, not rejections', () => {
    const platform = (error: string) => toSlackFailure({ code: 'slack_webapi_platform_error', data: { error } });
    const codes = ['internal_error', 'fatal_error', 'service_unavailable', 'update_failed'];
    for (const error of [...codes, '<html>Bad Gateway</html>']) {
      expect(platform(error).kind).toBe('slack-down');
    }
    expect(platform('invalid_blocks')).toMatchObject({ kind: 'rejected', code: 'invalid_blocks' });
    expect(platform('ratelimited')).toEqual({ kind: 'rate-limited', retry_s: 1 });
    expect(toSlackFailure({ code: 'slack_webapi_rate_limited_error', retryAfter: 30 })).toEqual({
      kind: 'rate-limited',
      retry_s: 30,
    });
    expect(toSlackFailure({ code: 'slack_webapi_http_error', message: '503' }).kind).toBe('slack-down');
  });
});
