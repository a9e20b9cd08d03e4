import { describe, expect, test } from 'vitest';
import type { TrafficObserved } from '../../../core/aws/topology.ts';
import { known } from '../../../core/base/observed.ts';
import { evaluateEndpointGroups } from '../../../core/drivers/accelerator.ts';
import { planDrill } from '../../../core/plan/drill.ts';
import { planPutBack, planTakeOut } from '../../../core/plan/rotation.ts';
import { withBothRegions } from '../../../sandbox/rehearsal/scenarios/both-regions.ts';
import { byAccelerator } from '../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { buildTestConfig, buildTopology, getShop, HOME, STANDBY } from '../fixture.ts';
import { buildFailbackPlanAndFacts } from '../way-home.ts';

const app = getShop(byAccelerator(buildTestConfig()));

function listDialWarnings(home_percent: number, standby_percent: number, to = STANDBY): readonly string[] {
  const { setting: switchBefore = '' } = evaluateEndpointGroups(
    {
      home: { EndpointGroupRegion: HOME, TrafficDialPercentage: home_percent },
      standby: { EndpointGroupRegion: STANDBY, TrafficDialPercentage: standby_percent },
    },
    app,
  );
  const { warnings = [] } = buildFailbackPlanAndFacts(
    { lastMove: { to, hasRecordsLeft: false, switchBefore } },
    app,
  ).facts;
  return warnings.filter((warning) => warning.includes('dial'));
}

test('a failback warns if it will not restore the traffic dials from before the promote', () => {
  expect(listDialWarnings(80, 20)).toEqual([expect.stringContaining(`dial 80 in ${HOME}, dial 20 in ${STANDBY}`)]);
  expect(listDialWarnings(100, 0)).toEqual([]);
  expect(listDialWarnings(0, 100, HOME)).toEqual([]);
});

test('the refusal of a drill names the traffic switch when an accelerator routes users to the standby', () => {
  const result = planDrill(
    'shop',
    app,
    buildTopology('healthy', { traffic: known({ answer: 'mixed', addresses: [] }) }),
  );
  expect(result.ok || result.failure.sentence).toContain(`the traffic switch sends some users of shop to ${STANDBY}`);
});

describe('an accelerator with `serves: both`', () => {
  const bothApp = getShop(withBothRegions(byAccelerator(buildTestConfig())));
  const toDials = (home_percent: number, standby_percent: number) => ({
    [HOME]: home_percent,
    [STANDBY]: standby_percent,
  });
  const observeTraffic = (change: Partial<TrafficObserved>) =>
    known<TrafficObserved>({ answer: 'standby', addresses: [], ...change });

  test.each([
    [{ dials: toDials(0, 100) }, `the traffic dial of ${HOME} at 0`],
    [{ dials: toDials(100, 100), avoidedRegions: [HOME] }, `avoids ${HOME} as unhealthy`],
  ])('refuses to take the accelerator’s last serving region out of rotation: %j', (traffic, why) => {
    const result = planTakeOut('shop', bothApp, buildTopology('healthy', { traffic: observeTraffic(traffic) }));
    expect(result.ok || result.failure.sentence).toContain(why);
  });

  test.each([
    [toDials(80, 30), toDials(80, 30)],
    [undefined, toDials(100, 100)],
  ])('returning a region to rotation with the recorded dials %j plans the dials %j', (recordedDials, dials) => {
    const result = planPutBack('shop', bothApp, buildTopology('healthy', { recordedDials, isStandbyOut: known(true) }));
    expect(result.ok && result.value.plan.rotation?.dials).toEqual(dials);
  });

  test.each([
    [toDials(80, 30), toDials(0, 100), toDials(80, 30), true],
    [toDials(100, 0), toDials(0, 100), toDials(100, 0), undefined],
    [undefined, toDials(0, 100), toDials(100, 100), true],
    [undefined, toDials(60, 40), toDials(60, 40), true],
  ])(
    'a failback with the recorded dials %j and the current dials %j plans %j',
    (recordedDials, dials, planned, isShared) => {
      const { plan, facts } = buildFailbackPlanAndFacts({ recordedDials, traffic: observeTraffic({ dials }) }, bothApp);
      expect([plan.traffic.dials, facts.keepsUsersInStandby]).toEqual([planned, isShared]);
    },
  );
});
