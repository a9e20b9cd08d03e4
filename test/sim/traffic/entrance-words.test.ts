import { expect, test } from 'vitest';
import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { writeThrough } from '../../../sandbox/rehearsal/entrances.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { buildEntrances, withEntrances } from '../../../sandbox/rehearsal/scenarios/entrances.ts';
import { getComputeKind } from '../../../sandbox/world/kinds/compute.ts';
import { getDatabaseKind } from '../../../sandbox/world/kinds/databases.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [HOME, STANDBY, API] = ['us-east-2', 'us-west-2', 'api.example.org'];

const buildShop = (...words: readonly ShapeWord[]): Config => withEntrances(1)(buildShape(['ecs', ...words]));

const withoutHealthUrl = (shop: ApplicationConfig): ApplicationConfig => ({
  ...shop,
  traffic: { ...requireZone(shop.traffic), entrances: buildEntrances(shop, 1).map(({ healthUrl: _, ...one }) => one) },
});

async function play(config: Config, tell: (story: Story) => Promise<void>): Promise<void> {
  expect(await tellStory(config, tell)).toEqual([]);
}

test('a drill fails if only a smoke test can find the broken entrance', () => {
  const smokeTests = [
    { kind: 'http' as const, name: 'api', url: `https://${API}/ping`, status: 200, within_ms: 5_000 },
  ];
  const config = changeShop(buildShop('aurora', 'stop'), (shop) => ({
    ...withoutHealthUrl(shop),
    ...(shop.drill && { drill: { ...shop.drill, smokeTests } }),
  }));
  return play(config, async (story) => {
    const runDrill = async () => (await story.run('drill shop'))?.steps.get('smoke-tests')?.data;
    expect(await runDrill()).toMatchObject({ checks: [{ result: 'pass' }] });
    await story.begin('entrance:standby-503');
    expect(await runDrill()).toMatchObject({ checks: [{ result: 'fail', says: 'HTTP 503, not 200' }] });
  });
});

test('DONE asks for a write through a further entrance, whose health check proves none', () =>
  play(buildShop('aurora-cluster', 'stop'), async (story) => {
    story.setHomeServes(false);
    await story.run('promote shop');
    await story.wait(0.5);
    expect(story.readSlack()).toContain(`try a write through ${API}. Muster tried none there.`);
    expect(story.readSlack()).not.toContain('Muster knows of nothing else');
  }));

test('after Skip, the status and the Home tab name the service that has no task', () =>
  play(changeShop(buildShop('aurora', 'stop', 'cold'), withoutHealthUrl), async (story) => {
    for (const service of story.app.config.services.filter(({ name }) => name === 'api'))
      getComputeKind(service).setStartFailure(story.app, service, 'standby', 'Capacity is unavailable.');
    story.setHomeServes(false);
    await story.run('promote shop');
    await story.wait(4);
    for (const view of [
      await story.look('status shop'),
      JSON.stringify(await story.world.person('U0ANA').openHome()),
    ]) {
      expect(view).toContain(`the service api does not run in ${STANDBY}.`);
      expect(view).not.toMatch(/shop serves users|Served/);
    }
  }));

test('the alert about two writers names the entrance that people left at home', () =>
  play(buildShop('replica', 'record'), async (story) => {
    const { app, world } = story;
    const { id: accountId, route53 } = world.accounts.of(app.config);
    const { hostedZoneId, record, standby } = requireZone(app.config.traffic);
    const AliasTarget = { DNSName: standby.target, HostedZoneId: standby.zoneId, EvaluateTargetHealth: false };
    story.setHomeServes(false);
    story.note('people move the database and the main name', 'hand');
    await getDatabaseKind(app).moveByHand(
      app,
      { method: 'detach', to: 'standby', accountId },
      story.callByHand.bind(story),
    );
    await story.callByHand('us-east-1', route53.service, 'ChangeResourceRecordSets', {
      HostedZoneId: hostedZoneId,
      ChangeBatch: { Changes: [{ Action: 'UPSERT', ResourceRecordSet: { Name: record, Type: 'A', AliasTarget } }] },
    });
    await story.wait(10);
    story.setHomeServes(true);
    await story.wait(5);
    expect(story.pages.join()).toContain(`two writers. Users of ${API} are sent to ${HOME}.`);
  }));

test('home’s health check sends a healthy entrance to the standby if only the main one fails', () =>
  play(buildShop('aurora-cluster', 'stop', 'armed'), async (story) => {
    story.app.entrances[0].fail(HOME, { status: 503 });
    await story.wait(5);
    const writes = story.app.entrances.flatMap((entrance) => writeThrough(story.world, entrance));
    expect(new Set(writes.map(({ region }) => region))).toEqual(new Set([STANDBY]));
    expect(story.listOperations()).toEqual([]);
  }));
