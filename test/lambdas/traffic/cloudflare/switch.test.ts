import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { getCloudflareVariables, READ_INTERVAL_VARIABLE } from '../../../../core/traffic/cloudflare/pace.ts';
import { getBestEffortOptions } from '../../../../lambdas/base/client-options.ts';
import { createCloudflareSwitch } from '../../../../lambdas/traffic/cloudflare/switch.ts';
import { getShop } from '../../../core/fixture.ts';
import { buildShape, type ShapeWord } from '../../../sim/stories/shape.ts';
import { fakeAws } from '../../aws.ts';

const app = getShop();
const [BRIEF, PATIENT] = [getBestEffortOptions(app, 3_000), getBestEffortOptions(app, 10_000)];
const AT_HOME = { leadsTo: [app.home] };

beforeEach(() => void vi.stubEnv(READ_INTERVAL_VARIABLE, '6000').useFakeTimers({ toFake: ['Date'] }));
afterEach(() => void vi.restoreAllMocks().unstubAllEnvs().useRealTimers());

/** Each test has its own record, because the last reads outlive a test. */
function setUp(record: string) {
  const api = { answer: AT_HOME as object, count: 0 };
  fakeAws({
    Invoke: () => {
      api.count += 1;
      return { Payload: Buffer.from(JSON.stringify(api.answer)) };
    },
  });
  return { api, driver: createCloudflareSwitch(record, app), pass: (ms: number) => vi.setSystemTime(Date.now() + ms) };
}

test('reads share one call for each interval, and a change ends it', async () => {
  const { api, driver, pass } = setUp('shared.example.com');
  await Promise.all([driver.observe(BRIEF), driver.observe(PATIENT)]);
  pass(5_999);
  await driver.observe(BRIEF);
  expect(api.count).toBe(1);

  pass(1);
  await driver.observe(BRIEF);
  api.answer = { leadsTo: [app.standby] };
  await driver.set({ from: app.home, to: app.standby }, PATIENT);
  expect([await driver.observe(BRIEF), api.count]).toEqual([api.answer, 4]);
});

test('a failed read is not replaced by the earlier answer, and stands for its three tries', async () => {
  const { api, driver, pass } = setUp('failed.example.com');
  await driver.observe(BRIEF);
  pass(6_000);
  api.answer = { error: { kind: 'failing', detail: 'HTTP 502' } };
  await expect(driver.observe(BRIEF)).rejects.toThrow('HTTP 502');

  api.answer = AT_HOME;
  pass(17_999);
  await expect(driver.observe(PATIENT)).rejects.toThrow('HTTP 502');
  pass(1);
  expect([await driver.observe(BRIEF), api.count]).toEqual([AT_HOME, 5]);
});

test('a caller with more time asks again after a timeout', async () => {
  const { api, driver } = setUp('slow.example.com');
  api.answer = { error: { kind: 'silent' } };
  await expect(driver.observe(BRIEF)).rejects.toThrow('got no answer');

  api.answer = AT_HOME;
  await expect(driver.observe(BRIEF)).rejects.toThrow('got no answer');
  await expect(driver.observe(PATIENT)).resolves.toEqual(AT_HOME);
});

test.each([
  [0, undefined],
  [1, '500'],
  [12, '6000'],
])('%i applications at Cloudflare may each read every %s ms', (count, interval) => {
  const config = buildShape(['ecs'], ...Array<ShapeWord[]>(count).fill(['ecs', 'cloudflare']));
  expect(getCloudflareVariables(config)[READ_INTERVAL_VARIABLE]).toBe(interval);
});
