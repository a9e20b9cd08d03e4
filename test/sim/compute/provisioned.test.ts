import { expect, test } from 'vitest';
import type { Side } from '../../../core/base/side.ts';
import { toMoveEstimate } from '../../../core/status/move.ts';
import { describeEnd } from '../../../core/terminal/operation-screen.ts';
import { PROVISIONED_CONCURRENCY } from '../../../sandbox/explorer/rules/provisioned.ts';
import type { Scene } from '../../../sandbox/explorer/rules/rule.ts';
import { PROVISIONED } from '../../../sandbox/explorer/settings/writer-settings.ts';
import { readTruth } from '../../../sandbox/explorer/truth/truth.ts';
import { sampleLoad as runReadiness } from '../../../sandbox/world/capacity.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { expectCallsAllowed } from '../../infra/denied-calls.ts';
import { listNeeds } from '../../infra/recorded-calls.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const TABLE: readonly ShapeWord[] = ['no-db', 'table', 'lambda', 'stop'];
const RECORDED = { 'muster:provisioned:live': '20', 'muster:provisioned:7': '2' };
const formatWarning = (region: string): string => `cannot be deployed in ${region} while it is stopped`;

const findWrite = (world: World, side: Side) =>
  side === 'home' ? world.lambda.find(HOME, 'shop-write-a') : world.lambda.find(STANDBY, 'shop-write-b');

/** Returns the function's reservation, with its provisioned concurrency and its tags. */
function readWrite({ world }: Story, side: Side): object {
  const spec = findWrite(world, side)?.spec;
  return { reserved: spec?.reservedConcurrency, ...spec?.provisioned, ...spec?.tags };
}

const listFindings = ({ world }: Story): readonly string[] =>
  (world.ledger().get(world.streams.ready('shop')) ?? []).flatMap(({ event }) =>
    event.type === 'readiness-changed'
      ? event.data.state.findings
          .filter(({ checks, isSettled }) => checks.includes('functions') && !isSettled)
          .map(({ what }) => what)
      : [],
  );

/** Also expects that no rule is broken, and that the deployed policies allow each call. */
async function tell(words: readonly ShapeWord[], play: (story: Story) => Promise<void>): Promise<void> {
  const config = buildShape(words);
  let calls: World['calls'] = [];
  const brokenRules = await tellStory(
    config,
    async (story) => {
      await runReadiness(story.world);
      await play(story);
      calls = story.world.calls;
    },
    { setup: { provisioned: 'alias' } },
  );

  expect(brokenRules).toEqual([]);
  await expectCallsAllowed({ config, needed: listNeeds(calls) });
}

test('with a table, each region has its own counts again after a move and after the failback', () =>
  tell(TABLE, async (story) => {
    for (const [command, from] of [
      ['promote', HOME],
      ['failback', STANDBY],
    ] as const) {
      expect(await story.ask(`${command} shop`)).toContain(formatWarning(from));
      await story.people.attend('approve', 20);
      await story.wait(6);
      expect(readWrite(story, 'home')).toEqual({ reserved: 40, ...PROVISIONED.home });
      expect(readWrite(story, 'standby')).toEqual({ reserved: 40, ...PROVISIONED.standby });
    }

    expect(story.listOperations().map(({ ended }) => ended?.outcome)).toEqual(['succeeded', 'succeeded']);
    expect([story.pages, listFindings(story)]).toEqual([[], []]);
  }));

test('with a read replica, the old region keeps its counts in tags until the failback, and DONE says so', () =>
  tell(['replica', 'lambda'], async (story) => {
    const move = await story.run('promote shop');
    await story.wait(2);
    expect(readWrite(story, 'home')).toEqual({ reserved: 0, ...RECORDED });
    expect(story.readSlack(Date.parse(move?.ended?.at ?? ''))).toMatch(new RegExp(`DONE.*${formatWarning(HOME)}`, 's'));

    if (move?.ended === undefined) throw new Error('the move has not ended');
    const inTerminal = [
      toMoveEstimate(move.plan, move.facts).notices,
      describeEnd(move, move.ended, story.world.config, move.ended.at).toDos,
    ];
    expect(inTerminal.map((lines) => lines.join().includes(formatWarning(HOME)))).toEqual([true, true]);

    expect(await story.ask('failback shop')).toContain(formatWarning(STANDBY));
    await story.attendUntil(({ steps }) => steps.has('switch-traffic'));
    expect(readWrite(story, 'home')).toEqual({ reserved: 40, ...PROVISIONED.home });
    expect(listFindings(story)).toEqual([]);
  }));

