import assert from 'node:assert/strict';
import { CloudTrail } from '@aws-sdk/client-cloudtrail';
import { EC2 } from '@aws-sdk/client-ec2';
import { S3 } from '@aws-sdk/client-s3';
import { WAFV2 } from '@aws-sdk/client-wafv2';
import type { Config } from '../../core/base/config/schema.ts';
import { PROTECTION_CHECK_IDS } from '../../core/base/readiness-ids.ts';
import { hasPassed } from '../../core/checks/check.ts';
import { getReadinessCheck } from '../../core/readiness/checks.ts';
import { createCachedReader } from '../../lambdas/checks/cached-reader.ts';
import { createSdkReader } from '../../lambdas/checks/sdk-reader.ts';
import { buildWebAcl } from '../../sandbox/world/seed-protection.ts';
import { type Account, HOME, STANDBY } from './account.ts';

/** Returns a line for each finding of the checks of protection, and for each check that passes. */
async function runChecks(account: Account, { applications: fleet }: Config): Promise<readonly string[]> {
  const { shop: app } = fleet;
  assert.ok(app);
  const { read } = createCachedReader({
    send: createSdkReader((region) => account.getOptions(region)),
    rateLimiter: null,
    deadline_ms: Number.POSITIVE_INFINITY,
    suggestPermissionFix: () => '',
    suggestRetry: () => '',
  });
  const lines = new Set<string>();
  for (const id of PROTECTION_CHECK_IDS) {
    const outcomes = await getReadinessCheck(id).run({
      appName: 'shop',
      app,
      fleet,
      read,
      now: new Date().toISOString(),
    });
    if (hasPassed(outcomes)) lines.add(`pass: ${id}`);
    for (const { verdict, what } of outcomes) if (verdict !== 'pass') lines.add(`${verdict}: ${what}`);
  }
  return [...lines];
}

/** Gives a region a web ACL, a trail and a flow log. None of them shows in a plan of Terraform. */
async function protect(account: Account, region: string): Promise<void> {
  const options = account.getOptions(region);
  const [{ LoadBalancerArn: ResourceArn = '', VpcId = '' } = {}] = await account.listBalancers(region);
  const { Name, DefaultAction, VisibilityConfig, Rules } = buildWebAcl(ResourceArn);
  const waf = new WAFV2(options);
  const { Summary } = await waf.createWebACL({ Name, DefaultAction, VisibilityConfig, Rules, Scope: 'REGIONAL' });
  await waf.associateWebACL({ ResourceArn, WebACLArn: Summary?.ARN });
  const Bucket = `logs-${region}`;
  await new S3({ ...options, forcePathStyle: true }).createBucket({ Bucket });
  await new CloudTrail(options).createTrail({ Name, S3BucketName: Bucket });
  await new CloudTrail(options).startLogging({ Name });
  await new EC2(options).createFlowLogs({
    ResourceType: 'VPC',
    ResourceIds: [VpcId],
    TrafficType: 'ALL',
    LogDestinationType: 's3',
    LogDestination: `arn:aws:s3:::${Bucket}`,
  });
}

/** Plants a difference for each check, and then makes the regions equal again. */
export async function checkProtection(account: Account, config: Config): Promise<void> {
  const allPass = PROTECTION_CHECK_IDS.map((id) => `pass: ${id}`);
  assert.deepEqual(await runChecks(account, config), allPass);
  const [balancer] = await account.listBalancers(STANDBY);
  const ec2 = new EC2(account.getOptions(STANDBY));
  const ssh = {
    GroupId: balancer?.SecurityGroups?.[0],
    IpPermissions: [{ IpProtocol: 'tcp', FromPort: 22, ToPort: 22, IpRanges: [{ CidrIp: '0.0.0.0/0' }] }],
  };
  await protect(account, HOME);
  await ec2.authorizeSecurityGroupIngress(ssh);
  const found = await runChecks(account, config).finally(() => ec2.revokeSecurityGroupIngress(ssh));
  assert.deepEqual(found, [
    `warn: the load balancer in ${STANDBY} has no web ACL. Home’s has shop-${HOME}, with 4 rules`,
    `warn: the load balancer shop-${STANDBY} in ${STANDBY} has inbound tcp 22 from everyone (0.0.0.0/0), which home lacks`,
    `warn: CloudTrail in ${STANDBY} lacks a trail that logs, which home has`,
    `warn: the VPC ${balancer?.VpcId} in ${STANDBY} lacks a working flow log, which home has`,
  ]);
  await protect(account, STANDBY);
  assert.deepEqual(await runChecks(account, config), allPass);
}
