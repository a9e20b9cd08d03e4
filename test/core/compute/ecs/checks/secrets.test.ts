import { expect, test } from 'vitest';
import { ReadError } from '../../../../../core/checks/check.ts';
import { secretsCheck } from '../../../../../core/compute/ecs/checks/secrets.ts';
import { HEALTHY_ANSWERS } from '../../../readiness/healthy.ts';
import { runCheckWith } from '../../../readiness/world.ts';

const SHARED_KEY = 'arn:aws:kms:us-west-2:999988887777:key/1';
const showKey = (KeyState: string) => ({ KeyMetadata: { KeyState } });
const deny = (): never => {
  throw new ReadError('denied', 'key', 'it is denied', 'allow it');
};

test.each([
  [
    'is marked for deletion',
    { DeletedDate: new Date(0) },
    showKey('Enabled'),
    'aws secretsmanager restore-secret --region us-west-2 --secret-id shop',
  ],
  ['has a disabled key', {}, showKey('Disabled'), 'aws kms enable-key --region us-west-2 --key-id key-1'],
  [
    'has a disabled key of another account',
    { ARN: 'arn:aws:secretsmanager:us-west-2:111122223333:secret:shop-AbCdEf', KmsKeyId: SHARED_KEY },
    showKey('Disabled'),
    `with credentials of account 999988887777: aws kms enable-key --region us-west-2 --key-id ${SHARED_KEY}`,
  ],
  ['has a working key', {}, showKey('Enabled'), undefined],
  ['has a key that Muster may not read', {}, deny, undefined],
])('judges a secret that %s', async (_, change, key, fix) => {
  const secret = { Name: 'shop', KmsKeyId: 'key-1', ...change };
  const outcomes = await runCheckWith(secretsCheck, {
    ...HEALTHY_ANSWERS,
    'secretsmanager:DescribeSecret': secret,
    'kms:DescribeKey': key,
  });
  expect(outcomes.find(({ verdict }) => verdict !== 'pass')).toEqual(
    fix && expect.objectContaining({ verdict: 'fail', fix }),
  );
});

test('a key that KMS does not describe in time is not checked, and its earlier failure stays', async () => {
  const outcomes = await runCheckWith(secretsCheck, {
    ...HEALTHY_ANSWERS,
    'secretsmanager:DescribeSecret': { Name: 'shop', KmsKeyId: 'key-1' },
    'kms:DescribeKey': () => {
      throw new ReadError('silent', 'kms@us-west-2', 'it does not answer', 'wait');
    },
  });
  expect(outcomes[0]).toEqual({
    verdict: 'pass',
    notChecked: 'the key of the secret shop in us-west-2',
    skippedIdPrefix: 'key shop',
  });
});

test('a registry’s secret that is marked for deletion fails, because no task can start', async () => {
  const container = { name: 'web', image: 'web:1', repositoryCredentials: { credentialsParameter: 'hub' } };
  const [outcome] = await runCheckWith(secretsCheck, {
    ...HEALTHY_ANSWERS,
    'ecs:DescribeTaskDefinition': { taskDefinition: { containerDefinitions: [container] } },
    'secretsmanager:DescribeSecret': { Name: 'hub', DeletedDate: new Date(0) },
  });
  expect(outcome).toMatchObject({
    verdict: 'fail',
    fix: 'aws secretsmanager restore-secret --region us-west-2 --secret-id hub',
  });
});
