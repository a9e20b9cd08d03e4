import { afterEach, describe, expect, test, vi } from 'vitest';
import { formatRoutingPolicy } from '../../../../core/aws/record-sets.ts';
import { observeAlarms } from '../../../../lambdas/aws/alarms.ts';
import { observeRecordSets, writeRecordSets } from '../../../../lambdas/aws/records.ts';
import { getClientOptions } from '../../../../lambdas/base/client-options.ts';
import { STANDARD_RETRY } from '../../../../lambdas/base/clients.ts';
import { deleteFlag, isFlagSet, setFlag } from '../../../../lambdas/traffic/stop/flag.ts';
import { isHealthCheckPinned, pinHealthCheck } from '../../../../lambdas/traffic/stop/pin.ts';
import { getShop } from '../../../core/fixture.ts';
import { clientError, type FakeAwsAnswer, fakeAws, serverError, timeoutError } from '../../aws.ts';

afterEach(() => vi.restoreAllMocks());

const reach = getClientOptions({}, STANDARD_RETRY);
const APP = getShop();

describe('alarms', () => {
  const alarm = (AlarmName: string, StateValue?: string) => ({ AlarmName, StateValue });
  const seen = async (answer: FakeAwsAnswer, names = ['a', 'b', 'c']) => {
    const calls = fakeAws({ DescribeAlarms: answer });
    return { calls, alarms: await observeAlarms('us-west-2', reach, names) };
  };
  test('counts metric and composite alarms as firing only in the ALARM state', async () => {
    const { calls, alarms } = await seen({
      MetricAlarms: [alarm('a', 'ALARM'), alarm('b', 'INSUFFICIENT_DATA')],
      CompositeAlarms: [alarm('c', 'ALARM')],
    });
    expect(alarms).toEqual({ firingNames: ['a', 'c'], missingNames: [] });
    expect(calls).toEqual([
      {
        name: 'DescribeAlarms',
        region: 'us-west-2',
        input: { AlarmNames: ['a', 'b', 'c'], AlarmTypes: ['MetricAlarm', 'CompositeAlarm'], MaxRecords: 100 },
      },
    ]);
  });
  test('reports alarms that do not exist as missing', async () => {
    expect((await seen({ MetricAlarms: [alarm('a', 'OK')] })).alarms).toEqual({
      firingNames: [],
      missingNames: ['b', 'c'],
    });
    expect((await seen({})).alarms.missingNames).toEqual(['a', 'b', 'c']);
  });
  test.each([serverError(), timeoutError(), clientError('AccessDenied')])(
    'throws when DescribeAlarms fails (%s)',
    async (error) => {
      await expect(seen(error)).rejects.toBe(error);
    },
  );
  test('does not call CloudWatch when no alarms are configured', async () => {
    const { calls, alarms } = await seen({}, []);
    expect([calls, alarms]).toEqual([[], { firingNames: [], missingNames: [] }]);
  });
});

describe('the Route 53 health check override', () => {
  const pinned = (HealthCheckConfig: object | undefined) => {
    fakeAws({ GetHealthCheck: HealthCheckConfig === undefined ? {} : { HealthCheck: { HealthCheckConfig } } });
    return isHealthCheckPinned({}, 'hc-1');
  };
  test.each<[object | undefined, boolean]>([
    [{ Disabled: true, Inverted: true }, true],
    // A disabled check counts as healthy, so PRIMARY would point home for ever.
    [{ Disabled: true, Inverted: false }, false],
    [{ Disabled: true }, false],
    // Inverted alone watches, and is what the flag turns.
    [{ Disabled: false, Inverted: true }, false],
    [{ Inverted: true }, false],
    [{}, false],
    [undefined, false],
  ])('a health check with %j counts as forced unhealthy: %s', async (config, holds) => {
    expect(await pinned(config)).toBe(holds);
  });
  test('forces a health check unhealthy by setting Disabled and Inverted', async () => {
    const calls = fakeAws({ UpdateHealthCheck: {} });
    await pinHealthCheck({}, 'hc-1');
    expect(calls).toEqual([
      {
        name: 'UpdateHealthCheck',
        region: 'us-east-1',
        input: { HealthCheckId: 'hc-1', Disabled: true, Inverted: true },
      },
    ]);
  });
  test.each([timeoutError(), serverError()])('throws when GetHealthCheck fails (%s)', async (error) => {
    fakeAws({ GetHealthCheck: error });
    await expect(isHealthCheckPinned({}, 'hc-1')).rejects.toBe(error);
  });
});

describe('the S3 flag', () => {
  const FLAG = { bucket: 'b', key: 'k' };
  const stands = (answer: FakeAwsAnswer) => {
    fakeAws({ HeadObject: answer });
    return isFlagSet({}, 'us-west-2', FLAG);
  };
  test('treats the S3 flag as absent on NotFound or NoSuchKey', async () => {
    expect(await stands({})).toBe(true);
    expect(await stands(clientError('NotFound'))).toBe(false);
    expect(await stands(clientError('NoSuchKey'))).toBe(false);
  });
  test.each([clientError('Forbidden'), clientError('NoSuchBucket'), serverError('NotFound'), timeoutError()])(
    'reading the S3 flag throws on %s',
    async (error) => {
      await expect(stands(error)).rejects.toBe(error);
    },
  );
  test('writes and deletes the S3 flag at its configured bucket and key', async () => {
    const calls = fakeAws({ PutObject: {}, DeleteObject: {} });
    await setFlag({}, 'us-west-2', FLAG, 'promote-shop-1');
    await deleteFlag({}, 'us-west-2', FLAG);
    expect(calls).toEqual([
      {
        name: 'PutObject',
        region: 'us-west-2',
        input: { Bucket: 'b', Key: 'k', Body: 'promote-shop-1', ContentType: 'text/plain' },
      },
      { name: 'DeleteObject', region: 'us-west-2', input: { Bucket: 'b', Key: 'k' } },
    ]);
  });
});

