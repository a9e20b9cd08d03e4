import { expect, test } from 'vitest';
import { known } from '../../../core/base/observed.ts';
import { evaluateEndpointGroups } from '../../../core/drivers/accelerator.ts';
import { planDrill } from '../../../core/plan/drill.ts';
import { byAccelerator } from '../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { config, HOME, STANDBY, shop, topology } from '../fixture.ts';
import { plannedHome } from '../way-home.ts';

const app = shop(byAccelerator(config()));

function listDialWarnings(home_percent: number, standby_percent: number, to = STANDBY): readonly string[] {
  const { setting: switchBefore = '' } = evaluateEndpointGroups(
    {
      home: { EndpointGroupRegion: HOME, TrafficDialPercentage: home_percent },
      standby: { EndpointGroupRegion: STANDBY, TrafficDialPercentage: standby_percent },
    },
    app,
  );
  const { warnings = [] } = plannedHome({ lastMove: { to, hasRecordsLeft: false, switchBefore } }, app).facts;
  return warnings.filter((warning) => warning.includes('dial'));
}

test('a failback names the dials that the promote found, unless it ends at the same', () => {
  expect(listDialWarnings(80, 20)).toEqual([expect.stringContaining(`dial 80 in ${HOME}, dial 20 in ${STANDBY}`)]);
  expect(listDialWarnings(100, 0)).toEqual([]);
  expect(listDialWarnings(0, 100, HOME)).toEqual([]);
});

test('a refused drill blames the traffic switch, not DNS', () => {
  const result = planDrill('shop', app, topology('healthy', { traffic: known({ answer: 'mixed', addresses: [] }) }));
  expect(result.ok || result.failure.sentence).toContain(`the traffic switch sends some users of shop to ${STANDBY}`);
});
