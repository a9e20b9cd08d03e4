import { expect, test } from 'vitest';
import { toEvents } from '../../../core/events/events.ts';
import { listRecordedPlacements } from '../../../core/evidence/placement-history.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const SHOP: ShapeWord[] = ['aurora-cluster', 'ecs', 'record'];

const readEvents = ({ world }: Story, stream: string) => toEvents(world.ledger().get(stream) ?? []);
const listChanges = (story: Story) =>
  readEvents(story, story.world.streams.watch('shop')).flatMap((event) =>
    event.type === 'service-changed' ? event.data.service : [],
  );
const listSamples = (story: Story) => listRecordedPlacements(readEvents(story, story.world.streams.placement('shop')));

test('a watch whose every run times out opens one incident for a lost home', { tags: 'core' }, async () => {
  const broken = await tellStory(buildShape(SHOP), async (story) => {
    story.world.lambda.conditions.cpuPerRequest_ms = (name) => (name === 'muster-watch' ? 700 : 0);
    story.setHomeServes(false);
    await story.wait(7);
    const timeouts = story.world.lambda.logs.filter(
      ({ functionName, message }) => functionName === 'muster-watch' && /Duration: 6\d{4}\./.test(message),
    );
    expect(timeouts).not.toEqual([]);
    expect(listChanges(story)).toEqual(['not-served']);
    expect(story.pages).toEqual([expect.stringContaining('shop is down')]);
  });
  expect(broken).toEqual([]);
});

test('a watch that is short of CPU finds no healthy region silent', async () => {
  const broken = await tellStory(buildShape(SHOP, SHOP, SHOP), async (story) => {
    story.world.lambda.conditions.cpuPerRequest_ms = (name) => (name === 'muster-watch' ? 1_200 : 0);
    await story.wait(4);
    expect(JSON.stringify(listSamples(story))).not.toContain('silent');
    expect([listChanges(story), story.pages]).toEqual([[], []]);
  });
  expect(broken).toEqual([]);
});

test('functions without file descriptors report no outage, and name their own shortage', async () => {
  const broken = await tellStory(buildShape(SHOP), async (story) => {
    story.world.lambda.conditions.lacksDescriptor = (_name, target) => /^[\d.]+$|^(rds|ecs)/.test(target);
    await story.wait(3);
    expect([listChanges(story), story.pages, listSamples(story).at(-1)?.lostSince]).toEqual([[], [], {}]);
    for (const line of ['status shop', 'promote shop']) {
      const text = await story.look(line);
      expect(text).toContain('Muster ran out of file descriptors');
      expect(text).not.toMatch(/is lost|is down|no answer|Parts of/);
    }
  });
  expect(broken).toEqual([]);
});

test('confirming a lost home stays within a budget of requests for each application', async () => {
  const broken = await tellStory(buildShape(SHOP, SHOP, SHOP, SHOP), async (story) => {
    const { network } = story.world;
    const runs = new Map<string | undefined, Record<string, number>>();
    for (const method of ['send', 'resolve', 'call'] as const) {
      const original = network[method].bind(network) as (...args: unknown[]) => unknown;
      const count = (...args: unknown[]) => {
        const { name, requestId } = args.at(-1) as { name: string; requestId?: string };
        const counts = runs.get(requestId);
        if (name === 'muster-watch') runs.set(requestId, { ...counts, [method]: (counts?.[method] ?? 0) + 1 });
        return original(...args);
      };
      Object.assign(network, { [method]: count });
    }
    story.world.lose(story.app.config.home);
    await story.wait(3);
    const findPeak = (method: string) => Math.max(...[...runs.values()].map((counts) => counts[method] ?? 0)) / 4;
    expect(listChanges(story)).toEqual(['not-served']);
    // A tenth above the measured 88 HTTP requests, 60 DNS queries and 61 calls to AWS, answered or not.
    expect(findPeak('send')).toBeLessThanOrEqual(96);
    expect(findPeak('resolve')).toBeLessThanOrEqual(66);
    expect(findPeak('call')).toBeLessThanOrEqual(67);
  });
  expect(broken).toEqual([]);
});

test('if the name of a lost home’s load balancer fails, people are paged and the status claims no routing', async () => {
  const broken = await tellStory(buildShape(SHOP), async (story) => {
    const { home, traffic } = story.app.config;
    story.world.lose(home);
    story.world.network.faults.setHost(traffic.home.target, 'servfail');
    await story.wait(3);
    expect(story.pages).toEqual([expect.stringContaining('shop is down')]);
    expect(await story.look('status shop')).toContain('Muster does not know where users are sent.');
  });
  expect(broken).toEqual([]);
});
