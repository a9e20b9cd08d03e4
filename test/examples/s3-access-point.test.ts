import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createSwitchObservationFormat, parseDriverAnswer } from '../../core/drivers/answers.ts';
import type { SwitchAnswer } from '../../core/drivers/protocol.ts';
import { clientError, type FakeAwsCall, fakeAws } from '../lambdas/aws.ts';

const EXAMPLE_URL = new URL('../../examples/drivers/s3-access-point.mjs', import.meta.url).href;
const { handler } = (await import(EXAMPLE_URL)) as { handler(event: object): Promise<SwitchAnswer> };

const [HOME, STANDBY] = ['us-east-1', 'us-west-2'];
const Mrap = 'arn:aws:s3::111122223333:accesspoint/mfzwi23gnjvgw.mrap';
const OBSERVE = { version: 1, do: 'observe', application: 'shop', name: 'uploads', regions: [HOME, STANDBY] };
const SET = { version: 1, do: 'set', application: 'shop', name: 'uploads', from: HOME, to: STANDBY };
const toRoutes = (dials: Record<string, number>) => ({
  Routes: Object.entries(dials).map(([Region, TrafficDialPercentage]) => ({ Region, TrafficDialPercentage })),
});
const silence = (): Error => Object.assign(new Error('Request aborted'), { name: 'AbortError' });
const listRegions = (calls: readonly FakeAwsCall[]): string[] => calls.map(({ region }) => region);

beforeEach(() => {
  vi.stubEnv('ACCESS_POINT_ARN', Mrap);
  vi.stubEnv('MAY_SET', 'yes');
  vi.stubEnv('AWS_REGION', STANDBY);
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

test.each([
  [
    { [HOME]: 100, [STANDBY]: 0 },
    { leadsTo: [HOME], settle_s: 120, warnings: [] },
  ],
  [{ [STANDBY]: 100, [HOME]: 100 }, { leadsTo: [HOME, STANDBY] }],
  [
    { [HOME]: 0, [STANDBY]: 100, 'eu-west-1': 100 },
    { leadsTo: [STANDBY], warnings: [expect.stringContaining('eu-west-1')] },
  ],
  [{ [HOME]: 100 }, { leadsTo: [], problems: [expect.stringContaining(`no bucket in ${STANDBY}`)] }],
])('the driver reports the routes %j in a form that Muster accepts', async (dials, value) => {
  fakeAws({ GetMultiRegionAccessPointRoutes: toRoutes(dials) });
  const response = { body: JSON.stringify(await handler(OBSERVE)), hasThrown: false };
  expect(parseDriverAnswer('f', response, createSwitchObservationFormat([HOME, STANDBY]))).toMatchObject({
    ok: true,
    value,
  });
});

test('the driver sets the routes of both regions in one call', async () => {
  const calls = fakeAws({ SubmitMultiRegionAccessPointRoutes: {} });
  expect(await handler(SET)).toEqual({});
  const RouteUpdates = toRoutes({ [STANDBY]: 100, [HOME]: 0 }).Routes;
  expect(calls).toMatchObject([{ region: STANDBY, input: { AccountId: '111122223333', Mrap, RouteUpdates } }]);
});

test('after a timeout the driver tries the next of the five control regions, and the source region last', async () => {
  const calls = fakeAws({ SubmitMultiRegionAccessPointRoutes: () => Promise.reject(silence()) });
  expect(await handler(SET)).toMatchObject({ error: { kind: 'silent' } });
  expect(listRegions(calls)).toEqual([STANDBY, 'eu-west-1', 'ap-southeast-2', 'ap-northeast-1', HOME]);
});

test('a driver outside the five control regions stops at the first one that responds', async () => {
  vi.stubEnv('AWS_REGION', 'eu-central-1');
  const routes = toRoutes({ 'eu-west-1': 100, 'eu-central-1': 0 });
  const calls = fakeAws({
    GetMultiRegionAccessPointRoutes: (_: object, { region }: FakeAwsCall) =>
      region === HOME ? Promise.reject(silence()) : routes,
  });
  expect(await handler({ ...OBSERVE, regions: ['eu-west-1', 'eu-central-1'] })).toMatchObject({
    leadsTo: ['eu-west-1'],
  });
  expect(listRegions(calls)).toEqual([HOME, STANDBY]);
});

test.each([
  ['at once', [], 'refused'],
  ['after an earlier call timed out', [STANDBY], 'failing'],
])('the driver tries no further region if AWS refuses %s', async (_, silentRegions: string[], kind) => {
  const calls = fakeAws({
    SubmitMultiRegionAccessPointRoutes: (_input: object, { region }: FakeAwsCall) =>
      silentRegions.includes(region) ? Promise.reject(silence()) : clientError('AccessDenied'),
  });
  expect(await handler(SET)).toMatchObject({ error: { kind, detail: expect.stringContaining('AccessDenied') } });
  expect(calls).toHaveLength(silentRegions.length + 1);
});

test.each([
  ['an expired `set` request', { ...SET, notAfter: '2020-01-01T00:00:00Z' }, {}, 'silent'],
  ['a `set` request to the read-only function', SET, { MAY_SET: '' }, 'refused'],
  ['an access point name instead of an ARN', OBSERVE, { ACCESS_POINT_ARN: 'uploads' }, 'refused'],
  ['a newer event version', { ...OBSERVE, version: 2 }, {}, 'refused'],
])('the driver returns an error and makes no AWS call for %s', async (_, event, environment, kind) => {
  for (const [name, value] of Object.entries<string>(environment)) vi.stubEnv(name, value);
  const calls = fakeAws({});
  expect([await handler(event), calls]).toMatchObject([{ error: { kind } }, []]);
});
