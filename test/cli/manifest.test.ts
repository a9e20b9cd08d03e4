import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { buildManifest, SLACK_BOT_SCOPES, SLACK_EVENT_SCOPES } from '../../cli/manifest.ts';
import { UsageError } from '../../cli/usage.ts';
import { sampleWorkspace } from '../../sandbox/world/workspace.ts';
import { SCOPES_BY_EVENT } from '../../simulator/slack/events.ts';
import { CHAT } from '../../simulator/slack/methods/chat.ts';
import { CONVERSATIONS } from '../../simulator/slack/methods/conversations.ts';
import { fileMethods } from '../../simulator/slack/methods/files.ts';
import { PEOPLE } from '../../simulator/slack/methods/people.ts';
import { PINS } from '../../simulator/slack/methods/pins.ts';
import { VIEWS } from '../../simulator/slack/methods/views.ts';
import { listSources } from '../contract/sources.ts';
import { openCliWorld } from './world.ts';

const url = 'https://abc123.lambda-url.us-west-2.on.aws/';
const options = { url, command: '/dr', name: 'Muster' };

interface Manifest {
  readonly display_information: { readonly name: string; readonly description: string };
  readonly features: {
    readonly slash_commands: readonly { readonly command: string; readonly should_escape: boolean }[];
  };
  readonly settings: { readonly interactivity: { readonly request_url: string } };
}

test('muster manifest prints the same Slack manifest as YAML and as JSON', async () => {
  const cli = await openCliWorld();
  try {
    const yaml = await cli.muster(['manifest', '--url', url]);
    const json = await cli.muster(['manifest', '--url', url, '--json']);
    expect([yaml.status, json.status]).toEqual([0, 0]);
    const manifest = JSON.parse(json.out) as Manifest;
    expect(parse(yaml.out)).toEqual(manifest);
    expect(manifest.features.slash_commands).toEqual([
      expect.objectContaining({ command: '/dr', url, should_escape: true }),
    ]);
    expect(manifest.settings.interactivity).toEqual({ is_enabled: true, request_url: url });
    const wrong = await cli.muster(['manifest', '--url', 'http://example.com']);
    expect(wrong).toMatchObject({ status: 2, out: '' });
    expect((await cli.muster(['manifest'])).err).toContain('--url is missing');
  } finally {
    await cli.close();
  }
});

test('the manifest requests exactly the scopes that the simulated workspace grants', () => {
  expect([...SLACK_BOT_SCOPES, ...SLACK_EVENT_SCOPES].sort()).toEqual([...sampleWorkspace().scopes].sort());
});

test('the manifest enables the Home tab and direct messages, with their events and scopes', () => {
  const { botEvents = [] } = sampleWorkspace();
  expect(buildManifest(options)).toMatchObject({
    features: { app_home: { home_tab_enabled: true, messages_tab_read_only_enabled: false } },
    oauth_config: { scopes: { bot: [...SLACK_BOT_SCOPES, ...botEvents.flatMap((name) => SCOPES_BY_EVENT[name])] } },
    settings: { event_subscriptions: { request_url: url, bot_events: botEvents } },
  });
});

test('the manifest requests exactly the scopes that Muster’s Slack calls need', () => {
  const text = [...listSources()]
    .filter(({ path }) => /^(lambdas|cli)\//.test(path))
    .map((source) => source.text)
    .join('\n');
  const needed = Object.entries({
    ...CHAT,
    ...CONVERSATIONS,
    ...PEOPLE,
    ...PINS,
    ...VIEWS,
    ...fileMethods({} as Parameters<typeof fileMethods>[0]),
  })
    .filter(([method]) => text.includes(`'${method}'`))
    .flatMap(([method, { scopes }]) =>
      // By the kind of the channel: public or private (docs.slack.dev/reference/methods/conversations.info).
      method === 'conversations.info' ? ['channels:read', 'groups:read'] : scopes,
    );
  expect([...SLACK_BOT_SCOPES].sort()).toEqual([...new Set(['commands', ...needed])].sort());
});

test('the manifest stays within Slack’s length limits', () => {
  const { display_information: shown } = buildManifest(options) as Manifest;
  expect(shown.name.length).toBeLessThanOrEqual(35);
  expect(shown.description.length).toBeLessThanOrEqual(140);
});

describe('manifest options', () => {
  test.each([
    ['no address', { url: 'abc' }],
    ['http', { url: 'http://abc.example.com/' }],
    ['a password in the address', { url: 'https://me:secret@abc.example.com/' }],
    ['a command without a slash', { command: 'dr' }],
    ['a command with capitals', { command: '/DR' }],
    ['two words', { command: '/dr now' }],
    ['a command of 33 characters', { command: `/${'d'.repeat(32)}` }],
    ['a name of 36 characters', { name: 'm'.repeat(36) }],
    ['no name', { name: ' ' }],
  ])('buildManifest rejects a value that Slack would reject: %s', (_, change) => {
    expect(() => buildManifest({ ...options, ...change })).toThrow(UsageError);
  });

  test('buildManifest accepts a command and a name of Slack’s maximum length', () => {
    expect(buildManifest({ url, command: `/${'d'.repeat(31)}`, name: 'm'.repeat(35) })).toBeDefined();
  });
});
