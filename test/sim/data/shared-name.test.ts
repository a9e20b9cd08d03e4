import { expect, test } from 'vitest';
import type { Operation } from '../../../core/operation/operation.ts';
import { getComputeKind } from '../../../sandbox/world/kinds/compute.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];

async function tell(words: string, play: (story: Story) => Promise<void>): Promise<void> {
  expect(await tellStory(buildShape(words.split(' ') as ShapeWord[]), play)).toEqual([]);
}

/** Tries a write in both regions every 2 s. Returns the regions whose tasks wrote to a database after its replica's promotion. */
function watchLostWrites({ app, world }: Story): ReadonlySet<string> {
  const losers = new Set<string>();
  let writer: string | undefined;
  world.onEffect.push(({ action, region }) => {
    if (action === 'PromoteReadReplica') writer = region;
  });
  const tryWrites = (): void => {
    for (const region of writer === undefined ? [] : [HOME, STANDBY]) {
      const write = app.application.write(region);
      if (write.served && write.writer !== writer) losers.add(region);
    }
    world.clock.after(2_000, tryWrites);
  };
  tryWrites();
  return losers;
}

const readCounts = ({ app, world }: Story): readonly number[] =>
  app.config.services.flatMap((service) =>
    (['home', 'standby'] as const).map((side) => getComputeKind(service).readDesiredCount(app, service, side, world)),
  );

const isPaused = ({ steps }: Operation): boolean => steps.get('promote-database')?.status === 'paused';

test.each([
  ['ecs record failover name', ['promote shop', 'failback shop']],
  ['asg stop name switch', ['promote shop']],
  ['eks accelerator name worker', ['drill shop live']],
  ['lambda record failover name', ['promote shop']],
  ['no-compute stop-by-hand record failover name', ['promote shop']],
])('a planned move of a replica loses no write: %s, %j', (words, commands) =>
  tell(`replica ${words}`, async (story) => {
    story.letPeopleStopByHand();
    const losers = watchLostWrites(story);
    for (const command of commands) {
      const { ended, plan, facts } = (await story.run(command)) ?? expect.unreachable();
      expect([ended?.outcome, plan.forced, facts.expectedLoss_s]).toEqual([
        'succeeded',
        false,
        { known: true, value: 0 },
      ]);
      await story.wait(command === commands.at(-1) ? 2 : 16);
      expect(story.readUsers()).toEqual([`${plan.to} ok>${plan.to}`]);
    }
    expect([...losers]).toEqual([]);
  }),
);

test('a planned read replica move pauses while another client is connected to the old database', () =>
  tell('replica ecs record failover name', async (story) => {
    const { config, services } = story.app;
    const before = readCounts(story);
    const connect = (count: number): void =>
      services.rds.setClients(HOME, 'home' in config.database ? config.database.home : '', 'a job', count);
    await story.begin('a job uses the database', {
      hinders: ['database'],
      begin: () => {
        connect(2);
        return () => connect(0);
      },
    });
    await story.ask('promote shop');
    await story.attendUntil(isPaused);
    await story.wait(0.5);
    expect(story.readSlack()).toContain(`Other clients may still write to the old database in ${HOME} (2 connections)`);
    expect([readCounts(story), story.app.writerRegion()]).toEqual([[0, 0], HOME]);
    await story.look('abort shop a job still writes');
    await story.wait(4);
    expect([readCounts(story), story.readUsers()]).toEqual([before, [`${HOME} ok>${HOME}`]]);

    await story.ask('promote shop');
    await story.attendUntil(isPaused);
    await story.ask('skip shop', { account: 'U0BO' });
    await story.people.attend('approve', 30);
    // Slack shows the result a moment after the operation has ended.
    await story.wait(0.5);
    expect(story.readUsers()).toEqual([`${STANDBY} ok>${STANDBY}`]);
    expect(story.readSlack()).toContain('other clients may have written to the old database');
  }));

test('the standby does not write to home’s database if home recovers during the DNS change', () =>
  tell('replica ecs record name worker', async (story) => {
    story.setHomeServes(false);
    await story.wait(3);
    await story.ask('promote shop');
    await story.attendUntil(({ noReturn }) => noReturn !== undefined);
    await story.wait(0.3);
    story.setHomeServes(true);
    await story.people.attend('approve', 30);
    await story.wait(2);
    expect(story.listOperations().at(-1)).toMatchObject({ plan: { forced: true }, ended: { outcome: 'succeeded' } });
    expect(story.readUsers()).toEqual([`${STANDBY} ok>${STANDBY}`]);
  }));
