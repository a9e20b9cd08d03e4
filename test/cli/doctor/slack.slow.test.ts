import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { checkSlack } from '../../../cli/doctor/slack.ts';
import { createSlackCaller } from '../../../cli/doctor/slack-api.ts';
import type { WorkspaceSpec } from '../../../simulator/slack/model.ts';
import { type CliWorld, openCliWorld } from '../world.ts';

let cli: CliWorld;
let slack: WorkspaceSpec;

beforeAll(async () => {
  cli = await openCliWorld();
  slack = cli.world.slack.workspace.spec;
  Object.assign(process.env, cli.environment);
});
beforeEach(() => {
  cli.world.slack.workspace.spec = slack;
});
afterAll(() => cli.close());

describe('Slack', () => {
  test('doctor fails if Slack rejects the bot token', async () => {
    expect(await checkSlack(cli.config, createSlackCaller('xoxb-of-another-app'))).toEqual([
      expect.objectContaining({ status: 'bad', what: 'Slack refuses the bot token: invalid_auth' }),
    ]);
  });

  test.each<[string, Partial<WorkspaceSpec>, RegExp]>([
    [
      'a scope is missing',
      { scopes: ['chat:write', 'users:read', 'channels:read'] },
      /lacks the scopes commands, usergroups:read/,
    ],
    [
      'Muster was not invited',
      { channels: [{ id: 'C0INCIDENT', name: 'incident', kind: 'public', members: ['U0ANA'] }] },
      /no member of the channel #incident/,
    ],
    [
      'the channel is archived',
      { channels: [{ id: 'C0INCIDENT', name: 'incident', kind: 'public', members: [], isArchived: true }] },
      /archived/,
    ],
    [
      'the channel is read-only',
      {
        channels: [
          {
            id: 'C0INCIDENT',
            name: 'incident',
            kind: 'public',
            members: [],
            restriction: 'restricted_action_read_only_channel',
          },
        ],
      },
      /is read-only/,
    ],
    ['the token belongs to another workspace', { teamId: 'T0ELSEWHERE' }, /of workspace T0ELSEWHERE/],
    ['the token belongs to another app', { appId: 'A0OTHER' }, /the token is of A0OTHER/],
  ])('doctor fails the Slack check if %s', async (_, change, what) => {
    cli.world.slack.workspace.spec = { ...slack, ...change };
    const found = await checkSlack(cli.config, createSlackCaller(slack.botToken));
    const wrong = found.filter((each) => each.status === 'bad').map((each) => each.what);
    expect(wrong.join('\n')).toMatch(what);
  });

  test('doctor warns about the scopes that an older Slack app manifest lacks', async () => {
    const scopes = slack.scopes.filter((scope) => !/^(app_mentions|im):/.test(scope));
    cli.world.slack.workspace.spec = { ...slack, scopes };
    const found = await checkSlack(cli.config, createSlackCaller(slack.botToken));
    expect(found.filter(({ status }) => status !== 'ok')).toMatchObject([
      { status: 'warn', what: expect.stringMatching(/app_mentions:read, im:history.*Home tab/) },
    ]);
  });

  test('doctor accepts an approver from another workspace only within the same Slack organisation', async () => {
    const users = slack.users.map((user) => (user.id === 'U0BO' ? { ...user, teamId: 'T0TWO' } : user));
    const trouble = async () =>
      (await checkSlack(cli.config, createSlackCaller(slack.botToken))).filter(({ status }) => status === 'bad');
    cli.world.slack.workspace.spec = { ...slack, users, organisation: { id: 'E0SEA', name: 'Sea' } };
    expect(await trouble()).toEqual([]);
    cli.world.slack.workspace.spec = { ...slack, users };
    expect(await trouble()).toMatchObject([{ what: expect.stringMatching(/U0BO is of another workspace$/) }]);
  });

  test('doctor accepts a Slack app that is installed organisation-wide', async () => {
    cli.world.slack.workspace.spec = { ...slack, organisation: { id: 'E0SEA', name: 'Sea', hasApp: true } };
    const found = await checkSlack(cli.config, createSlackCaller(slack.botToken));
    expect(found.filter(({ status }) => status !== 'ok')).toEqual([]);
    expect(found.map(({ what }) => what)).toContain('it is the app A0MUSTER1');
  });

  test('doctor fails if Muster is not a member of the self-test channel', async () => {
    const incident = { id: 'C0INCIDENT', name: 'incident', kind: 'public' as const, members: [slack.botUserId] };
    const quiet = { id: 'C0QUIET', name: 'quiet', kind: 'public' as const, members: ['U0ANA'] };
    cli.world.slack.workspace.spec = { ...slack, channels: [incident, quiet] };
    const config = { ...cli.config, slack: { ...cli.config.slack, selfTestChannel: quiet.id } };
    const found = await checkSlack(config, createSlackCaller(slack.botToken));
    expect(found.filter((each) => each.status === 'bad')).toEqual([
      expect.objectContaining({
        what: 'Muster is no member of the channel #quiet',
        means: 'every self-test fails, and its alarm rings',
      }),
    ]);
  });

  test('doctor says once for all applications that too few approvers are left', async () => {
    const users = slack.users.map((user) => ({ ...user, deleted: ['U0BO', 'U0CHEN'].includes(user.id) }));
    cli.world.slack.workspace.spec = { ...slack, users };
    const found = await checkSlack(cli.config, createSlackCaller(slack.botToken));
    expect(found.filter(({ what }) => what.startsWith('too few'))).toMatchObject([
      { status: 'bad', means: 'people cannot promote shop, blog' },
    ]);
  });

  test('doctor fails an approver group that does not exist in Slack', async () => {
    const config = { ...cli.config, slack: { ...cli.config.slack, approverGroup: 'S0GONE' } };
    expect(await checkSlack(config, createSlackCaller(slack.botToken))).toContainEqual(
      expect.objectContaining({ status: 'bad', what: 'the group S0GONE cannot be read: no_such_subteam' }),
    );
  });

  test.each([
    [['U0ANA', 'U0BEN'], 'warn', 'in the on-call group S0ONCALL, but not in people: @ben (U0BEN)'],
    [['U0ANA', 'U0DEE'], 'ok', 'people lists every member of the on-call group S0ONCALL'],
    [[], 'warn', 'the on-call group S0ONCALL is empty'],
    [undefined, 'warn', 'the on-call group S0ONCALL cannot be read: no_such_subteam'],
  ])('doctor rates an on-call group with the members %j as %s', async (users, status, what) => {
    const userGroups = users === undefined ? [] : [{ id: 'S0ONCALL', handle: 'oncall', name: 'On call', users }];
    cli.world.slack.workspace.spec = { ...slack, userGroups };
    const config = { ...cli.config, slack: { ...cli.config.slack, onCallGroup: 'S0ONCALL' } };
    expect(await checkSlack(config, createSlackCaller(slack.botToken))).toContainEqual(
      expect.objectContaining({ status, what }),
    );
  });

  test('doctor reports unknown if Slack returns an internal error', async () => {
    const fetched = vi
      .spyOn(globalThis, 'fetch')
      .mockResolvedValue(Response.json({ ok: false, error: 'internal_error' }));
    const findings = await checkSlack(cli.config, createSlackCaller(slack.botToken));
    fetched.mockRestore();
    expect(findings).toMatchObject([{ status: 'unknown' }]);
  });

  test('doctor reports unknown if Slack does not respond', async () => {
    const found = await checkSlack(cli.config, createSlackCaller(slack.botToken, 'http://127.0.0.1:9/api'));
    expect(found).toEqual([expect.objectContaining({ area: 'Slack', status: 'unknown' })]);
  });
});
