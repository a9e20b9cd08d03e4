import { expect, test } from 'vitest';
import { chooseMemory_mb } from '../../../core/config/memory.ts';
import { findConfigWarnings } from '../../../core/config/warnings.ts';
import { ALL_FUNCTIONS } from '../../../core/flows/functions.ts';
import { buildTestConfig, getShop } from '../fixture.ts';

const buildFleet = (count: number, maxMemory_mb?: number) => ({
  ...buildTestConfig(),
  applications: Object.fromEntries(Array(count).fill(getShop()).entries()),
  deployment: { ...buildTestConfig().deployment, maxMemory_mb },
});

test.each([
  [2, { watch: 256, readiness: 512, command: 1_024, notify: 512 }],
  [6, { watch: 768, readiness: 768, command: 1_024, notify: 512 }],
  [14, { watch: 1_769, readiness: 1_769, reminders: 1_769, command: 1_769, notify: 512 }],
])('%i applications get %j', (count, sizes) => {
  const fleet = buildFleet(count);
  expect(Object.fromEntries(ALL_FUNCTIONS.map((spec) => [spec.name, chooseMemory_mb(spec, fleet)]))).toMatchObject(
    sizes,
  );
});

test('no function exceeds deployment.maxMemory_mb', () => {
  const fleet = buildFleet(14, 512);
  expect(Math.max(...ALL_FUNCTIONS.map((spec) => chooseMemory_mb(spec, fleet)))).toBe(512);
});

test.each([
  [4, 512, /^$/],
  [5, 512, /^5 applications need 640 MB.*an outage late\./],
  [30, 512, /or not at all/],
  [30, 3_008, /^$/],
])('the warning for %i applications within %i MB is %s', (count, cap_mb, text) => {
  const warning = findConfigWarnings(buildFleet(count, cap_mb)).find(({ path }) => path.includes('maxMemory_mb'));
  expect(warning?.fix ?? '').toMatch(text);
});
