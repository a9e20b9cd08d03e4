import { expect, test } from 'vitest';
import { areSameTerms, createTerms, getApprovedApp, toStoredApp } from '../../../core/plan/terms.ts';
import { buildShape } from '../../sim/stories/shape.ts';
import { getShop } from '../fixture.ts';

test('the terms keep functions apart for 0.13.0, and give the services back in their order', () => {
  const config = buildShape(['no-db', 'lambda']);
  const services = [...getShop(config).services, ...getShop(buildShape(['no-db', 'ecs'])).services];
  const terms = createTerms({ ...config, applications: { shop: { ...getShop(config), services } } }, 'promote', 'shop');

  expect(terms.app?.services.map(({ kind }) => kind)).toEqual(['ecs']);
  expect(getApprovedApp({ request: { terms } })?.services).toEqual(services);
});

test('terms with their functions in `app` equal those that keep them apart, unless a service differs', () => {
  const config = buildShape(['no-db', 'lambda']);
  const terms = createTerms(config, 'promote', 'shop');
  const { lambdaServices: _services, serviceOrder: _order, ...withoutFunctions } = terms;

  expect(areSameTerms({ ...withoutFunctions, app: toStoredApp(getShop(config)) }, terms)).toBe(true);
  expect(areSameTerms(withoutFunctions, terms)).toBe(false);
});
