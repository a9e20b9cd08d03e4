import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { formatShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const TABLE: readonly ShapeWord[] = ['no-db', 'table', 'lambda', 'record'];

/** Gives the shape's service that many functions at home and in the standby, or removes it. */
function withFunctions(words: readonly ShapeWord[], counts: { home: number; standby: number } | undefined): Config {
  const file = JSON.parse(formatShape(words));
  const { shop } = file.applications;
  shop.drill.scaleOut_percent = 50;
  for (const [side, count] of Object.entries(counts ?? {}))
    shop.services[0][side].functions.push(...Array.from({ length: count - 2 }, (_, index) => `f${index}`));
  if (counts === undefined) shop.services = [];
  return parseConfigOrThrow(JSON.stringify(file));
}

function listStopped({ app, world }: Story, side: 'home' | 'standby'): readonly string[] {
  const names = app.config.services.flatMap((service) => (service.kind === 'lambda' ? service[side].functions : []));
  return names.filter((name) => world.lambda.find(app.config[side], name)?.spec.reservedConcurrency === 0);
}

const listThrottledCalls = ({ world }: Story): readonly string[] =>
  world.calls
    .filter(({ outcome, service }) => service === 'lambda' && outcome === 'TooManyRequestsException')
    .map(({ action, at_ms, caller, region }) => `${new Date(at_ms).toISOString()} ${caller.name} ${action} ${region}`);

test('30 functions are drilled, moved and moved back without a throttled call or a word of scaling', async () => {
  const brokenRules = await tellStory(withFunctions(TABLE, { home: 30, standby: 28 }), async (story) => {
    const texts = [await story.ask('drill shop')];
    await story.people.attend('approve', 20);

    // Someone has left a function stopped, where no sample finds it.
    story.world.lambda.find(STANDBY, 'f9')?.reserve(0);
    texts.push(await story.ask('promote shop'));
    await story.attendUntil(({ steps }) => steps.has('switch-traffic'));
    expect([listStopped(story, 'home').length, listStopped(story, 'standby')]).toEqual([30, []]);
    await story.people.attend('approve', 20);
    expect(await story.look('status shop')).toMatch(
      /api 0 of 4 functions \(26 more not checked\).*api 3 of 3 functions \(25 more not checked\)/s,
    );

    texts.push(await story.ask('failback shop'));
    await story.people.attend('approve', 30);
    await story.wait(3);
    expect(story.listOperations().map(({ ended }) => ended?.outcome)).toEqual(['succeeded', 'succeeded', 'succeeded']);
    expect([listStopped(story, 'home'), listStopped(story, 'standby')]).toEqual([[], []]);
    expect(story.world.lambda.find(HOME, 'shop-write-a')?.spec.reservedConcurrency).toBe(40);

    expect(listThrottledCalls(story)).toEqual([]);
    // Readiness warns of the two missing functions once, before the story begins.
    expect(story.readSlack()).toContain('api has fewer functions in us-west-2');
    const lines = new Set([...texts, story.readSlack(story.startedAt_ms)].flatMap((text) => text.split('\n')));
    expect([...lines].filter((line) => /\btasks?\b|starts functions|scaling|capped|Readiness:/i.test(line))).toEqual(
      [],
    );
  });
  expect(brokenRules).toEqual([]);
});

test('a planned move of a replica with 30 functions is not throttled, and its abort restores them', async () => {
  const brokenRules = await tellStory(
    withFunctions(['replica', 'lambda'], { home: 30, standby: 30 }),
    async (story) => {
      story.world.lambda.find(HOME, 'f9')?.reserve(0);
      await story.ask('promote shop');
      await story.attendUntil(({ steps }) => steps.get('fence')?.status === 'done');
      await story.wait(0.5);
      expect(listStopped(story, 'home')).toHaveLength(30);

      await story.people.attend('abort', 5);
      await story.wait(2);
      expect(listStopped(story, 'home')).toEqual(['f9']);
      expect(listThrottledCalls(story)).toEqual([]);
    },
  );
  expect(brokenRules).toEqual([]);
});

/** Returns the seconds from the approval until the capacity lets users in, and until their write is verified. */
function measureRescue({ steps }: Operation): { capacity_s: number; verified_s: number } {
  const start_ms = Date.parse(steps.get('preflight')?.startedAt ?? '');
  const until = (step: 'scale-out' | 'verify'): number =>
    (Date.parse(steps.get(step)?.endedAt ?? '') - start_ms) / 1000;
  return { capacity_s: until('scale-out'), verified_s: until('verify') };
}

test.each<[string, readonly ShapeWord[], string, boolean]>([
  ['a table', ['no-db', 'table', 'lambda', 'stop'], 'home-lost', true],
  ['a read replica', ['replica', 'lambda', 'stop'], 'home-lost', true],
  ['Aurora by a switchover', ['aurora', 'lambda', 'stop'], 'broken-release', false],
])(
  'the rescue of %s is no slower with 30 functions whose API hangs in the standby',
  async (_, words, trouble, forced) => {
    const rescues: ReturnType<typeof measureRescue>[] = [];
    for (const counts of [undefined, { home: 30, standby: 30 }]) {
      const brokenRules = await tellStory(withFunctions(words, counts), async (story) => {
        story.world.rules.push(({ action, region, service }) =>
          service === 'lambda' && region === STANDBY && action !== 'Invoke'
            ? { kind: 'hang', latency_ms: 0 }
            : undefined,
        );
        await story.begin(trouble);
        await story.wait(3);

        expect(await story.ask('promote shop')).not.toContain('The move needs Lambda');
        await story.people.attend('approve', 15);
        const [move] = story.listOperations();
        expect(move).toMatchObject({ plan: { forced }, ended: { outcome: 'succeeded' } });
        expect(story.readUsers()).toEqual([`${STANDBY} ok>${STANDBY}`]);
        rescues.push(...(move ? [measureRescue(move)] : []));
      });
      expect(brokenRules).toEqual([]);
    }

    const [without, withService] = rescues;
    expect(withService?.capacity_s).toBeLessThan(5);
    expect(withService?.verified_s).toBeLessThan((without?.verified_s ?? 0) + 3);
  },
);
