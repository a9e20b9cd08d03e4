import { expect, test } from 'vitest';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const REASON = 'the standby does not copy the database shop-restored';
const SMALL_LOSS =
  /.*(no data los|loses nothing|nothing (is|was) lost|no write was lost|without loss|(loss|lost):\W* (none|at most|probably)|at most [^.]* of writes).*/i;

const checkReadiness = ({ world, app }: Story) => world.lambda.invoke(app.config.standby, 'muster-readiness', {});

/** Lets home's tasks name this cluster, and runs readiness. The simulated writes ignore the variable. */
async function useAtHome(story: Story, cluster: string): Promise<void> {
  const { config, services } = story.app;
  const { operations } = services.ecs.service;
  const describe = operations['DescribeTaskDefinition'] as (input: never, call: unknown) => unknown;
  Object.assign(operations, {
    DescribeTaskDefinition: (input: never, call: { region: string }) => {
      const answer = structuredClone(describe(input, call)) as {
        taskDefinition: { containerDefinitions: { environment: unknown }[] };
      };
      const value = `${call.region === config.home ? cluster : 'shop-b'}.cluster-c0example.${call.region}.rds.amazonaws.com`;
      for (const container of answer.taskDefinition.containerDefinitions)
        container.environment = [{ name: 'DB_HOST', value }];
      return answer;
    },
  });
  await checkReadiness(story);
}

test.each(['healthy', 'lost'])('no view promises a small loss if a %s home uses a restored database', async (home) => {
  const broken = await tellStory(buildShape(['aurora-cluster', 'ecs', 'record']), async (story) => {
    await useAtHome(story, 'shop-restored');
    if (home === 'lost') {
      await story.begin('home-lost');
      await story.wait(2);
      await checkReadiness(story);
    }

    const status = await story.look('status shop');
    expect(status).toMatch(/NOT ready/i);
    const views = [
      status,
      await story.look('status shop details'),
      await story.look('plan shop'),
      await story.ask('promote shop'),
    ];
    await story.people.attend('approve', 20);
    views.push(await story.look('report shop'));

    for (const view of views) expect(view).toContain(REASON);
    expect(
      [...views, story.readSlack(), ...story.pages]
        .join('\n')
        .split('\n')
        .filter((line) => SMALL_LOSS.test(line)),
    ).toEqual([]);
    expect(story.listOperations().at(-1)?.ended).toMatchObject({ outcome: 'succeeded', report: { rpo_s: null } });
    expect(story.readSlack()).toMatch(/keep the database shop-restored in us-east-2/i);
    if (home === 'healthy') expect(await story.look('failback shop')).toContain('use the database shop-restored');
  });
  expect(broken).toEqual([]);
});

test('a group shows the unknown loss as its worst, and a live drill is refused', async () => {
  const broken = await tellStory(
    buildShape(['aurora-cluster', 'ecs', 'record'], ['aurora', 'ecs', 'record']),
    async (story) => {
      await useAtHome(story, 'shop-a');
      expect(await story.look('status shop')).toMatch(SMALL_LOSS);

      await useAtHome(story, 'shop-restored');
      expect(await story.look('drill shop live')).toContain(REASON);
      await expect(story.submit()).rejects.toThrow('nothing to submit');
      const dialog = await story.look('promote all');
      expect(dialog).toMatch(/shop.*data loss not measured/);
      expect(dialog.split('\n').filter((line) => SMALL_LOSS.test(line) && !line.includes('blog'))).toEqual([]);
    },
  );
  expect(broken).toEqual([]);
});

test.each([
  { cluster: 'shop-restored', isLeftOut: false, moves: false },
  { cluster: 'shop-restored', isLeftOut: true, moves: true },
  { cluster: 'shop-a', isLeftOut: false, moves: true },
])(
  'an armed application on $cluster, with the check left out: $isLeftOut, moves: $moves',
  async ({ cluster, isLeftOut, moves }) => {
    const config = structuredClone(buildShape(['aurora-cluster', 'ecs', 'stop', 'armed']));
    if (isLeftOut)
      Object.assign(config.applications['shop'] ?? {}, {
        readiness: { leaveOut: [{ check: 'home-database', why: 'a clone' }] },
      });

    const broken = await tellStory(config, async (story) => {
      await useAtHome(story, cluster);
      await story.begin('home-lost');
      const lost_ms = story.now_ms();
      await checkReadiness(story);
      await story.wait(7);

      expect(story.listOperations()).toHaveLength(moves ? 1 : 0);
      expect(/armed\.maxLoss_s.*readiness\.leaveOut/.test(story.readSlack(lost_ms))).toBe(!moves);
    });
    expect(broken).toEqual([]);
  },
);
