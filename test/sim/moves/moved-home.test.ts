import { expect, test } from 'vitest';
import { ANA, approve, askInDialog, BO, HOME } from '../../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { approveTheMove, ended, lastOf } from '../../../sandbox/rehearsal/scenarios/failback.ts';
import { standbyWakesAfterForceHome } from '../../../sandbox/rehearsal/scenarios/moved-home.ts';
import { hasField, isChecking } from '../../../sandbox/rehearsal/seen.ts';
import { getCapacity, playListedScenario, playScenario } from '../runs.ts';

test.each(['standby-wakes-after-force-home', 'moved-back-in-the-bake'])(
  'Muster stops the standby’s workers after the application was moved home manually: %s',
  async (name) => {
    const run = await playListedScenario(name);
    const { result, world } = run;
    expect(result.world).toMatchObject({ writerRegion: HOME, trafficRegion: HOME });
    expect(getCapacity(run, HOME)).toEqual({ web: 6, orders: 3 });
    expect(getCapacity(run, 'us-west-2')['orders']).toBe(0);
    const posts = result.channel.filter(({ text }) => text.includes('outside Muster'));
    expect(posts.map(({ text }) => text.replace(/^(<@\w+> )*/, ''))).toEqual([
      'shop was moved to us-east-1 outside Muster. Its workers in us-west-2 are stopped. Type `/dr failback shop` in the channel.',
    ]);
    const ended_ms = Date.parse(world.operation(result.operation ?? '')?.ended?.at ?? '');
    const changesAtHome = world.calls.filter(
      ({ at_ms, region, action, caller }) =>
        at_ms > ended_ms &&
        region === HOME &&
        caller.name.startsWith('muster-') &&
        /^(Update|Register|Disable|Create|Delete|Modify)/.test(action),
    );
    expect(changesAtHome).toEqual([]);
  },
);

test('a failback after force-home.sh deletes the S3 flag and restores the health check', async () => {
  let dialog = '';
  const scenario: Scenario = {
    ...standbyWakesAfterForceHome,
    kind: 'failback',
    people: async (world, script) => {
      await standbyWakesAfterForceHome.people(world, script);
      const ana = world.person(ANA);
      await ana.type('/dr failback shop');
      dialog = ana.read(
        await ana.waitForModal((view) => hasField('region')(view) && !isChecking(view), { timeout_s: 60 }),
      );
      await askInDialog(script, ana, HOME, { reason: 'force-home.sh has moved it' });
      await approve(script, world.person(BO));
      await approveTheMove(world, script);
      await ended(world, 'failback', 4);
    },
  };
  const { result, world } = await playScenario(scenario, '1');
  expect(dialog.match(/Data loss:\W*\w+/g)?.map((line) => /unknown/i.test(line))).toEqual([true]);
  expect(result).toMatchObject({
    outcome: 'succeeded',
    rpo_s: null,
    world: { writerRegion: HOME, trafficRegion: HOME },
  });
  const acted = lastOf(world, 'failback')?.steps.get('switch-traffic')?.acts ?? [];
  expect(acted.map(({ act }) => act.kind)).toEqual(['remove-flag', 'unpin-health-check']);
});
