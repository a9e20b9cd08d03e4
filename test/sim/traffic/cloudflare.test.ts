import { expect, test } from 'vitest';
import type { CloudflareTraffic } from '../../../core/base/config/traffic-zone.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { CLOUDFLARE_TOKENS, pointNamesByHand } from '../../../sandbox/world/cloudflare.ts';
import { expectCallsAllowed } from '../../infra/denied-calls.ts';
import { listNeeds } from '../../infra/recorded-calls.ts';
import { type Story, tellStory } from '../stories/story.ts';
import {
  AWAY,
  atCloudflare,
  expectTokenUnseen,
  FURTHER_ZONE,
  listFindings,
  listRegions,
  MAIN_ZONE,
  SECRET,
  withProxy,
} from './cloudflare-story.ts';

const AT_HOME = ['us-east-2 ok>us-east-2'];

function measureSwitch_s(operation: Operation | undefined): number {
  const { startedAt = '', endedAt = '' } = operation?.steps.get('switch-traffic') ?? {};
  return (Date.parse(endedAt) - Date.parse(startedAt)) / 1000;
}

test('proxied names in two zones drill, leave a lost us-east-1, and return', async () => {
  const config = atCloudflare(['aurora', 'ecs', 'home=us-east-1'], { hasEntrance: true });
  let needed: ReturnType<typeof listNeeds> = [];
  const tell = async (story: Story) => {
    expect(await listFindings(story)).toEqual([]);
    expect((await story.run('drill shop'))?.ended?.why).toContain('PASSED');

    story.setHomeServes(false);
    await story.wait(3);
    expect(story.pages).toEqual([expect.stringContaining('users of shop are not served')]);
    const rescue = await story.run('promote shop');
    expect([rescue?.ended?.outcome, story.readUsers(), listRegions(story)]).toEqual(['succeeded', AWAY, ['us-west-2']]);
    expect(measureSwitch_s(rescue)).toBeLessThan(15);
    // The further entrance has no header, so only time tells that the proxy has followed its record.
    const [switched, verified] = [rescue?.steps.get('switch-traffic')?.startedAt, rescue?.steps.get('verify')?.endedAt];
    expect(Date.parse(verified ?? '') - Date.parse(switched ?? '')).toBeGreaterThan(60_000);

    story.setHomeServes(true);
    await story.wait(7);
    expect((await story.run('failback shop'))?.ended?.outcome).toBe('succeeded');
    expect([story.readUsers(), listRegions(story)]).toEqual([['us-east-1 ok>us-east-1'], ['us-east-1']]);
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
      const promote = await story.run('promote shop');
      expect([promote?.ended?.outcome, story.readUsers()]).toEqual(['succeeded', AWAY]);
      // Only time tells that the proxy has followed the record.
      expect(story.readSlack().includes('may still use its old setting')).toBe(isProxied);
      if (isProxied) expect(measureSwitch_s(promote)).toBeGreaterThan(60);

      await story.wait(2);
      expect((await story.run('failback shop'))?.ended?.outcome).toBe('succeeded');
      expect([story.readUsers(), story.pages]).toEqual([AT_HOME, []]);
    };
    expect(await tellStory(atCloudflare(['aurora', 'ecs'], { hasHeader: false }), tell, withProxy(isProxied))).toEqual(
      [],
    );
  },
);

test('the wait for the proxy counts from the change, also if people make it late in the dashboard', async () => {
  const tell = async (story: Story) => {
    story.setHomeServes(false);
    await story.wait(2);
    await story.ask('promote shop');
    await story.begin('cloudflare-refuses-changes');
    await story.attendUntil(({ steps }) => steps.get('switch-traffic')?.status === 'paused');
    await story.wait(2);

    const changedAt_ms = story.world.clock.now_ms();
    const { traffic } = story.world.applications[0]?.config ?? expect.unreachable();
    pointNamesByHand(traffic as CloudflareTraffic, story.world.switchStandIns.foreignNames, 'us-west-2');
    await story.people.attend('approve', 15);
    const { steps, ended } = story.listOperations().at(-1) ?? expect.unreachable();
    expect([ended?.outcome, story.readUsers()]).toEqual(['succeeded', AWAY]);
    expect(Date.parse(steps.get('switch-traffic')?.endedAt ?? '') - changedAt_ms).toBeGreaterThan(60_000);
  };
  expect(await tellStory(atCloudflare(['aurora', 'ecs'], { hasHeader: false }), tell, withProxy(true))).toEqual([]);
});

