import { expect, test } from 'vitest';
import { loadConfigOrExample, loadScenarioDeployment } from '../../../cli/artifacts.ts';
import { HOME, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { ownScenarios } from '../../../sandbox/rehearsal/scenarios/own.ts';
import { rehearseOrThrow } from '../rehearsed.ts';

test.each([
  ['partial-outage', 'shop', 'succeeded', STANDBY],
  ['control-planes-down', 'shop', 'succeeded', STANDBY],
  // Its users move only through Route 53's API.
  ['control-planes-down', 'blog', 'declined', 'us-east-2'],
  ['standby-fails', 'shop', 'declined', HOME],
])(
  '%s: the promote of %s ends as %s, with users in %s and nothing lost',
  async (name, application, outcome, trafficRegion) => {
    const config = await loadConfigOrExample();
    const scenario = ownScenarios(config, application).find((one) => one.name === name);
    if (scenario === undefined) throw new Error(`there is no ${name}`);
    const { result } = await rehearseOrThrow({
      scenario,
      seed: '1',
      ...(await loadScenarioDeployment(config, scenario, 'direct')),
    });
    expect(result).toMatchObject({ outcome, world: { trafficRegion } });
    expect(result.trueLoss_s ?? 0).toBe(0);
  },
);
