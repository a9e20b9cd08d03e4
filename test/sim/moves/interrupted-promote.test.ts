import { expect, test } from 'vitest';
import type { StepId } from '../../../core/base/step-rules.ts';
import { readTruth } from '../../../sandbox/explorer/truth/truth.ts';
import {
  ANA,
  approve,
  askForPromote,
  askInDialog,
  BO,
  HOME,
  STANDBY,
  watchFor,
} from '../../../sandbox/rehearsal/actions.ts';
import { WayHomeByHand } from '../../../sandbox/rehearsal/force-home.ts';
import { recordsOf } from '../../../sandbox/rehearsal/led.ts';
import type { Scenario, Script } from '../../../sandbox/rehearsal/scenario.ts';
import { changeShop, type Shop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { approveTheMove, ended, lastOf } from '../../../sandbox/rehearsal/scenarios/failback.ts';
import { WORKERS } from '../../../sandbox/rehearsal/scenarios/workers.ts';
import { hasField, isChecking } from '../../../sandbox/rehearsal/seen.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { playScenario } from '../runs.ts';

/** A promote during which the standby is lost, and Muster with it. */
interface Story {
  readonly shop?: Partial<Shop>;
  /** Home is lost first, and wakes up when the standby is lost. */
  readonly isForced?: true;
  /** The standby is lost when this resolves. */
  readonly moment: (world: World) => Promise<unknown>;
}

const NO_DATABASE = { database: { kind: 'none' } } as const;
const listSteps = (world: World) => [...(lastOf(world, 'promote')?.steps.values() ?? [])];
const reach = (world: World, id: StepId, wanted: string) =>
  watchFor(world, id, () => listSteps(world).some(({ step, status }) => step === id && status === wanted));

function getShop(world: World) {
  const shop = world.applications.find(({ name }) => name === 'shop');
  if (shop === undefined) throw new Error('there is no shop');
  return shop;
}

/** The restart keeps users from moving until Aurora has settled. */
const AFTER_THE_WRITER: Story = {
  shop: { restartTasks: true },
  moment: (world) => reach(world, 'promote-database', 'done').then(() => world.clock.sleep(16_000)),
};

async function loseStandby(world: World, script: Script, { isForced, moment }: Story): Promise<void> {
  await askForPromote(script, world.person(ANA), { reason: 'us-east-1 must be left' });
  await approve(script, world.person(BO));
  await moment(world);
  world.lose(STANDBY);
  if (isForced) world.wake(HOME);
}

const toScenario = ({ shop, isForced }: Story, people: Scenario['people']): Scenario => ({
  name: 'interrupted-promote',
  says: 'the standby is lost during a promote',
  application: 'shop',
  isWatched: true,
  config: (config) => changeShop(config, (example) => ({ ...example, workers: WORKERS, ...shop })),
  ...(isForced && { disaster: (world: World) => world.lose(HOME) }),
  people,
});

test.each<[string, Story, RegExp | undefined]>([
  ['after the writer has moved', AFTER_THE_WRITER, /stood still for \d+ min, and the writer is in us-east-1/],
  [
    'while the promote waits for people',
    {
      moment: async (world) => {
        await reach(world, 'promote-database', 'done');
        getShop(world).application.fail(STANDBY, { status: 503 });
        await reach(world, 'verify', 'paused');
        await world.clock.sleep(600_000);
      },
    },
    /the writer is in us-east-1.*type .?\/dr failback shop/,
  ],
  [
    'during a forced promote without a database',
    { shop: NO_DATABASE, isForced: true, moment: (world) => reach(world, 'switch-traffic', 'done') },
    /users are sent to us-east-1.*type .?\/dr failback shop/,
  ],
  [
    'after a forced promote without a database',
    { shop: NO_DATABASE, isForced: true, moment: (world) => ended(world, 'promote', 1) },
    undefined,
  ],
])('an interrupted promote does not undo force-home.sh if the standby was lost %s', async (_, story, question) => {
  const people: Scenario['people'] = async (world, script) => {
    const shop = getShop(world);
    const person = new WayHomeByHand(world, shop, recordsOf(world, shop, world.clock.now_ms()));
    await loseStandby(world, script, story);
    await script.pause(120, 150);
    await person.move('failover');
    await script.pause(100, 110);
    const woke_ms = world.clock.now_ms();
    shop.application.fail(STANDBY, undefined);
    world.wake(STANDBY);
    await script.pause(600, 660);
    const changes = world.calls
      .filter(
        ({ at_ms, caller, region }) => at_ms >= woke_ms && (caller.name.startsWith('muster-step-') || region === HOME),
      )
      .filter(({ action }) => /^(Update|Register|Enable|Disable|Create|Delete|Modify|Change|PutObject)/.test(action));
    expect(changes.map(({ caller, action }) => `${caller.name} ${action}`)).toEqual([]);
    expect(readTruth(world, shop)).toMatchObject({
      isWell: true,
      routedTo: HOME,
      workers: WORKERS.map(({ name }) => ({ name, regions: [HOME] })),
    });
    const pauses = listSteps(world).flatMap(({ pause }) => pause?.why ?? []);
    expect(pauses.join()).toMatch(question ?? /^$/);
    const ana = world.person(ANA);
    await ana.type('/dr failback shop');
    await ana.waitForModal((view) => hasField('region')(view) && !isChecking(view), { timeout_s: 60 });
    await askInDialog(script, ana, HOME, { reason: 'force-home.sh has moved it' });
    await approve(script, world.person(BO));
    await approveTheMove(world, script);
    await ended(world, 'failback', 4);
  };
  const allowance = {
    rule: 'abort-stays-possible',
    says: /^promote-shop-\S+ takes no abort, and the writer is in us-east-1/,
    why: 'people move the writer while Muster is dead, and the failback ends the promote',
  } as const;
  const allows = story.shop === NO_DATABASE ? [] : [allowance];
  const { result } = await playScenario({ ...toScenario(story, people), kind: 'failback', allows }, '1');
  expect(result).toMatchObject({ outcome: 'succeeded', world: { trafficRegion: HOME } });
});

test('a promote that a standby outage interrupts before the writer moves can be aborted', async () => {
  const story: Story = { moment: (world) => reach(world, 'preflight', 'done') };
  const people: Scenario['people'] = async (world, script) => {
    world.environment.fix('ecs.task-start', 300_000);
    await loseStandby(world, script, story);
    await script.pause(180, 200);
    world.wake(STANDBY);
    await watchFor(world, 'the pause', () => listSteps(world).some(({ pause }) => pause?.why.includes('press Abort')));
    await script.pause(600, 660);
    await world.person(BO).type('/dr abort shop');
    await ended(world, 'promote', 1);
  };
  const { result } = await playScenario(toScenario(story, people), '1');
  expect(result).toMatchObject({ outcome: 'aborted', world: { writerRegion: HOME, trafficRegion: HOME } });
});

test('a promote resumes after a standby outage if no one has moved the application meanwhile', async () => {
  const people: Scenario['people'] = async (world, script) => {
    await loseStandby(world, script, AFTER_THE_WRITER);
    await script.pause(2_400, 2_500);
    world.wake(STANDBY);
    await ended(world, 'promote', 1);
  };
  const { result } = await playScenario(toScenario(AFTER_THE_WRITER, people), '1');
  expect(result).toMatchObject({ outcome: 'succeeded', world: { writerRegion: STANDBY, trafficRegion: STANDBY } });
});
