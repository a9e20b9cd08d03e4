import { expect, test } from 'vitest';
import { applyPlanToApp } from '../../../core/plan/targets.ts';
import { buildPlanAndFacts, getShop, HOME, STANDBY } from '../fixture.ts';

const { plan } = buildPlanAndFacts();
const changed = {
  ...plan,
  capacity: [{ service: 'web', min: 1, desired: 2, max: 3 }],
  traffic: { ...plan.traffic, record: 'new.example.com', names: ['more.example.com'], target: 'new-lb.example.com' },
};

test('the plan’s values override the configuration’s', () => {
  const { services, traffic } = applyPlanToApp(changed, getShop());
  expect(services[0]?.active).toEqual({ min: 1, desired: 2, max: 3 });
  expect(services[1]?.active).toEqual(getShop().services[1]?.active);
  expect(traffic).toMatchObject({ record: 'new.example.com', names: ['more.example.com'] });
  expect(traffic.standby.target).toBe('new-lb.example.com');
});

test('applyPlanToApp treats the target region as `standby` in either direction', () => {
  const app = getShop();
  expect(applyPlanToApp(plan, app)).toEqual(app);
  const target = app.traffic.home.target;
  const home = applyPlanToApp({ ...plan, from: STANDBY, to: HOME, traffic: { ...plan.traffic, target } }, app);
  expect([home.standby, home.traffic.standby.target]).toEqual([HOME, target]);
});

test('a drill’s plan leaves the application’s configuration unchanged', () => {
  const traffic = { strategy: 'none', record: '', target: '' } as const;
  expect(applyPlanToApp({ ...plan, from: STANDBY, to: STANDBY, capacity: [], traffic }, getShop())).toEqual(getShop());
});
