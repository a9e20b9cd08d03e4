import { expect, test } from 'vitest';
import { failCalls } from '../../../sandbox/world/api-faults.ts';
import { buildNameRecord, listNameSwitches } from '../../../sandbox/world/name-switches.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

async function pointNameAt(story: Story, side: 'home' | 'standby'): Promise<void> {
  const { service } = story.world.accounts.of(story.app.config).route53;
  for (const name of listNameSwitches(story.app.config)) {
    const ChangeBatch = { Changes: [{ Action: 'UPSERT', ResourceRecordSet: buildNameRecord(name, name[side]) }] };
    await story.callByHand('us-east-1', service, 'ChangeResourceRecordSets', {
      HostedZoneId: name.hostedZoneId,
      ChangeBatch,
    });
  }
  story.note(`the name leads to ${side}`, 'hand');
}

test('while the RDS API is unresponsive, Muster pages only if test writes also fail', async () => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'stop']), async (story) => {
    await story.begin('home-rds-silent');
    await story.wait(3);
    expect(await story.look('status shop')).toContain('so do not move unless your own monitoring');
    expect(story.pages).toEqual([]);
    await story.begin('home-database-reboots');
    await story.wait(3);
    expect(story.pages).toEqual([expect.stringContaining('test write: HTTP 503')]);
    const status = await story.look('status shop');
    expect(status).toContain('does not serve users');
    expect(status).not.toContain('do not move');
    expect(await story.look('promote shop')).toContain('Writes fail: a test write gets HTTP 503');
    const promote = await story.run('promote shop');
    expect(promote?.facts.stay).toBeUndefined();
    expect(promote?.ended?.outcome).toBe('succeeded');
  });
  expect(broken).toEqual([]);
});

test('without verify.writeUrl, Muster reports that it cannot tell whether users can write', async () => {
  const broken = await tellStory(buildShape(['aurora', 'ecs', 'stop', 'no-write-url']), async (story) => {
    await story.begin('home-rds-silent');
    await story.wait(3);
    expect(story.readSlack()).toContain('Muster cannot tell whether users can write');
    expect(await story.look('status shop')).toContain('muster.yaml has no verify.writeUrl');
    expect(await story.look('promote shop')).toMatch(/not to move.*cannot tell whether users can write/s);
    expect(story.readSlack()).not.toMatch(/Users are served|serves users( from|, but)/);
    expect(story.pages).toEqual([]);
  });
  expect(broken).toEqual([]);
});

test('Muster pages while the database’s DNS name still points to a lost home', async () => {
  const config = buildShape(['aurora-cluster', 'ecs', 'stop', 'name', 'armed', 'home=us-east-1']);
  // Otherwise the switch would hold the automatic failover.
  Object.assign(config.applications['shop'] ?? {}, {
    readiness: { leaveOut: [{ check: 'needs-home', why: 'we can wait' }] },
  });
  const broken = await tellStory(config, async (story) => {
    story.setHomeServes(false);
    await story.wait(14);
    const cause = 'db.shop.internal still points to us-east-1';
    expect(story.readSlack()).not.toContain('Users are served');
    expect(story.readSlack()).toContain(`*Users are not served. Writes fail: ${cause}`);
    expect(story.pages.filter((page) => page.includes(cause))).toHaveLength(1);
    expect(await story.look('status shop')).toContain(`Writes fail: ${cause}`);
  });
  expect(broken).toEqual([]);
});

test('Muster pages on-call if the database’s DNS name is reverted after a promote', async () => {
  const broken = await tellStory(buildShape(['aurora-cluster', 'asg', 'stop', 'name']), async (story) => {
    await story.run('promote shop');
    await story.wait(1);
    await pointNameAt(story, 'home');
    await story.wait(4);
    expect(story.pages.at(-1)).toMatch(/The switch db does not point to us-west-2.*\/dr promote shop/);
    expect(await story.look('status shop')).toMatch(/does not serve users.*the switch db points to us-east-2/);
    await pointNameAt(story, 'standby');
    await story.wait(3);
    expect(story.readSlack()).toContain('shop is healthy again');
  });
  expect(broken).toEqual([]);
});

test('Muster pages about a lost home although the Global Accelerator API is failing', async () => {
  const config = buildShape(['replica', 'ecs', 'accelerator', 'home=eu-west-1', 'standby=eu-central-1']);
  const broken = await tellStory(config, async (story) => {
    const fault = { service: 'global-accelerator', region: 'us-west-2', how: '503' } as const;
    await story.begin('dials-fail', { hinders: ['routing'], begin: () => failCalls(story.world, fault, 'dials') });
    await story.wait(2);
    expect(story.pages).toEqual([]);
    story.setHomeServes(false);
    await story.wait(3);
    expect(story.pages).toEqual([expect.stringContaining('users of shop are not served')]);
  });
  expect(broken).toEqual([]);
});
