import { expect, test } from 'vitest';
import { byHand } from '../../../sandbox/rehearsal/actions.ts';
import { recordsOf } from '../../../sandbox/rehearsal/led.ts';
import { isTrialCall } from '../../../sandbox/world/harmless-calls.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const OFFER =
  /(\/dr|muster) (promote|failback|reprotect|take-out|put-back|unfence|drill)|Open (promote|failback|drill)|ready to promote/;

/** Makes the calls of promote-dr.sh. */
async function promoteByHand({ world }: Story): Promise<void> {
  const { ecs, rds, s3, scaling } = world.services;
  await byHand(world, 'chen', STANDBY, rds.service, 'FailoverGlobalCluster', {
    GlobalClusterIdentifier: 'shop',
    TargetDbClusterIdentifier: `arn:aws:rds:${STANDBY}:111122223333:cluster:shop-b`,
    AllowDataLoss: true,
  });
  await byHand(world, 'chen', STANDBY, scaling.service, 'RegisterScalableTarget', {
    ServiceNamespace: 'ecs',
    ScalableDimension: 'ecs:service:DesiredCount',
    ResourceId: 'service/shop/web',
    MinCapacity: 4,
    MaxCapacity: 12,
  });
  await byHand(world, 'chen', STANDBY, ecs.service, 'UpdateService', {
    cluster: 'shop',
    service: 'web',
    desiredCount: 6,
  });
  await byHand(world, 'chen', STANDBY, s3.service, 'PutObject', {
    Bucket: 'muster-flag-111122223333',
    Key: 'shop/standby-is-active',
    Body: new TextEncoder().encode('by hand'),
  });
}

test('with `mode: observe`, Muster reports an outage and refuses every operation', async () => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'stop', 'observe']), async (story) => {
    await story.wait(61);
    expect(await story.look('readiness shop')).toContain('shop: ready');
    expect(await story.look('status shop')).toContain('The standby of shop is ready');
    for (const line of ['help', 'history', 'report shop', 'status shop details']) await story.look(line);
    story.world.lose(HOME);
    await story.wait(3);
    expect(story.readSlack()).toMatch(/shop is down.*Muster cannot move shop.*npx --no-install muster runbook shop/s);
    expect(story.pages.join()).toContain('npx --no-install muster runbook shop');
    expect(await story.look('status shop')).toMatch(/If you move it now.*of writes lost/);
    expect(await story.look('plan shop')).toMatch(/npx --no-install muster runbook shop.*loss/is);
    for (const line of [
      'promote shop',
      'failback shop',
      'reprotect shop',
      'unfence shop',
      `take-out shop ${HOME}`,
      'put-back shop',
      'drill shop',
      'drill shop live',
    ])
      expect(await story.look(line), line).toContain('shop has `mode: observe`');

    await promoteByHand(story);
    await story.wait(12);
    expect(story.readSlack()).toContain(`*shop passes its health check again* in ${STANDBY}`);
    story.world.wake(HOME);
    await story.wait(61);
    expect(await story.look('status shop')).toMatch(
      /passes its health check in us-west-2.*stops nothing in us-east-2/s,
    );
    expect(await story.look('readiness shop')).toContain('shop: ready');
    expect(await story.look('plan shop')).toContain('Muster cannot move shop');
    expect([story.readSlack(), ...story.pages].join('\n')).not.toMatch(OFFER);
    // Muster tests none of its own permissions, but still checks the application's execution role.
    const tried = story.world.calls.filter(isTrialCall).map(({ action, input }) => input['PolicySourceArn'] ?? action);
    expect([...new Set(tried)]).toEqual(['arn:aws:iam::111122223333:role/shop-tasks']);
    expect(story.listOperations()).toEqual([]);
  });
  expect(broken).toEqual([]);
});

test('a group promote includes only the applications that have `mode: move`', async () => {
  const broken = await tellStory(
    buildShape(['aurora', 'ecs', 'stop', 'drill'], ['no-db', 'ecs', 'stop'], ['no-db', 'ecs', 'stop', 'observe']),
    async (story) => {
      expect((await story.run('drill shop'))?.ended?.outcome).toBe('succeeded');
      expect(story.readSlack()).not.toContain('/dr promote');
      expect(await story.look('drill shop live')).toContain('this needs `mode: move`');
      expect(await story.look('status')).toMatch(/# All 3 pass their health checks\n.*, standby ready:.*\(mode: /s);
      story.world.lose(HOME);
      await story.wait(3);
      expect(story.readSlack()).toMatch(/Promote group all \(1\)/);
      expect(story.readSlack()).not.toMatch(/Open promote of (shop|wiki)/);
      expect(story.pages.join()).toContain('Muster may move only 1 of 3');
      for (const line of ['plan all', 'promote all'])
        expect(await story.look(line)).toMatch(/shop is left out.*npx --no-install muster runbook shop/);
    },
  );
  expect(broken).toEqual([]);
});

test('with `mode: observe`, /dr plan shows the data loss although a failover record is missing', async () => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'stop', 'observe']), async (story) => {
    const { world } = story;
    const Changes = recordsOf(world, story.app, story.now_ms())
      .filter((set) => (set as { Failover?: string }).Failover === 'SECONDARY')
      .map((ResourceRecordSet) => ({ Action: 'DELETE', ResourceRecordSet }));
    await byHand(world, 'chen', 'us-east-1', world.route53.service, 'ChangeResourceRecordSets', {
      HostedZoneId: 'Z0EXAMPLE1',
      ChangeBatch: { Changes },
    });
    world.lose(HOME);
    await story.wait(2);
    expect(await story.look('plan shop')).toMatch(/Change the DNS record yourself.*Failover by force.*loss/is);
  });
  expect(broken).toEqual([]);
});