test('a rescue makes no call for the counts, and a home that wakes is stopped', () =>
  tell(TABLE, async (story) => {
    findWrite(story.world, 'standby')?.annotate({ provisioned: {}, tags: { 'muster:provisioned:live': '1' } });
    findWrite(story.world, 'standby')?.reserve(0);
    const wake = await story.begin('home-lost');
    await story.wait(3);

    expect(await story.ask('promote shop')).toContain(formatWarning(HOME));
    await story.people.attend('approve', 15);
    const stepCalls = story.world.calls.filter(
      ({ caller, service }) => service === 'lambda' && caller.name.startsWith('muster-step'),
    );
    expect(stepCalls.filter(({ action }) => /Tags|Provisioned/.test(action))).toEqual([]);

    wake();
    await story.wait(3);
    expect(readWrite(story, 'standby')).toEqual({ reserved: 40, live: 1 });
    expect(readWrite(story, 'home')).toEqual({ reserved: 0, ...RECORDED });
  }));

test('without room for a tag, a planned move goes back, but a fence stops the function and posts its counts', () =>
  tell(TABLE, async (story) => {
    const tags = Object.fromEntries(Array.from({ length: 50 }, (_, index) => [`t${index}`, '']));
    findWrite(story.world, 'home')?.annotate({ tags });
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('failed');
    expect(readWrite(story, 'home')).toEqual({ reserved: 40, ...PROVISIONED.home, ...tags });

    const wake = await story.begin('home-lost');
    await story.wait(3);
    await story.run('promote shop');
    wake();
    await story.wait(3);
    expect(readWrite(story, 'home')).toEqual({ reserved: 0, ...tags });
    expect(story.readSlack()).toContain('shop-write-a --qualifier live --provisioned-concurrent-executions 20');
  }));

test('a count that Lambda refuses fails no move, is named by readiness, and returns when the canary ends', () =>
  tell(TABLE, async (story) => {
    findWrite(story.world, 'home')?.annotate({ weightedAliases: ['live'] });
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    await story.wait(10);
    expect(readWrite(story, 'home')).toEqual({ reserved: 40, 7: 2, 'muster:provisioned:live': '20' });

    await runReadiness(story.world);
    expect(listFindings(story)).toEqual([expect.stringContaining('lacks the provisioned concurrency of live')]);

    findWrite(story.world, 'home')?.annotate({ weightedAliases: [] });
    await story.wait(1.5);
    expect(readWrite(story, 'home')).toEqual({ reserved: 40, ...PROVISIONED.home });
    expect(story.pages).toEqual([]);
  }));

test('no count is restored while a move stops its region, and each is after an abort', () =>
  tell(['replica', 'lambda'], async (story) => {
    // The call after the deletion hangs, so the function runs without its counts while the reconciler looks.
    let isFailing = true;
    story.world.rules.push(({ action, input }) =>
      isFailing &&
      action === 'PutFunctionConcurrency' &&
      JSON.stringify(input).includes('shop-write-a') &&
      findWrite(story.world, 'home')?.spec.tags
        ? { kind: 'hang', latency_ms: 0 }
        : undefined,
    );
    await story.ask('promote shop');
    await story.attendUntil(({ steps }) => steps.has('fence'));
    await story.wait(1.5);
    expect(readWrite(story, 'home')).toEqual({ reserved: 40, ...RECORDED });
    expect(story.world.calls.filter(({ action }) => action === 'PutProvisionedConcurrencyConfig')).toEqual([]);

    isFailing = false;
    await story.attendUntil(({ steps }) => steps.get('fence')?.status === 'done');
    await story.people.attend('abort', 5);
    await story.wait(2);
    expect(readWrite(story, 'home')).toEqual({ reserved: 40, ...PROVISIONED.home });
  }));

test('a move that stops no function has no warning, and the explorer notices a count that stays away', () =>
  tell(['aurora', 'lambda', 'stop'], async (story) => {
    expect(await story.look('promote shop')).toMatch(/^(?!.*cannot be deployed).*switchover/is);

    const failures: string[] = [];
    const { world, app } = story;
    const scene = {
      stage: story,
      world,
      app,
      setup: { provisioned: 'alias' },
      fail: (text: string) => failures.push(text),
    };
    const { onEnd } = PROVISIONED_CONCURRENCY['provisioned-comes-back']?.(scene as unknown as Scene) ?? {};
    const endWith = (tags: Record<string, string>): readonly string[] => {
      findWrite(world, 'standby')?.annotate({ provisioned: {}, tags });
      onEnd?.(readTruth(world, app), undefined);
      return failures.splice(0);
    };

    expect(endWith({})).toEqual([expect.stringContaining('no tag has the count')]);
    await story.wait(6);
    expect(endWith({ 'muster:provisioned:live': '1' })).toEqual([expect.stringContaining('no finding says so')]);
    await runReadiness(world);
    expect(endWith({ 'muster:provisioned:live': '1' })).toEqual([]);
  }));
