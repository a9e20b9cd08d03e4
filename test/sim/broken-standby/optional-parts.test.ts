import type { ContainerDefinition } from '@aws-sdk/client-ecs';
import { expect, test } from 'vitest';
import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import { type CheckContext, type CheckOutcome, type ReadAws, ReadError, warn } from '../../../core/checks/check.ts';
import { EMPTY_READINESS } from '../../../core/events/readiness.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import { applyCheckResults } from '../../../core/readiness/ready.ts';
import { findHoldingFinding } from '../../../core/watch/armed/holding-findings.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import { type Account, type AccountSetup, checkAccount, EC2 } from './account.ts';

const ACCOUNT_ID = '111122223333';
const toArn = (service: string, resource: string, account = ACCOUNT_ID) =>
  `arn:aws:${service}:${STANDBY}:${account}:${resource}`;
const withContainer = (container: ContainerDefinition, plant?: (account: Account) => unknown): AccountSetup => ({
  plant: (account) => {
    account.setContainer(container, { executionRoleArn: `arn:aws:iam::${ACCOUNT_ID}:role/shop-tasks` });
    return plant?.(account);
  },
});
const logWith = (valueFrom: string): ContainerDefinition => ({
  logConfiguration: { logDriver: 'splunk', secretOptions: [{ name: 'splunk-token', valueFrom }] },
});
const pullWith = (credentialsParameter: string) => ({ repositoryCredentials: { credentialsParameter } });
const SECRET_ARN = toArn('secretsmanager', 'secret:token');
const createSecret = ({ call }: Account) =>
  call('secrets-manager', 'CreateSecret', { Name: 'token', SecretString: 'a' });
const createParameter = ({ ssm }: Account) => ssm.seedParameter(STANDBY, '/logs/token', new Date(0));

const withFilesIn = (region: string) =>
  withContainer({ environmentFiles: [{ type: 's3', value: 'arn:aws:s3:::settings/shop/web.env' }] }, ({ s3 }) =>
    s3.seedBucket({ name: 'settings', region }),
  );
const withAddresses = (AvailableIpAddressCount: number): AccountSetup => ({
  config: (config) => {
    const changed = EC2(config);
    Object.assign(changed.applications['shop']?.drill ?? {}, { isolate: { subnets: ['subnet-a'] } });
    return changed;
  },
  plant: ({ ec2 }) =>
    ec2.seedNetwork(STANDBY, {
      subnets: [{ SubnetId: 'subnet-a', VpcId: 'vpc-a', AvailabilityZone: `${STANDBY}a`, AvailableIpAddressCount }],
    }),
});

const PARTS: readonly [finds: string, id: ReadinessCheckId, action: string, AccountSetup, sound: AccountSetup][] = [
  ['have no addresses for', 'zones', 'ec2:DescribeSubnets', withAddresses(0), withAddresses(4_000)],
  [
    `in the bucket settings in ${HOME}`,
    'home-references',
    's3:GetEncryptionConfiguration',
    withFilesIn(HOME),
    withFilesIn(STANDBY),
  ],
  [
    'for the log driver of web does not exist',
    'secrets',
    'secretsmanager:DescribeSecret',
    withContainer(logWith(`${SECRET_ARN}:key::`)),
    withContainer(logWith(`${SECRET_ARN}:key::`), createSecret),
  ],
  [
    'the secret token for the registry of web does not exist',
    'secrets',
    'secretsmanager:DescribeSecret',
    withContainer(pullWith('token')),
    withContainer(pullWith('token'), createSecret),
  ],
  [
    'the parameter /logs/token for the log driver of web does not exist',
    'secrets',
    'ssm:DescribeParameters',
    withContainer(logWith(toArn('ssm', 'parameter/logs/token'))),
    withContainer(logWith('/logs/token:2'), createParameter),
  ],
];

const listProblems = (outcomes: readonly CheckOutcome[]) => outcomes.filter(({ verdict }) => verdict !== 'pass');
const runCheck = (id: ReadinessCheckId, setup: AccountSetup) => checkAccount(setup, getReadinessCheck(id).run);

test.each(PARTS)('"%s" is found, and the sound set-up passes', async (finds, id, _, broken, sound) => {
  const problems = listProblems(await runCheck(id, broken));
  expect(problems).toContainEqual(expect.objectContaining({ what: expect.stringContaining(finds) }));
  // A group that lacks addresses still runs some instances. Without any other of these parts, no task starts.
  expect(new Set(problems.map(({ verdict }) => verdict))).toEqual(new Set([id === 'zones' ? 'warn' : 'fail']));

  const outcomes = await runCheck(id, sound);
  expect(listProblems(outcomes)).toEqual([]);
  expect(JSON.stringify(outcomes)).not.toMatch(/"the (subnets|region|secret|parameter) /);
});

test.each(PARTS)('a failed read for "%s" holds nothing new, and keeps no other finding', (_, id, action, broken) =>
  checkAccount(broken, async (context) => {
    const { app, now } = context;
    const run = async (changes: Partial<CheckContext>) => getReadinessCheck(id).run({ ...context, ...changes });
    const outcomes = await run({});
    const repaired = warn('repaired', 'another finding of the check', '');
    const before = applyCheckResults(EMPTY_READINESS, new Map([[id, [...outcomes, repaired]]]), now, now);
    const ownIds = before.findings.map((finding) => finding.id).filter((findingId) => findingId !== 'repaired');

    for (const why of ['denied', 'silent', 'nonsense'] as const) {
      const read: ReadAws = async (request) => {
        // The other reads of this action belong to the secrets that become variables.
        if (request.action !== action || !request.isIsolated) return context.read(request);
        throw new ReadError(why, `${action}@${STANDBY}`, 'no', '');
      };
      const after = applyCheckResults(before, new Map([[id, await run({ read })]]), now, now);

      expect(after.findings.map((finding) => finding.id)).toEqual(why === 'silent' ? ownIds : []);
      expect(after.notChecked).toContainEqual(expect.stringMatching(/^the (subnets|region|secret|parameter) /));
      const heldBefore = findHoldingFinding(app, before.findings)?.id;
      expect(findHoldingFinding(app, after.findings)?.id).toBe(why === 'silent' ? heldBefore : undefined);
    }
  }),
);

test.each<[string, ReadinessCheckId, AccountSetup]>([
  ['environment files in a third region', 'home-references', withFilesIn('eu-west-1')],
  ['a parameter that another account shares', 'secrets', withContainer(logWith(toArn('ssm', 'parameter/a', '9')))],
  ['a secret in a third region', 'secrets', withContainer(pullWith(SECRET_ARN.replace(STANDBY, 'eu-west-1')))],
])('Muster does not warn of %s', async (_, id, setup) => {
  expect(listProblems(await runCheck(id, setup))).toEqual([]);
});