test('a revoked right is NOT READY, fails a drill, and holds a planned move before the writer', async () => {
  const broken = await tellStory(atCloudflare(['aurora', 'ecs']), async (story) => {
    expect(await listFindings(story)).toEqual([]);
    const restore = await story.begin('cloudflare-refuses-changes');
    expect(await listFindings(story)).toEqual([
      `fail: the traffic switch: Cloudflare refused an empty batch of changes in the zone ${MAIN_ZONE}, so Muster cannot move its names: give the token DNS Write`,
    ]);
    expect(await story.look('status shop')).toContain('NOT ready to promote');
    expect((await story.run('drill shop'))?.ended?.why).toContain('FAILED');

    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => steps.get('preflight')?.status === 'paused');
    await story.wait(0.2);
    expect(story.readSlack()).toMatch(/could not follow the move.*give the token DNS Write/);
    expect(story.readUsers()).toEqual(AT_HOME);

    restore();
    await story.people.attend('approve', 15);
    expect(story.readUsers()).toEqual(AWAY);
    expectTokenUnseen(story);
  });
  expect(broken).toEqual([]);
});

test('readiness names a wrong token, record, TTL and proxy', async () => {
  const config = atCloudflare(['aurora', 'ecs', 'table', 'one-region'], { hasHeader: false });
  const brokenRules = await tellStory(config, async (story) => {
    const { services, switchStandIns } = story.world;
    const expectFinding = async (pattern: RegExp) =>
      expect(await listFindings(story)).toEqual([expect.stringMatching(pattern)]);
    const changeRecord = (fields: object) => switchStandIns.foreignNames.set('www.example.com', fields);

    changeRecord({ ttl: 1 });
    await expectFinding(/^fail: .*TTL of 300 s, but traffic.ttl_s is 60, so both regions could write/);
    changeRecord({ content: 'elsewhere.example.net' });
    await expectFinding(/^fail: .*www.example.com must be a CNAME/);
    changeRecord({ isProxied: true });
    await expectFinding(/^fail: .*only some names of shop.example.com are proxied/);
    changeRecord({});

    services.secrets.rotate('us-west-2', SECRET, 'the-token-with-no-rights');
    await expectFinding(/^fail: .*HTTP 403.*the token must be valid/);
    services.secrets.rotate('us-west-2', SECRET, `Bearer ${CLOUDFLARE_TOKENS.write}`);
    await expectFinding(/^fail: .*the secret dns\/cloudflare in us-west-2 must contain only the token/);
    services.secrets.rotate('us-west-2', SECRET, JSON.stringify({ token: CLOUDFLARE_TOKENS.write }));
    expect(await listFindings(story)).toEqual([]);
    expectTokenUnseen(story);
  });
  expect(brokenRules).toEqual([]);
});

test.each([
  ['cloudflare-silent', /Muster cannot read the records at Cloudflare\./],
  ['cloudflare-limit-used-up', /Muster cannot read the records at Cloudflare \(HTTP 429\)/],
])('a rescue waits for five minutes of %s, and then goes on by itself', async (fault, reason) => {
  const tell = async (story: Story) => {
    story.setHomeServes(false);
    await story.wait(2);
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => steps.has('promote-database'));
    const heal = await story.begin(fault);
    await story.wait(5);
    expect(story.findOpenOperation()?.steps.get('switch-traffic')).toMatchObject({ status: 'running' });
    expect(story.readSlack()).toMatch(reason);
    expect(listRegions(story)).toEqual(['us-east-2']);

    heal();
    await story.wait(1.5);
    expect([story.listOperations().at(-1)?.ended?.outcome, story.readUsers()]).toEqual(['succeeded', AWAY]);
    expectTokenUnseen(story);
  };
  expect(await tellStory(atCloudflare(['aurora', 'ecs']), tell, withProxy(true))).toEqual([]);
});

test.each(['read', 'write'] as const)(
  'a further zone that refuses to %s does not hold the main name, and is not taken for moved',
  async (right) => {
    const tell = async (story: Story) => {
      const { cloudflare } = story.world;
      story.setHomeServes(false);
      await story.begin('a zone refuses', {
        hinders: ['routing'],
        begin: () => {
          cloudflare.revoked.set(FURTHER_ZONE, right);
          return () => cloudflare.revoked.clear();
        },
      });
      await story.wait(2);
      await story.ask('promote shop');
      await story.attendUntil(({ steps }) => steps.has('verify'));
      await story.wait(4);

      const { steps, ended } = story.listOperations().at(-1) ?? expect.unreachable();
      expect([steps.get('switch-traffic')?.status, story.readUsers()]).toEqual(['done', AWAY]);
      expect(steps.get('switch-traffic')?.detail).toContain(FURTHER_ZONE);
      expect([ended, steps.get('verify')?.status]).toEqual([undefined, expect.stringMatching(/running|paused/)]);
      expect(story.readSlack()).toMatch(/api.example.org.* If that lasts, point it at api-1.us-west-2/);
    };
    expect(await tellStory(atCloudflare(['aurora', 'ecs'], { hasEntrance: true }), tell, withProxy(true))).toEqual([]);
  },
);
