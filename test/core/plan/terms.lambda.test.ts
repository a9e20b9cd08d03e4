import { expect, test } from 'vitest';
import { createTerms, getApprovedApp } from '../../../core/plan/terms.ts';
import { buildShape } from '../../sim/stories/shape.ts';
import { getShop } from '../fixture.ts';

test('the terms keep functions apart for 0.12.0, and give the services back in their order', () => {
  const config = buildShape(['no-db', 'lambda']);
  const services = [...getShop(config).services, ...getShop(buildShape(['no-db', 'ecs'])).services];
  const terms = createTerms({ ...config, applications: { shop: { ...getShop(config), services } } }, 'promote', 'shop');

  expect(terms.app?.services.map(({ kind }) => kind)).toEqual(['ecs']);
  expect(getApprovedApp({ request: { terms } })?.services).toEqual(services);
});
