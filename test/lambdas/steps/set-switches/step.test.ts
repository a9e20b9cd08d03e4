import { afterEach, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { earlyTraffic } from '../../../../core/steps/early-traffic/definition.ts';
import { setSwitches } from '../../../../lambdas/steps/set-switches/step.ts';
import { buildPlanAndFacts, getShop } from '../../../core/fixture.ts';
import { fakeAws } from '../../aws.ts';
import { stepDone } from '../fixture.ts';
import { buildObserveContext } from '../observe-context.ts';

const switches: ApplicationConfig['switches'] = [
  {
    kind: 'route53-name',
    name: 'db',
    record: 'db.shop.internal',
    hostedZoneId: 'Z0PRIVATE',
    home: 'a.example.com',
    standby: 'b.example.com',
  },
];
afterEach(() => vi.restoreAllMocks());

const EARLIER_STEPS = ['promote-database', 'own-capacity', 'scale-out', 'stop-writes'] as const;

test.each(EARLIER_STEPS)('without a database, set-switches waits for %s', async (openStep) => {
  fakeAws();
  const app: ApplicationConfig = { ...getShop(), database: { kind: 'none' }, switches };
  const from = buildPlanAndFacts('healthy', { app, topology: { database: undefined } });
  const decideAfter = async (steps: readonly (typeof openStep)[]) => {
    const { context } = buildObserveContext('set-switches', 150, {
      app,
      from,
      events: steps.map((step) => stepDone(step, 110)),
    });
    return setSwitches.decide(await setSwitches.observe(context), context);
  };
  expect(await decideAfter(EARLIER_STEPS.filter((step) => step !== openStep))).toMatchObject({
    do: 'wait',
    waitsForStep: true,
  });
  expect(await decideAfter(EARLIER_STEPS)).not.toHaveProperty('waitsForStep');
});

test('users do not move early to a maintenance page when `switches` are configured', () => {
  const app: ApplicationConfig = {
    ...getShop(),
    listener: { arn: 'listener', activeTargetGroupArn: 'web', page: true },
  };
  const { plan } = buildPlanAndFacts('lost', { app });
  expect(JSON.stringify(earlyTraffic.describe(plan, app))).toContain('shows a maintenance page');
  expect(JSON.stringify(earlyTraffic.describe(plan, { ...app, switches }))).toContain('users come after the switches');
});
