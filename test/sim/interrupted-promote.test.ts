import { expect, test } from 'vitest';
import {
  ANA,
  approve,
  askForPromote,
  askInDialog,
  BO,
  HOME,
  STANDBY,
  watchFor,
} from '../../sandbox/rehearsal/actions.ts';
import { WayHomeByHand } from '../../sandbox/rehearsal/force-home.ts';
import { recordsOf } from '../../sandbox/rehearsal/led.ts';
import type { Scenario } from '../../sandbox/rehearsal/scenario.ts';
import { changeShop } from '../../sandbox/rehearsal/scenarios/aws.ts';
import { approveTheMove, ended, lastOf } from '../../sandbox/rehearsal/scenarios/failback.ts';
import { standbyWakesAfterForceHome } from '../../sandbox/rehearsal/scenarios/moved-home.ts';
import { hasField, isChecking } from '../../sandbox/rehearsal/seen.ts';
import { playScenario } from './runs.ts';

test('a promote that wakes up after force-home.sh changes nothing, and gives way to the failback that it names', async () => {
  let changes: string[] = [];
  let pauses: string[] = [];
  const scenario: Scenario = {
    ...standbyWakesAfterForceHome,
    kind: 'failback',
    // The restart keeps users from moving until Aurora has settled.
    config: (config) => changeShop(config, (shop) => ({ ...shop, restartTasks: true })),
    allows: [
      {
        rule: 'abort-stays-possible',
        says: /^promote-shop-\S+ takes no abort, and the writer is in us-east-1/,
        why: 'people move the writer while Muster is dead, and the failback ends the promote',
      },
    ],
    people: async (world, script) => {
      const shop = world.applications.find(({ name }) => name === 'shop');
      if (shop === undefined) throw new Error('there is no shop');
      const person = new WayHomeByHand(world, shop, recordsOf(world, shop, world.clock.now_ms()));
      const ana = world.person(ANA);
      await askForPromote(script, ana, { reason: 'power maintenance in us-east-1 tomorrow' });
      await approve(script, world.person(BO));
      const listSteps = () => [...(lastOf(world, 'promote')?.steps.values() ?? [])];
      const isMoved = () => listSteps().some(({ step, status }) => step === 'promote-database' && status === 'done');
      await watchFor(world, 'the writer', isMoved);
      await world.clock.sleep(16_000);
      world.lose(STANDBY);
      await script.pause(300, 600);
      await person.move('failover');
      await script.pause(7_200, 7_300);
      const woke_ms = world.clock.now_ms();
      world.wake(STANDBY);
      await script.pause(900, 960);
      changes = world.calls
        .filter(({ at_ms, caller }) => at_ms >= woke_ms && caller.name.startsWith('muster-step-'))
        .map(({ action }) => action)
        .filter((action) => /^(Update|Register|Enable|Disable|Create|Delete|Modify|Change|PutObject)/.test(action));
      pauses = listSteps().flatMap(({ pause }) => pause?.why ?? []);
      await ana.type('/dr failback shop');
      await ana.waitForModal((view) => hasField('region')(view) && !isChecking(view), { timeout_s: 60 });
      await askInDialog(script, ana, HOME, { reason: 'force-home.sh has moved it' });
      await approve(script, world.person(BO));
      await approveTheMove(world, script);
      await ended(world, 'failback', 4);
    },
  };
  const { result } = await playScenario(scenario, '1');
  expect(changes).toEqual([]);
  expect(pauses).toContainEqual(expect.stringMatching(/stood still for 2 h.*type .?\/dr failback shop/));
  expect(result).toMatchObject({ outcome: 'succeeded', world: { writerRegion: HOME, trafficRegion: HOME } });
});
