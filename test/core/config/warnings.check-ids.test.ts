import { expect, test } from 'vitest';
import { findConfigWarnings } from '../../../core/config/warnings.ts';
import { buildTestConfig, getShop } from '../fixture.ts';

test.each([
  ['healthCheckId', 'pending', 'move', 1],
  ['homeCheckId', 'TODO', 'move', 1],
  ['healthCheckId', 'pending', 'observe', 0],
  ['healthCheckId', '5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f', 'move', 0],
] as const)('%s: %s with mode: %s gives %i warnings', (key, id, mode, count) => {
  const app = { ...getShop(), mode, traffic: { ...getShop().traffic, [key]: id } };
  const warnings = findConfigWarnings({ ...buildTestConfig(), applications: { shop: app } });
  expect(warnings.filter(({ path }) => path.at(-1) === key)).toHaveLength(count);
});
