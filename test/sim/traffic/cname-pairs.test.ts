import { expect, test } from 'vitest';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { withEntrances } from '../../../sandbox/rehearsal/scenarios/entrances.ts';
import { withShortTtl } from '../../../sandbox/world/cname-pairs.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

function listCnames({ world, app }: Story): readonly string[] {
  const names = [app.config.traffic.record, 'api.example.org'];
  const resolve = (name: string) => world.route53.resolverAnswer('192.0.2.1', name, 'A', world.clock.now_ms()).records;
  return names.flatMap(resolve).flatMap(({ type, data }) => (type === 'CNAME' ? data : []));
}

test.each(['stop', 'arc'] as const)(
  'with %s, pairs of CNAMEs are ready, and move two entrances with IPv6 and back',
  async (strategy) => {
    const config = changeShop(withEntrances(1)(withShortTtl(buildShape(['aurora', 'ecs', strategy]))), (shop) => ({
      ...shop,
      traffic: { ...shop.traffic, ipv6: true },
    }));
    const tell = async (story: Story): Promise<void> => {
      await story.world.lambda.invoke('us-west-2', 'muster-readiness', {});
      expect(await story.look('status shop')).toContain('is ready to promote');

      for (const [move, region] of [
        ['promote', 'us-west-2'],
        ['failback', 'us-east-2'],
      ] as const) {
        expect((await story.run(`${move} shop`))?.ended?.outcome).toBe('succeeded');
        expect(story.readUsers()).toEqual([`${region} ok>${region}`]);
        expect(listCnames(story)).toEqual([expect.stringContaining(region), expect.stringContaining(region)]);
        await story.wait(3);
      }
    };
    expect(await tellStory(config, tell, { changes: { cnamePairs: true } })).toEqual([]);
  },
);
