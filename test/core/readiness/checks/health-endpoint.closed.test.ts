import { expect, test } from 'vitest';
import {
  type CheckContext,
  type EndpointAnswers,
  listNotChecked,
  ReadError,
  type ReadinessCheck,
  runCheckSafely,
} from '../../../../core/checks/check.ts';
import { healthEndpointCheck } from '../../../../core/readiness/checks/health-endpoint.ts';
import { secretHeadersCheck } from '../../../../core/readiness/checks/secret-headers.ts';
import { getShop } from '../../fixture.ts';
import { UNUSABLE_SECRETS } from '../../unusable-secrets.ts';
import { HEALTHY_ANSWERS } from '../healthy.ts';
import { fakeAnswers, NOW } from '../world.ts';

const app = { ...getShop(), verify: { ...getShop().verify, headers: { secret: 'shop/headers' } } };
const OPEN: EndpointAnswers = { closedSides: [], statuses: { home: 200, standby: 200 }, isFrontCached: false };
const CLOSED: EndpointAnswers = {
  ...OPEN,
  closedSides: ['home', 'standby'],
  statuses: { home: 403, standby: undefined },
};
const withSecret = (SecretString: string) => fakeAnswers({ 'secretsmanager:GetSecretValue': { SecretString } });

const run = (check: ReadinessCheck, context: Partial<CheckContext>) =>
  runCheckSafely(() =>
    check.run({ appName: 'shop', app, fleet: {}, read: fakeAnswers(HEALTHY_ANSWERS), now: NOW, ...context }),
  );
const listFindings = async (...args: Parameters<typeof run>): Promise<readonly string[]> =>
  (await run(...args)).flatMap((outcome) => (outcome.verdict === 'pass' ? [] : `${outcome.verdict}: ${outcome.what}`));

test.each(UNUSABLE_SECRETS)('readiness fails for a secret if %s', async (reason, text) => {
  const outcomes = await run(secretHeadersCheck, { read: withSecret(text), endpointAnswers: CLOSED });
  expect(outcomes).toMatchObject([
    { verdict: 'fail', what: expect.stringContaining(`The secret shop/headers cannot be used: ${reason}`) },
  ]);
  expect(JSON.stringify(outcomes)).not.toMatch(/hush/i);
});

test.each([
  ['readiness', 'denied', 'call', 'fail'],
  ['doctor', 'denied', 'call', 'unknown'],
  ['readiness', 'silent', 'call', 'unknown'],
  ['readiness', 'silent', 'secretsmanager:GetSecretValue@us-west-2 DecryptionFailure', 'fail'],
] as const)('when %s cannot read the secret (%s, %s), the verdict is `%s`', async (askedBy, why, id, verdict) => {
  const means = { askedBy, partition: 'aws', account: '111122223333', rights: [] };
  const read = () => Promise.reject(new ReadError(why, id, why, 'wait'));
  expect(await run(secretHeadersCheck, { means, read })).toMatchObject([{ verdict }]);
});

test('readiness warns of a load balancer that refuses the headers', async () => {
  const read = withSecret('{"X-Hush":"hush"}');
  expect(await listFindings(secretHeadersCheck, { read, endpointAnswers: OPEN })).toEqual([]);
  expect(await listFindings(secretHeadersCheck, { read, endpointAnswers: CLOSED })).toEqual([
    'warn: us-east-1 refuses verify.headers (HTTP 403)',
  ]);
});

test('an unreachable load balancer causes a warning only if no target group can be checked instead', async () => {
  const read = fakeAnswers({
    'elasticloadbalancing:DescribeTargetGroups': { TargetGroups: [{ HealthCheckPath: '/healthz' }] },
  });
  const context = { read, endpointAnswers: CLOSED };
  expect(listNotChecked(await run(healthEndpointCheck, context)).join()).toContain(
    'the load balancer in us-west-2 is closed to Muster',
  );
  expect(await listFindings(healthEndpointCheck, context)).toEqual([]);
  expect(await listFindings(healthEndpointCheck, { ...context, app: { ...app, services: [] } })).toEqual([
    expect.stringMatching(/^warn: .*names no targetGroupArn/),
  ]);
});

test.each([
  [true, 1],
  [false, 0],
])('a health response with isCached %j gives %i caching warnings', async (isFrontCached, count) => {
  expect(await listFindings(healthEndpointCheck, { endpointAnswers: { ...OPEN, isFrontCached } })).toEqual(
    Array(count).fill(expect.stringMatching(/^warn: .*from a cache/)),
  );
});

test('a gateway that refuses Muster is not called a load balancer', async () => {
  const gateway = { target: 'd-1.execute-api.us-west-2.amazonaws.com', zoneId: 'Z0API' };
  const functions = { ...app, services: [], traffic: { ...app.traffic, home: gateway, standby: gateway } };
  const text = JSON.stringify(await run(healthEndpointCheck, { app: functions, endpointAnswers: CLOSED }));
  expect(text).toContain('API Gateway in us-west-2 is closed to Muster');
  expect(text).not.toMatch(/load balancer|targetGroupArn/);
});
