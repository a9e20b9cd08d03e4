import { expect, test } from 'vitest';
import { HOME } from '../../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { rdsThrottledHard } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { playScenario } from '../runs.ts';

const MOST_LATER_S = 60;

/** The same run, with an RDS that answers. */
const unthrottled: Scenario = { ...rdsThrottledHard, disaster: (world) => world.lose(HOME) };

test.each(['1', '2', '3', '4', '5'])(
  'throttling three of four RDS calls adds at most a minute of downtime (seed %s)',
  async (seed) => {
    const served_s = async (scenario: Scenario): Promise<number> =>
      (await playScenario(scenario, seed)).result.rto_s ?? Number.POSITIVE_INFINITY;
    const [late_s, usual_s] = [await served_s(rdsThrottledHard), await served_s(unthrottled)];
    console.info(`seed ${seed}: users are served after ${late_s} s, and after ${usual_s} s without throttling`);
    expect(late_s - usual_s).toBeLessThanOrEqual(MOST_LATER_S);
  },
);
