import { expect, test } from 'vitest';
import type { CheckContext } from '../../../core/checks/check.ts';
import { readTrafficRecords } from '../../../core/traffic/read-records.ts';
import { checkRecordHealthChecks, checkRoutingHealthChecks } from '../../../core/traffic/record-health.ts';
import { checkCalculatedHealthCheck } from '../../../core/traffic/stop/checks.ts';
import { buildTestConfig } from '../fixture.ts';
import { fakeAnswers, NOW } from '../readiness/world.ts';

const { shop, blog } = buildTestConfig().applications;
if (shop === undefined || blog === undefined) throw new Error('muster.yaml lacks an application');

const set = (Name: string, Failover: string, change: object = {}) => ({
  Name,
  Type: 'A',
  SetIdentifier: Failover,
  Failover,
  AliasTarget: { DNSName: 'x', EvaluateTargetHealth: false },
  ...change,
});
const judge = async (host: string | object, ...sets: object[]) => {
  const read = fakeAnswers({
    'route53:ListResourceRecordSets': { ResourceRecordSets: sets },
    'route53:GetHealthCheck': {
      HealthCheck: { HealthCheckConfig: typeof host === 'string' ? { FullyQualifiedDomainName: host } : host },
    },
  });
  const subject = { appName: 'blog', app: blog, fleet: { blog, shop }, read, now: NOW };
  const found = await checkRecordHealthChecks(subject, await readTrafficRecords(read, blog));
  return found.map((one) => (one.verdict === 'pass' ? one.verdict : `${one.verdict}: ${one.id}`));
};
const checked = { HealthCheckId: 'hc' };

test('readiness accepts failover records whose health check targets the home load balancer', async () => {
  const pair = [set('blog.example.com.', 'PRIMARY', checked), set('blog.example.com.', 'SECONDARY')];
  expect(await judge(blog.traffic.home.target, ...pair)).toEqual([]);
});

test('a health check by address may send the record’s own name as its Host header', async () => {
  const byAddress = { FullyQualifiedDomainName: 'blog.example.com', IPAddress: '192.0.2.1' };
  expect(await judge(byAddress, set('blog.example.com.', 'PRIMARY', checked))).toEqual([]);
});

test('readiness reports health checks and record sets that would route users unexpectedly', async () => {
  const alias = { AliasTarget: { DNSName: 'x', EvaluateTargetHealth: true } };
  expect(await judge('x', set('blog.example.com.', 'SECONDARY', alias))).toEqual([
    'warn: secondary-evaluates blog.example.com A',
  ]);
  expect(await judge('Blog.example.com', set('blog.example.com.', 'PRIMARY', checked))).toEqual([
    'warn: asks-own-name hc',
  ]);
  const both = [set('blog.example.com.', 'PRIMARY', checked), set('shop.example.com.', 'PRIMARY', checked)];
  expect(await judge('x', ...both)).toEqual(['warn: shared-check hc shop']);
});

test.each([
  ['old-123.us-east-2.elb.amazonaws.com', 'x', ['warn: asks-other-balancer hc']],
  ['old-123.elb.us-east-2.amazonaws.com', 'x', ['warn: asks-other-balancer hc']],
  ['green.elb.us-east-2.amazonaws.com', 'green.elb.us-east-2.amazonaws.com', []],
  [`dualstack.${blog.traffic.home.target.toUpperCase()}.`, 'x', []],
  [blog.traffic.standby.target, 'x', []],
  ['home.example.com', 'x', []],
  ['abc.lambda-url.us-east-2.on.aws', 'x', []],
])('readiness compares a health check of %s with its record set’s target %s', async (host, DNSName, found) => {
  const primary = set('blog.example.com.', 'PRIMARY', { ...checked, AliasTarget: { DNSName } });
  expect(await judge(host, primary)).toEqual(found);
});

test('with `homeCheckId`, the PRIMARY record needs a calculated health check that requires both children', async () => {
  const { traffic } = shop;
  if (traffic.strategy !== 'stop') throw new Error('shop has another strategy');
  const app = { ...shop, traffic: { ...traffic, homeCheckId: 'own' } };
  const look = async (HealthThreshold: number, ...ChildHealthChecks: string[]) => {
    const config = { Type: 'CALCULATED', HealthThreshold, ChildHealthChecks };
    const read = fakeAnswers({
      'route53:ListResourceRecordSets': { ResourceRecordSets: [set('shop.example.com.', 'PRIMARY', checked)] },
      'route53:GetHealthCheck': { HealthCheck: { HealthCheckConfig: config } },
    });
    const found = await checkCalculatedHealthCheck(
      { appName: 'shop', app, fleet: { shop }, read, now: NOW },
      app.traffic,
      await readTrafficRecords(read, app),
    );
    return found.flatMap((one) => (one.verdict === 'pass' ? [] : [one.id]));
  };
  expect(await look(2, traffic.healthCheckId, 'own')).toEqual([]);
  expect(await look(1, traffic.healthCheckId, 'own')).toEqual(['not-calculated hc']);
  expect(await look(1, 'own')).toEqual(['not-calculated hc']);
});

test('a health check of a gateway is pointed at its stage, because its target serves no API', async () => {
  const traffic = { ...blog.traffic, home: { target: 'd-abc123.execute-api.us-east-2.amazonaws.com' } };
  const read = async () => ({ FullyQualifiedDomainName: traffic.record });
  const context = { app: { ...blog, traffic }, fleet: {}, read } as unknown as CheckContext;
  expect(await checkRoutingHealthChecks(context, ['hc'], [])).toMatchObject([
    { fix: expect.stringContaining('the stage’s own URL') },
  ]);
});
