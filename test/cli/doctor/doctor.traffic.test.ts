import { afterEach, describe, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { ipv6Check } from '../../../core/readiness/checks/settings.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { RECORD_CHECKS } from '../../../core/traffic/record/checks.ts';
import { STOP_CHECKS } from '../../../core/traffic/stop/checks.ts';
import { buildTestConfig, EXAMPLE_YAML, getShop } from '../../core/fixture.ts';
import {
  clientError,
  type FakeAwsAnswer,
  fakeAws,
  listInputs,
  redirect,
  serverError,
  timeoutError,
} from '../../lambdas/aws.ts';
import { createContext, runDoctor } from '../doctor-checks.ts';

afterEach(() => vi.restoreAllMocks());

const HOME_LB = 'shop-use1.elb.us-east-1.amazonaws.com';
const STANDBY_LB = 'shop-usw2.elb.us-west-2.amazonaws.com';
const CHECK = '5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f';
const alias = (DNSName: string, EvaluateTargetHealth = false) => ({ DNSName, EvaluateTargetHealth, HostedZoneId: 'Z' });
const primary = {
  Name: 'shop.example.com.',
  Type: 'A',
  Failover: 'PRIMARY',
  SetIdentifier: 'a',
  HealthCheckId: CHECK,
  AliasTarget: alias(`dualstack.${HOME_LB}.`),
};
const secondary = {
  Name: 'shop.example.com.',
  Type: 'A',
  Failover: 'SECONDARY',
  SetIdentifier: 'b',
  AliasTarget: alias(STANDBY_LB),
};
const health = (change: object = {}) => ({
  HealthCheck: { HealthCheckConfig: { Inverted: true, RequestInterval: 10, FailureThreshold: 3, ...change } },
});
const WELL: Readonly<Record<string, FakeAwsAnswer>> = {
  ListResourceRecordSets: { ResourceRecordSets: [primary, secondary] },
  GetHealthCheck: health(),
  GetHealthCheckStatus: { HealthCheckObservations: [{ StatusReport: { Status: 'Failure: HTTP Status Code 404' } }] },
  GetHostedZone: { HostedZone: { Name: 'example.com.', Features: { AcceleratedRecoveryStatus: 'ENABLED' } } },
  HeadBucket: { BucketRegion: 'us-west-2' },
  GetBucketVersioning: { Status: 'Enabled' },
};

/** `bad: what`, of everything that is not well; and the calls. */
async function looked(answers: Readonly<Record<string, FakeAwsAnswer>> = {}, app: ApplicationConfig = getShop()) {
  const calls = fakeAws({ ...WELL, ...answers });
  const findings = await runDoctor(app, [...STOP_CHECKS, ...RECORD_CHECKS, ipv6Check]);
  return {
    calls,
    found: findings.filter(({ status }) => status !== 'ok').map(({ status, what }) => `${status}: ${what}`),
    ok: findings.filter(({ status, what }) => status === 'ok' && !what.startsWith('readiness checks')).length,
  };
}
const records = (...ResourceRecordSets: object[]) => looked({ ListResourceRecordSets: { ResourceRecordSets } });

describe('failover records of the `stop` strategy', () => {
  test('doctor accepts the failover records that the `Stop` stack creates', async () => {
    const { found, ok, calls } = await looked();
    expect([found, ok]).toEqual([[], 4]);
    expect(listInputs(calls, 'ListResourceRecordSets')).toEqual([
      { HostedZoneId: 'Z0SHOPEXAMPLE', StartRecordName: 'shop.example.com', MaxItems: 100 },
    ]);
    expect(listInputs(calls, 'GetHealthCheck')).toEqual([{ HealthCheckId: CHECK }]);
  });
  test('a PRIMARY that points elsewhere keeps the id under which teams have accepted it', async () => {
    fakeAws({
      ...WELL,
      ListResourceRecordSets: { ResourceRecordSets: [{ ...primary, AliasTarget: alias('cdn') }, secondary] },
    });
    const outcomes = await STOP_CHECKS.find(({ id }) => id === 'record-sets')?.run(createContext(getShop()));
    expect(outcomes).toContainEqual(
      expect.objectContaining({ id: `differs shop.example.com (A): PRIMARY does not lead to ${HOME_LB}` }),
    );
  });
  test.each<[string, readonly object[], RegExp]>([
    [
      'PRIMARY evaluates its target’s health',
      [{ ...primary, AliasTarget: alias(HOME_LB, true) }, secondary],
      /evaluate target health is on: it would fail over without a promote/,
    ],
    [
      'SECONDARY evaluates its target’s health',
      [primary, { ...secondary, AliasTarget: alias(STANDBY_LB, true) }],
      /evaluate target health is on/,
    ],
    [
      'PRIMARY leads elsewhere',
      [{ ...primary, AliasTarget: alias('other') }, secondary],
      /PRIMARY does not point to shop-use1/,
    ],
    [
      'SECONDARY leads home, too',
      [primary, { ...secondary, AliasTarget: alias(HOME_LB) }],
      /SECONDARY does not point to shop-usw2/,
    ],
    [
      'the two are swapped',
      [
        { ...primary, AliasTarget: alias(STANDBY_LB) },
        { ...secondary, AliasTarget: alias(HOME_LB) },
      ],
      /PRIMARY does not point to shop-use1.*SECONDARY does not point/,
    ],
    [
      'PRIMARY has no health check',
      [{ ...primary, HealthCheckId: undefined }, secondary],
      new RegExp(`PRIMARY does not use the health check ${CHECK}`),
    ],
    [
      'PRIMARY has another health check',
      [{ ...primary, HealthCheckId: 'other' }, secondary],
      /PRIMARY does not use the health check/,
    ],
    ['SECONDARY has a health check', [primary, { ...secondary, HealthCheckId: CHECK }], /SECONDARY has a health check/],
    ['there is no SECONDARY', [primary], /SECONDARY does not point/],
    [
      'there is one simple record',
      [{ ...primary, Failover: undefined, HealthCheckId: undefined }],
      /PRIMARY does not point.*SECONDARY does not point/,
    ],
    ['the zone is empty', [], /shop\.example\.com has no A record in Z0SHOPEXAMPLE/],
    ['only another name has a record', [{ ...primary, Name: 'shops.example.com.' }], /has no A record/],
    ['the name has only a TXT record', [{ ...primary, Type: 'TXT' }], /has no A record/],
  ])('doctor rejects the failover records if %s', async (_, sets, what) => {
    const { found } = await records(...sets);
    expect(found).toEqual([expect.stringMatching(new RegExp(`^bad: .*${what.source}`))]);
  });
  test('doctor rejects an AAAA failover record that points to the wrong target', async () => {
    const six = { ...primary, Type: 'AAAA', AliasTarget: alias('other') };
    expect((await records(primary, secondary, six)).found).toEqual([
      expect.stringMatching(/^bad: shop\.example\.com \(AAAA\): PRIMARY does not point/),
      expect.stringMatching(/^warn: shop\.example\.com has AAAA records/),
    ]);
  });
});

describe('the health check', () => {
  test.each<[string, FakeAwsAnswer, RegExp]>([
    ['is not inverted', health({ Inverted: false }), /^bad: the health check .* is not inverted$/],
    ['does not say that it is inverted', health({ Inverted: undefined }), /^bad: .* is not inverted$/],
    ['is empty', {}, /^unknown: the answer of route53:GetHealthCheck .* lacks/],
    [
      'has a longer interval than muster.yaml says',
      health({ RequestInterval: 30 }),
      /^warn: .*probes every 30 s, not 10: /,
    ],
    ['fails later than muster.yaml says', health({ FailureThreshold: 5 }), /^warn: .*has the threshold 5, not 3: /],
    ['is not there', clientError('NoSuchHealthCheck'), /^bad: .*health check/],
  ])('doctor reports a health check that %s', async (_, answer, what) => {
    expect((await looked({ GetHealthCheck: answer })).found).toEqual([expect.stringMatching(what)]);
  });
});

test('doctor and readiness give the same warning for a disabled health check', async () => {
  const { found } = await looked({ GetHealthCheck: health({ Disabled: true }) });
  const what = `the health check ${CHECK} is disabled, so users stay in the standby`;
  expect(found).toEqual([`warn: ${what}`]);
  expect(await getReadinessCheck('health-check').run(createContext(getShop()))).toMatchObject([
    { verdict: 'warn', what },
  ]);
});

describe('the S3 flag’s bucket', () => {
  test.each<[string, Readonly<Record<string, FakeAwsAnswer>>, RegExp]>([
    [
      'is in another region',
      { HeadBucket: redirect('us-east-1') },
      /^bad: the bucket muster-flag-usw2 is in us-east-1, not in us-west-2$/,
    ],
    ['keeps no versions', { GetBucketVersioning: {} }, /^warn: .*keeps no versions$/],
    ['has versioning suspended', { GetBucketVersioning: { Status: 'Suspended' } }, /^warn: .*keeps no versions$/],
    [
      'is not there',
      { HeadBucket: Object.assign(new Error('no'), { name: 'NotFound', $metadata: { httpStatusCode: 404 } }) },
      /^bad: there is no flag bucket muster-flag-usw2/,
    ],
  ])('doctor reports an S3 flag bucket that %s', async (_, answers, what) => {
    expect((await looked(answers)).found).toEqual([expect.stringMatching(what)]);
  });
});

test.each(['ListResourceRecordSets', 'GetHealthCheck', 'HeadBucket'])(
  'doctor reports a finding instead of a pass if %s fails',
  async (name) => {
    for (const error of [timeoutError(), serverError(), clientError('AccessDenied')]) {
      const { found, ok } = await looked({ [name]: error });
      // The check of the record sets reads PRIMARY's health check too.
      expect([found.length, ok]).toEqual([1, name === 'GetHealthCheck' ? 1 : 3]);
    }
  },
);

describe('DNS records of the `record` strategy', () => {
  const { blog } = buildTestConfig().applications;
  const set = (change: object) => ({
    Name: 'blog.example.com.',
    Type: 'A',
    AliasTarget: alias('blog-use2.elb.us-east-2.amazonaws.com.'),
    ...change,
  });
  const judged = (app: ApplicationConfig | undefined, ...ResourceRecordSets: object[]) => {
    if (app === undefined) throw new Error('muster.yaml has no application blog');
    return looked({ ListResourceRecordSets: { ResourceRecordSets } }, app);
  };
  test.each<[string, object, readonly RegExp[]]>([
    ['leads home', {}, []],
    ['leads to the standby', { AliasTarget: alias('blog-usw2.elb.us-west-2.amazonaws.com') }, []],
    [
      'leads elsewhere',
      { AliasTarget: alias('cdn.example.net') },
      [/^bad: blog\.example\.com points to neither target/],
    ],
    ['is one of several', { Weight: 0, SetIdentifier: 'a' }, []],
    [
      'is one of several, and leads elsewhere',
      { Weight: 0, SetIdentifier: 'a', AliasTarget: alias('cdn.example.net') },
      [/^bad: .*none of the record sets.*weight 0 'a'/],
    ],
    [
      'cannot be an alias',
      { MultiValueAnswer: true, SetIdentifier: 'a', AliasTarget: undefined, ResourceRecords: [{ Value: '192.0.2.1' }] },
      [/^bad: .*multivalue/],
    ],
    [
      'is a CNAME',
      { Type: 'CNAME', AliasTarget: undefined, ResourceRecords: [{ Value: 'blog-use2.elb.us-east-2.amazonaws.com' }] },
      [],
    ],
  ])('doctor checks a DNS record that %s', async (_, change, expected) => {
    expect((await judged(blog, set(change))).found).toEqual(expected.map((what) => expect.stringMatching(what)));
  });
  test('doctor ignores the `dualstack.` prefix when it compares load balancer names', async () => {
    const read = parseConfig(EXAMPLE_YAML.replaceAll('target: blog', 'target: dualstack.blog'));
    const app = read.ok ? read.value.config.applications['blog'] : undefined;
    for (const name of ['', 'dualstack.']) {
      const AliasTarget = alias(`${name}blog-use2.elb.us-east-2.amazonaws.com.`);
      expect((await judged(app, set({ AliasTarget }))).found).toEqual([]);
    }
  });
});

test('with the strategy stop, the fix for undeclared AAAA records also creates their pair', async () => {
  const set = { Name: 'shop.example.com.', Type: 'AAAA', TTL: 60, ResourceRecords: [{ Value: '2001:db8::1' }] };
  fakeAws({ ...WELL, ListResourceRecordSets: { ResourceRecordSets: [set] } });
  expect(JSON.stringify(await runDoctor(getShop(), [ipv6Check]))).toMatch(/ipv6: true.*muster setup then/);
});
