import { expect, test } from 'vitest';
import { hasDials } from '../../../core/base/config/traffic-zone.ts';
import { SIDES } from '../../../core/base/side.ts';
import { HOME, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { withBothRegions } from '../../../sandbox/rehearsal/scenarios/both-regions.ts';
import { lastOf } from '../../../sandbox/rehearsal/scenarios/failback.ts';
import { teamOf } from '../../../sandbox/rehearsal/scenarios/own-team.ts';
import { byAccelerator, withoutRegionHeader } from '../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { setStage } from '../world.ts';

test('a failback or put-back restores the original Global Accelerator traffic dials', async () => {
  const { world, config, script, play, pass } = await setStage('both-dials', (example) =>
    withBothRegions(withoutRegionHeader(byAccelerator(example))),
  );
  const {
    config: { traffic },
    services,
  } = world.applications.find(({ name }) => name === 'shop') ?? expect.unreachable();
  const listGroups = () =>
    SIDES.map(
      (side) =>
        (hasDials(traffic) && services.accelerator.findGroup(traffic.endpointGroups[side])) || expect.unreachable(),
    );
  for (const [index, group] of listGroups().entries()) Object.assign(group, { TrafficDialPercentage: [80, 30][index] });

  for (const [command, region, dials] of [
    ['take-out', HOME, [100, 0]],
    ['promote', STANDBY, [0, 100]],
    ['failback', HOME, [100, 0]],
    ['put-back', STANDBY, [80, 30]],
    ['promote', STANDBY, [0, 100]],
    ['failback', HOME, [80, 30]],
  ] as const) {
    const typed = command === 'take-out' ? `take-out shop ${STANDBY}` : `${command} shop`;
    await play(() =>
      teamOf(config).move(world, script, { command, typed, application: 'shop', region, reason: 'a test' }),
    );
    expect(lastOf(world, command, 'shop')?.ended, command).toMatchObject({ outcome: 'succeeded' });
    expect(
      listGroups().map((group) => group.TrafficDialPercentage),
      command,
    ).toEqual(dials);
    await pass(120);
  }
});
