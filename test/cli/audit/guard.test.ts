import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { ApiGatewayV2Client, GetApisCommand } from '@aws-sdk/client-apigatewayv2';
import { ECSClient, ListClustersCommand, UpdateServiceCommand } from '@aws-sdk/client-ecs';
import { InvokeCommand, LambdaClient } from '@aws-sdk/client-lambda';
import { ListHostedZonesCommand, Route53Client } from '@aws-sdk/client-route-53';
import { PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { GetSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { expect, onTestFinished, test } from 'vitest';
import { withSharedSignIn } from '../../../cli/access/sign-in.ts';
import { AUDIT_POLICY } from '../../../cli/audit/actions.ts';
import { installGuard } from '../../../cli/audit/guard.ts';
import { createCliClientConfig } from '../../../cli/aws-account.ts';
import { readAllRecordSets } from '../../../core/aws/list-record-sets.ts';
import { removeGuardAfterEach, serve, stubEnvironment } from '../audit-servers.ts';

removeGuardAfterEach();
const REGION = { region: 'us-west-2' };
const ROLE = 'role_arn = arn:aws:iam::111122223333:role/audit';

/** Starts a mock of STS, SSO, ECS and Route 53. Returns its log: each sign-in, and the key of each other call. */
async function openAws(profile = 'keys'): Promise<readonly string[]> {
  const log: string[] = [];
  const url = await serve(async (request, response) => {
    const answer = (entry: string, body: string | object): void => {
      log.push(entry);
      response.end(typeof body === 'string' ? body : JSON.stringify(body));
    };
    const action = new URLSearchParams(await text(request)).get('Action');
    const expiration = Date.now() + 3_600_000;
    const keys = `<AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey><Expiration>${new Date(expiration).toISOString()}</Expiration>`;
    if (action)
      return answer(
        action,
        `<${action}Response><${action}Result><Credentials>${keys}</Credentials></${action}Result></${action}Response>`,
      );
    if (request.url === '/token') return answer('CreateToken', { accessToken: 'new', expiresIn: 3600 });
    if (request.url?.startsWith('/federation'))
      return answer('GetRoleCredentials', {
        roleCredentials: { accessKeyId: 'SSO', secretAccessKey: 's', sessionToken: 't', expiration },
      });
    const body = request.method === 'GET' ? '<Zones><IsTruncated>false</IsTruncated></Zones>' : { clusterArns: [] };
    return answer(/Credential=(\w+)/.exec(request.headers.authorization ?? '')?.[1] ?? '', body);
  });
  const home = mkdtempSync(join(tmpdir(), 'muster-audit-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  mkdirSync(join(home, '.aws/sso/cache'), { recursive: true });
  writeFileSync(join(home, 'token'), 'token');
  writeFileSync(
    join(home, `.aws/sso/cache/${createHash('sha1').update('firm').digest('hex')}.json`),
    JSON.stringify({
      accessToken: 'old',
      expiresAt: '2020-01-01T00:00:00Z',
      clientId: 'c',
      clientSecret: 's',
      refreshToken: 'r',
    }),
  );
  const sections = [
    '[profile keys]\naws_access_key_id = KEYS\naws_secret_access_key = s',
    `[profile role]\n${ROLE}\nsource_profile = keys`,
    `[profile web]\n${ROLE}\nweb_identity_token_file = ${join(home, 'token')}`,
    '[profile sso]\nsso_session = firm\nsso_account_id = 111122223333\nsso_role_name = audit',
    `[sso-session firm]\nsso_region = us-west-2\nsso_start_url = ${url}`,
  ];
  writeFileSync(join(home, 'config'), sections.join('\n'));
  stubEnvironment({
    HOME: home,
    AWS_CONFIG_FILE: join(home, 'config'),
    AWS_SHARED_CREDENTIALS_FILE: join(home, 'none'),
    AWS_PROFILE: profile,
    AWS_ACCESS_KEY_ID: undefined,
    AWS_ENDPOINT_URL: url,
    AWS_EC2_METADATA_DISABLED: 'true',
  });
  return log;
}

test('the audit’s IAM policy allows only Describe, Get and List actions, and IAM’s simulation', () => {
  expect(AUDIT_POLICY.Statement[0].Action.filter((action) => !/:(Describe|Get|List)\w+$/.test(action))).toEqual([
    'iam:SimulatePrincipalPolicy',
  ]);
});

test('the audit may read nothing of API Gateway but the domains and their mappings', async () => {
  expect(AUDIT_POLICY.Statement.filter(({ Action }) => Action.join().includes('apigateway:'))).toMatchObject([
    { Action: ['apigateway:GET'], Resource: 'arn:*:apigateway:*::/domainnames' },
    { Action: ['apigateway:GET'], Resource: 'arn:*:apigateway:*::/domainnames/*/apimappings' },
  ]);
  await openAws();
  installGuard();
  await expect(new ApiGatewayV2Client(REGION).send(new GetApisCommand({}))).rejects.toThrow('was not sent');
});

test('the audit’s read-only guard blocks writes, Lambda invocations and reads of secrets', async () => {
  const log = await openAws();
  const olderClient = new ECSClient(REGION);
  installGuard();
  const calls = [
    olderClient.send(new UpdateServiceCommand({ service: 'web' })),
    new LambdaClient(REGION).send(new InvokeCommand({ FunctionName: 'driver' })),
    new S3Client(REGION).send(new PutObjectCommand({ Bucket: 'flag', Key: 'spare', Body: '' })),
    new SecretsManagerClient(REGION).send(new GetSecretValueCommand({ SecretId: 'headers' })),
  ];
  await Promise.all(calls.map((call) => expect(call).rejects.toThrow('was not sent')));
  expect(log).toEqual([]);
});

test.each([
  ['keys', ['KEYS', 'KEYS']],
  ['role', ['AssumeRole', 'ROLE', 'ROLE']],
  ['web', ['AssumeRoleWithWebIdentity', 'ROLE', 'ROLE']],
  ['sso', ['CreateToken', 'GetRoleCredentials', 'SSO', 'SSO']],
])('the guard lets the `%s` profile sign in, once for all SDK clients', async (profile, expected) => {
  const log = await openAws(profile);
  installGuard();
  await withSharedSignIn(async () => {
    for (const region of ['us-west-2', 'us-east-1'])
      await new ECSClient(createCliClientConfig(region)).send(new ListClustersCommand({}));
  });
  expect(log).toEqual(expected);
});

test('the audit applies one Route 53 rate limit across the clients of all regions', async () => {
  await openAws();
  installGuard();
  const start_ms = Date.now();
  const regions = ['us-west-2', 'us-east-1', 'eu-west-1'];
  await Promise.all(regions.map((region) => new Route53Client({ region }).send(new ListHostedZonesCommand({}))));
  expect(Date.now() - start_ms).toBeGreaterThan(950);
});

test('the audit stops calling an action after three oversized responses', async () => {
  await openAws();
  const endpoint = await serve((_, response) => {
    const flood = (): boolean => response.write(Buffer.alloc(2 ** 20, ' '));
    response.on('drain', flood);
    flood();
  });
  const guard = installGuard({ isPaced: false });
  for (const why of ['16 MB', '16 MB', '16 MB', 'earlier answers'])
    await expect(new ECSClient({ ...REGION, endpoint }).send(new ListClustersCommand({}))).rejects.toThrow(why);
  expect(guard.calls).toEqual({ 'ecs:ListClusters': 3 });
});

test('listing the record sets of one name fails after 50 pages', async () => {
  let pageCount = 0;
  const readPage = async () => (++pageCount < 500 ? { NextRecordName: 'a.test', NextRecordType: 'A' } : {});
  await expect(readAllRecordSets('Z1', 'a.test', readPage)).rejects.toThrow('more than 50 pages');
});
