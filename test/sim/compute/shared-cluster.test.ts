import { expect, test } from 'vitest';
import { getWorkload } from '../../../sandbox/world/kinds/count-drivers.ts';
import { shareClusters } from '../../../sandbox/world/shared-cluster.ts';
import type { Workload } from '../../../simulator/aws/services/eks/workload.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const getWeb = ({ app }: Story, side: 'home' | 'standby'): Workload =>
  getWorkload(app, app.config.services.find((one) => one.kind === 'eks') ?? expect.unreachable(), side);

test('a cold standby’s Kubernetes autoscaler has its original bounds after a drill or a failback', async () => {
  const config = buildShape(['no-db', 'eks', 'record', 'cold']);
  const shop = config.applications['shop'] ?? expect.unreachable();
  const services = shop.services.map((one) => ({ ...one, active: { min: 3, desired: 8, max: 12 } }));
  const applications = { shop: { ...shop, services, bake_minutes: 1 } };
  const broken = await tellStory({ ...config, applications }, async (story) => {
    shareClusters(story.world);
    const web = getWeb(story, 'standby');
    const before = { replicas: 0, bounds: { ...web.bounds, min: 2 } };
    const drill = await story.run('drill shop');
    expect(drill?.ended?.outcome).toBe('succeeded');
    expect(web).toMatchObject(before);
    for (const move of ['promote shop', 'failback shop'])
      expect((await story.run(move))?.ended?.outcome).toBe('succeeded');
    await story.wait(4);
    expect(web).toMatchObject(before);
  });
  expect(broken).toEqual([]);
});

test('fencing reports another Deployment’s pod without waiting for it to stop', async () => {
  const broken = await tellStory(buildShape(['replica', 'eks', 'record']), async (story) => {
    shareClusters(story.world);
    const web = getWeb(story, 'home');
    const { bounds } = web;
    const promote = await story.run('promote shop');
    expect([promote?.ended?.outcome, promote?.steps.get('fence')?.outcome]).toEqual(['succeeded', 'done']);
    expect(story.readSlack()).toContain('NOT stopped, and may write: the Deployment web-metrics');
    expect(web).toMatchObject({ replicas: 0, bounds });
  });
  expect(broken).toEqual([]);
});
