import { expect, test } from 'vitest';
import { loadScenarioDeployment } from '../../../cli/artifacts.ts';
import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { CLOUDFLARE_TOKENS } from '../../../sandbox/world/cloudflare.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { expectCallsAllowed } from '../../infra/denied-calls.ts';
import { listNeeds } from '../../infra/recorded-calls.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { listStreamEvents } from '../world.ts';

const SECRET = 'shop/cloudflare';

async function atCloudflare(words: ShapeWord[], { hasHeader = false, hasEntrance = false } = {}): Promise<Config> {
  const change = (shop: ApplicationConfig): ApplicationConfig => {
    const { record, home, standby } = shop.traffic;
    const { regionHeader: _, ...verify } = shop.verify;
    const toTarget = (region: string) => ({ target: `api-1.${region}.elb.amazonaws.com`, zoneId: 'Z1H1FL5HABSF5' });
    const api = { record: 'api.example.org', names: [], ipv6: false, zoneId: 'b'.repeat(32) };
    const entrances = [{ ...api, home: toTarget(shop.home), standby: toTarget(shop.standby) }];
    const zone = { strategy: 'cloudflare', zoneId: 'a'.repeat(32), tokenSecret: SECRET, ttl_s: 60 } as const;
    const traffic = { ...zone, record, names: ['www.example.com'], home, standby, ...(hasEntrance && { entrances }) };
    return { ...shop, traffic, verify: hasHeader ? shop.verify : verify };
  };
  const scenario = { name: 'cloudflare', config: (config: Config) => changeShop(config, change) };
  return (await loadScenarioDeployment(buildShape([...words, 'cdn']), scenario, 'direct')).config;
}

const NAMES = ['shop.example.com', 'www.example.com', 'api.example.org'];
const withProxy = (isProxied: boolean) => ({
  prepare: ({ switchStandIns, applications: [app] }: World) => {
    for (const name of NAMES) switchStandIns.foreignNames.set(name, { region: app?.config.home ?? '', isProxied });
  },
});
const listRegions = ({ world }: Story) => NAMES.map((name) => world.switchStandIns.foreignNames.get(name)?.region);

async function listFindings({ world }: Story): Promise<readonly string[]> {
  await world.lambda.invoke('us-west-2', 'muster-readiness', {});
  const events = listStreamEvents(world, world.streams.ready('shop'));
  const newest = events.findLast(({ type }) => type === 'readiness-changed');
  const findings = newest?.type === 'readiness-changed' ? newest.data.state.findings : [];
  return findings
    .filter(({ verdict, checks }) => verdict !== 'warn' || checks.includes('traffic-switch'))
    .map(({ verdict, what }) => `${verdict}: ${what}`);
}

function expectTokenUnseen(story: Story): void {
  const { calls, lambda } = story.world;
  const inputs = calls.filter(({ caller }) => caller.name.startsWith('muster-')).map(({ input }) => input);
  expect(JSON.stringify([story.readSlack(), story.pages, lambda.logs, inputs])).not.toContain('the-token-with');
  const readers = calls.filter(({ input }) => input['SecretId'] === SECRET).map(({ caller }) => caller.name);
  expect(readers.filter((name) => !name.startsWith('muster-cloudflare-'))).toEqual([]);
}

test('proxied names in two zones drill, leave a lost us-east-1, and return', async () => {
  const config = await atCloudflare(['aurora', 'ecs', 'home=us-east-1'], { hasHeader: true, hasEntrance: true });
  let needed: ReturnType<typeof listNeeds> = [];
  const tell = async (story: Story) => {
    expect(await listFindings(story)).toEqual([]);
    expect((await story.run('drill shop'))?.ended?.why).not.toMatch(/FAILED/);
    story.setHomeServes(false);
    await story.wait(3);
    expect(story.pages).toEqual([expect.stringContaining('users of shop are not served')]);
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    expect([story.readUsers(), listRegions(story)]).toEqual([['us-west-2 ok>us-west-2'], NAMES.map(() => 'us-west-2')]);
    story.setHomeServes(true);
    await story.wait(15);
    expect((await story.run('failback shop'))?.ended?.outcome).toBe('succeeded');
    expect([story.readUsers(), listRegions(story)]).toEqual([['us-east-1 ok>us-east-1'], NAMES.map(() => 'us-east-1')]);
    expectTokenUnseen(story);
    needed = listNeeds(story.world.calls);
  };
  expect(await tellStory(config, tell, withProxy(true))).toEqual([]);
  await expectCallsAllowed({ config, needed });
});

test.each([true, false])(
  'without a region header, a planned move goes there and back (proxied: %s)',
  async (isProxied) => {
    const tell = async (story: Story) => {
      expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
      expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
      await story.wait(11);
      expect((await story.run('failback shop'))?.ended?.outcome).toBe('succeeded');
      expect([story.readUsers(), story.pages]).toEqual([['us-east-2 ok>us-east-2'], []]);
    };
    expect(await tellStory(await atCloudflare(['aurora', 'ecs']), tell, withProxy(isProxied))).toEqual([]);
  },
);

test('readiness names a wrong token, record and TTL, and a token that only reads holds a planned move', async () => {
  await tellStory(await atCloudflare(['aurora', 'ecs']), async (story) => {
    const { services, switchStandIns } = story.world;
    const changeRecord = (fields: object) =>
      switchStandIns.foreignNames.set('www.example.com', { region: 'us-east-2', ...fields });
    changeRecord({ ttl: 1 });
    expect(await listFindings(story)).toEqual([expect.stringMatching(/^warn: .*TTL of 300 s/)]);
    changeRecord({ content: 'elsewhere.example.net' });
    expect(await listFindings(story)).toEqual([expect.stringMatching(/^fail: .*www.example.com must be a CNAME/)]);
    changeRecord({});

    services.secrets.rotate('us-west-2', SECRET, 'the-token-with-no-rights');
    await story.wait(0.5);
    expect(await listFindings(story)).toEqual([expect.stringMatching(/^fail: .*HTTP 403/)]);
    services.secrets.rotate('us-west-2', SECRET, CLOUDFLARE_TOKENS.read);
    await story.wait(11);
    expect(await listFindings(story)).toEqual([expect.stringMatching(/^fail: .*lacks DNS Write/)]);
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => steps.has('preflight'));
    await story.wait(2);
    expect(story.readSlack()).toMatch(/could not follow the move.*lacks DNS Write/);
    expect(story.readUsers()).toEqual(['us-east-2 ok>us-east-2']);
    expectTokenUnseen(story);
  });
});
