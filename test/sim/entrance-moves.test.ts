import { describe, expect, test } from 'vitest';
import type { Config } from '../../core/base/config/schema.ts';
import { measureDowntime_s, writeThrough } from '../../sandbox/rehearsal/entrances.ts';
import { withEntrances } from '../../sandbox/rehearsal/scenarios/entrances.ts';
import { approve, waitForEndOrQuestion } from './exits/steps.ts';
import { buildShape, type Word } from './stories/shape.ts';
import { type Story, tellStory } from './stories/story.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];

const buildShop = (count: number, ...words: readonly Word[]): Config =>
  withEntrances(count)(buildShape(['aurora-cluster', 'ecs', ...words]));

async function play(config: Config, tell: (story: Story) => Promise<void>): Promise<void> {
  expect(await tellStory(config, tell)).toEqual([]);
}

/** Returns where each entrance's users can write, or `down`. */
const readEntrances = ({ app, world }: Story): string[] =>
  app.entrances.map((entrance) =>
    [...new Set(writeThrough(world, entrance).map((write) => (write.served ? write.region : 'down')))].join(),
  );

async function promote(story: Story, line = 'promote shop'): Promise<void> {
  await story.ask(line);
  await approve(story);
  await waitForEndOrQuestion(story, 15);
}

async function loseHomeAndPromote(story: Story): Promise<void> {
  story.setHomeServes(false);
  await story.wait(1);
  await promote(story);
}

const readOutcome = (story: Story): string | undefined => story.listOperations().at(-1)?.ended?.outcome;

test.each(['record', 'stop'] as const)(
  'five further entrances keep the main name down at most 5 percent longer: %s',
  async (strategy) => {
    const downtimes_s: number[] = [];
    for (const config of [buildShape(['aurora-cluster', 'ecs', strategy]), buildShop(5, strategy)])
      await play(config, async (story) => {
        await loseHomeAndPromote(story);
        expect(readOutcome(story)).toBe('succeeded');
        expect(new Set(readEntrances(story))).toEqual(new Set([STANDBY]));
        downtimes_s.push(measureDowntime_s(story.world, story.app.entrances[0], story.startedAt_ms));
        story.note(`the main name was down for ${downtimes_s.at(-1)} s`);
      });
    const [alone_s = 0, withFive_s] = downtimes_s;
    expect(withFive_s).toBeLessThanOrEqual(alone_s * 1.05);
  },
);

describe('in a lost region', () => {
  const hangZone = async ({ world: { rules } }: Story): Promise<() => void> => {
    const rule: (typeof rules)[number] = ({ input }) =>
      `${input['HostedZoneId']}`.endsWith('Z0EXAMPLEORG') ? { kind: 'hang', latency_ms: 0 } : undefined;
    rules.push(rule);
    return () => void rules.splice(rules.indexOf(rule), 1);
  };

  test.each([
    ['zone hangs', hangZone],
    ['change is refused', (story: Story) => story.begin('entrance:wrong-zone-id')],
  ])('the others move while one entrance’s %s, and it follows after the repair', (_, begin) =>
    play(buildShop(2, 'record'), async (story) => {
      const repair = await begin(story);
      await loseHomeAndPromote(story);
      expect(readEntrances(story)).toEqual([STANDBY, 'down', STANDBY]);
      expect(story.findOpenOperation()?.steps.get('verify')?.pause?.why).toContain(
        `DNS still sends users of api.example.org to ${HOME}`,
      );
      repair();
      await story.wait(5);
      expect(readEntrances(story)).toEqual([STANDBY, STANDBY, STANDBY]);
      expect(readOutcome(story)).toBe('succeeded');
    }),
  );

  test('no message says that users are served beside a failing entrance, also after Skip', { tags: 'core' }, () =>
    play(buildShop(1, 'stop'), async (story) => {
      await story.begin('entrance:standby-503');
      await loseHomeAndPromote(story);
      expect(readEntrances(story)).toEqual([STANDBY, 'down']);
      const skipped_ms = story.now_ms();
      await story.people.attend('approve', 20);
      expect(story.readSlack(skipped_ms)).toContain('Some users are not served.');
      expect(story.readSlack(skipped_ms)).toContain(`make api.example.org work in ${STANDBY}.`);
      expect(await story.look('status shop')).toContain('Not watched: the health of api.example.org.');
      expect(story.readSlack()).not.toMatch(/Users are served|serves users from/);
    }),
  );

  test('an armed promote starts although a further name has no pair', () =>
    play(buildShop(1, 'record', 'armed'), async (story) => {
      await story.begin('entrance:no-pair');
      await story.wait(2);
      story.setHomeServes(false);
      await story.wait(14);
      expect(readOutcome(story)).toBe('succeeded');
      expect(readEntrances(story)).toEqual([STANDBY, STANDBY]);
    }));
});

test('a planned move waits for an entrance that fails in the standby, and a failback brings each one home', () =>
  play(buildShop(2, 'record'), async (story) => {
    const repair = await story.begin('entrance:standby-503');
    await promote(story);
    expect(story.findOpenOperation()?.steps.get('preflight')?.pause?.why).toContain(
      `https://api.example.org/health fails in ${STANDBY}`,
    );
    expect(readEntrances(story)).toEqual([HOME, HOME, HOME]);
    repair();
    await story.people.attend('approve', 20);
    expect(readEntrances(story)).toEqual([STANDBY, STANDBY, STANDBY]);
    expect((await story.run('failback shop'))?.ended?.outcome).toBe('succeeded');
    expect(readEntrances(story)).toEqual([HOME, HOME, HOME]);
  }));