describe('record sets', () => {
  const app = { ...APP, traffic: { ...APP.traffic, names: ['WWW.shop.example.com'] } };
  const alias = (Name: string, Type: string, DNSName: string, more: object = {}) => ({
    Name,
    Type,
    AliasTarget: { DNSName, HostedZoneId: 'Z', EvaluateTargetHealth: false },
    ...more,
  });
  const seen = async (sets: readonly object[] | undefined) => {
    const calls = fakeAws({ ListResourceRecordSets: { ResourceRecordSets: sets } });
    return { calls, found: await observeRecordSets(app) };
  };
  test('returns only the A, AAAA and CNAME records of the configured names', async () => {
    const { calls, found } = await seen([
      alias('Shop.Example.com.', 'A', 'dualstack.shop-use1.elb.us-east-1.amazonaws.com.'),
      { Name: 'shop.example.com.', Type: 'TXT', ResourceRecords: [{ Value: 'x' }] },
      { Name: 'shop.example.com.', Type: 'CNAME', ResourceRecords: [{ Value: 'Elsewhere.example.com.' }, {}] },
      alias('shopping.example.com.', 'A', 'other'),
      alias('www.shop.example.com.', 'AAAA', 'w'),
      { Type: 'A' },
    ]);
    expect(found.map(({ name, type, target }) => [name, type, target])).toEqual([
      ['shop.example.com', 'A', 'shop-use1.elb.us-east-1.amazonaws.com'],
      ['shop.example.com', 'CNAME', 'elsewhere.example.com., '],
      ['www.shop.example.com', 'AAAA', 'w'],
    ]);
    expect(calls).toEqual(
      ['shop.example.com', 'WWW.shop.example.com'].map((StartRecordName) => ({
        name: 'ListResourceRecordSets',
        region: 'us-east-1',
        input: { HostedZoneId: 'Z0SHOPEXAMPLE', StartRecordName, MaxItems: 100 },
      })),
    );
  });
  test('reads every page of a name’s record sets', async () => {
    const next = { IsTruncated: true, NextRecordType: 'AAAA', NextRecordIdentifier: 'DE' };
    const calls = fakeAws({
      ListResourceRecordSets: ({ StartRecordType }: { StartRecordType?: string }) => ({
        ResourceRecordSets: [alias('shop.example.com.', StartRecordType ?? 'A', 'shop-use1')],
        ...next,
        NextRecordName: StartRecordType === undefined ? 'shop.example.com.' : 'till.example.com.',
      }),
    });
    const found = await observeRecordSets({ ...app, traffic: { ...app.traffic, names: [] } });
    expect(found.map(({ type }) => type)).toEqual(['A', 'AAAA']);
    expect(calls[1]?.input).toMatchObject({ StartRecordType: 'AAAA', StartRecordIdentifier: 'DE' });
  });
  test('returns an empty list when Route 53 has no record sets', async () => {
    expect((await seen([])).found).toEqual([]);
    expect((await seen(undefined)).found).toEqual([]);
  });
  test.each<[object, string | undefined]>([
    [{}, undefined],
    [{ Failover: 'PRIMARY', SetIdentifier: 'a' }, 'failover PRIMARY'],
    // 0 is a weight: this set gets no traffic, and others may.
    [{ Weight: 0, SetIdentifier: 'a' }, 'weight 0'],
    [{ Region: 'us-east-1' }, 'latency us-east-1'],
    [{ GeoLocation: {} }, 'geolocation'],
    [{ GeoProximityLocation: {} }, 'geoproximity'],
    [{ MultiValueAnswer: false }, 'multivalue answer'],
    [{ CidrRoutingConfig: {} }, 'IP-based'],
    [{ SetIdentifier: 'a' }, 'a routing policy that Muster does not know'],
  ])('a record set with %j has the routing policy %s', (set, routing) => {
    expect(formatRoutingPolicy({ Name: 'n', Type: 'A', ...set } as Parameters<typeof formatRoutingPolicy>[0])).toBe(
      routing,
    );
  });

  test('upserts complete record sets in one change batch', async () => {
    const calls = fakeAws({ ChangeResourceRecordSets: { ChangeInfo: { Id: '/change/C1' } } });
    const sets = [
      alias('shop.example.com.', 'A', 'shop-usw2', { Weight: 70, SetIdentifier: 'a', HealthCheckId: 'h' }),
      { Name: 'www.shop.example.com.', Type: 'CNAME', TTL: 60, ResourceRecords: [{ Value: 'shop-usw2' }] },
    ];
    const moves = sets.map((after) => ({ before: alias('x', 'A', 'shop-use1'), after }));
    expect(await writeRecordSets(app, moves)).toBe('/change/C1');
    expect(calls.map(({ region, input }) => [region, input['HostedZoneId']])).toEqual([['us-east-1', 'Z0SHOPEXAMPLE']]);
    const [batch] = calls.map(({ input }) => input['ChangeBatch'] as { Changes: object[] });
    expect(batch?.Changes).toEqual(sets.map((ResourceRecordSet) => ({ Action: 'UPSERT', ResourceRecordSet })));
  });
});
