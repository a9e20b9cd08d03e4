import { expect, test } from 'vitest';
import { createBareWorld, HOME, STANDBY } from '../../../../test/sandbox/world/bare-world.ts';

const { world, play } = createBareWorld();
const ANA = { name: 'person:ana', region: undefined };
const signed = (region: string, service: string) =>
  `AWS4-HMAC-SHA256 Credential=AKID/20261120/${region}/${service}/aws4_request`;
const invoke = (region: string, service: string, action: string, input: object): Promise<object> =>
  play(world.endpoint.invoke(region, service, action, input, ANA));

/** As any client sends it. */
async function send(url: string, authorization: string, headers: Readonly<Record<string, string>> = {}, text = '') {
  const method = text === '' ? 'GET' : 'POST';
  const request = { method, url: new URL(url), headers: { ...headers, authorization }, body: Buffer.from(text) };
  const answer = await play(world.endpoint.handle(request, ANA));
  return { status: answer.status, headers: answer.headers, text: new TextDecoder().decode(answer.body) };
}

test('S3 names a bucket’s region to a caller in another one', async () => {
  const answer = await send(`https://muster-flag-usw2.s3.${HOME}.amazonaws.com/?list-type=2`, signed(HOME, 's3'));
  expect([answer.status, answer.headers['x-amz-bucket-region']]).toEqual([301, STANDBY]);
  expect(answer.text).toContain('<Code>PermanentRedirect</Code>');
});

test('an unknown region is rejected with each protocol’s own error', async () => {
  const region = 'us-moon-1';
  const said = 'Credential should be scoped to a valid region.';
  const rds = await send('http://127.0.0.1/', signed(region, 'rds'), {}, 'Action=DescribeEvents&Version=2014-10-31');
  expect([rds.status, rds.text]).toEqual([403, expect.stringContaining(said)]);
  const target = { 'x-amz-target': 'DynamoDB_20120810.ListTables' };
  const dynamodb = await send('http://127.0.0.1/', signed(region, 'dynamodb'), target, '{}');
  expect(JSON.parse(dynamodb.text)).toMatchObject({ __type: 'InvalidSignatureException', message: said });
});

test('ListObjectVersions rejects VersionIdMarker without KeyMarker', async () => {
  const input = { Bucket: 'muster-flag-usw2', VersionIdMarker: 'a' };
  await expect(invoke(STANDBY, 's3', 'ListObjectVersions', input)).rejects.toMatchObject({
    code: 'InvalidArgument',
    message: 'A version-id marker cannot be specified without a key marker.',
  });
});

test('CreateDBCluster uses a default engine version when none is given', async () => {
  const account = { MasterUsername: 'ana', MasterUserPassword: 'abcdefgh1' };
  const input = { DBClusterIdentifier: 'new', Engine: 'aurora-postgresql', ...account };
  expect(await invoke(STANDBY, 'rds', 'CreateDBCluster', input)).toMatchObject({
    DBCluster: { EngineVersion: '16.6' },
  });
});

const alias = (DNSName: string) => ({
  AliasTarget: { HostedZoneId: 'Z1H1FL5HABSF5', DNSName, EvaluateTargetHealth: true },
});
const values = (...list: string[]) => ({ TTL: 60, ResourceRecords: list.map((Value) => ({ Value })) });
const BALANCER = 'dualstack.shop-usw2.elb.us-west-2.amazonaws.com';

test.each([
  ['an alias with a time to live', { TTL: 60, ...alias(BALANCER) }, 'but found more than one'],
  ['an alias to no load balancer', alias('none.elb.us-west-2.amazonaws.com'), 'but that target was not found'],
  [
    'an alias to a name of another region',
    alias('shop-use1.elb.us-east-1.amazonaws.com'),
    'not lie within the target zone',
  ],
  ['an alias to a name that is not of AWS', alias('www.example.org'), 'not lie within the target zone'],
  [
    'an address that is none',
    values('192.0.2.1', '256.1.1.1'),
    "ARRDATAIllegalIPv4Address (Value is not a valid IPv4 address) encountered with '256.1.1.1'",
  ],
  ['a long label', { Name: `${'a'.repeat(64)}.example.com`, ...values('192.0.2.1') }, 'Domain label is too long'],
])('Route 53 refuses %s', async (_what, record, message) => {
  const ResourceRecordSet = { Name: 'a.example.com', Type: 'A', ...record };
  const input = { HostedZoneId: 'Z0SHOPEXAMPLE', ChangeBatch: { Changes: [{ Action: 'UPSERT', ResourceRecordSet }] } };
  await expect(invoke(HOME, 'route-53', 'ChangeResourceRecordSets', input)).rejects.toMatchObject({
    message: expect.stringContaining(message),
  });
});

test.each([
  ['an invalid port', { Port: 70_000 }],
  ['an invalid host name', { FullyQualifiedDomainName: 'not a host' }],
  ['a host that it cannot probe', { FullyQualifiedDomainName: 'slack.com' }],
])('UpdateHealthCheck rejects %s without crashing the simulation', async (_what, change) => {
  const input = { HealthCheckId: '5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f', ...change };
  await expect(invoke(HOME, 'route-53', 'UpdateHealthCheck', input)).rejects.toMatchObject({ name: 'AwsError' });
  await play(world.clock.sleep(60_000));
});
