import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { known } from '../../../../core/base/observed.ts';
import type { ProxyObserved } from '../../../../lambdas/data/proxies.ts';
import type { Decision, Step } from '../../../../lambdas/runner/step.ts';
import { withProxyTargets } from '../../../../lambdas/steps/set-switches/proxies.ts';
import { DATABASE_NAME } from '../../../../sandbox/rehearsal/scenarios/switch-configs.ts';
import { buildPlanAndFacts } from '../../../core/fixture.ts';
import { buildPromotionContext, SHOP } from '../promotion-events.ts';

const APP: ApplicationConfig = { ...SHOP, switches: [DATABASE_NAME] };
const STRAY: ProxyObserved = { name: 'old', leadsTo: 'elsewhere', health: 'AVAILABLE' };
const SET: Decision<object> = { do: 'done', outcome: 'done', detail: 'db is set' };

function decide(switches: Decision<object>, proxies: readonly ProxyObserved[]): Decision<object> {
  const { plan, ...rest } = buildPlanAndFacts('healthy', { app: APP });
  const planned = { ...rest, plan: { ...plan, proxies: proxies.map(({ name }) => name) } };
  const step = withProxyTargets({ decide: () => switches } as unknown as Step<undefined, object>);
  return step.decide({ own: undefined, proxies: known(proxies) }, buildPromotionContext(planned, [], 110, APP));
}

// A Skip ends the whole step, so an earlier question would let people skip the rest unawares.
test('people are asked about a proxy of another database only once the switches are set', () => {
  const unset: Decision<object> = { do: 'wait', why: 'db is not set yet' };

  expect(decide(unset, [STRAY])).toEqual(unset);
  expect(decide(SET, [STRAY])).toMatchObject({
    do: 'wait',
    isStalled: true,
    why: expect.stringContaining('old points to another database'),
  });
});

test.each<[Omit<ProxyObserved, 'name'>, object]>([
  [{ leadsTo: 'nothing', health: 'REGISTERING' }, { do: 'change' }],
  [
    { leadsTo: 'database', health: 'REGISTERING' },
    { do: 'wait', isStalled: false },
  ],
])('that question also waits for another proxy that is %j', (other, expected) => {
  expect(decide(SET, [STRAY, { name: 'pool', ...other }])).toMatchObject(expected);
});
