import { expect, test } from 'vitest';
import { listNotChecked, ReadError, type ReadinessCheck, type ReadRequest } from '../../../../../core/checks/check.ts';
import { executionRolesCheck } from '../../../../../core/compute/ecs/checks/execution-roles.ts';
import { HEALTHY_ANSWERS } from '../../../readiness/healthy.ts';
import { type Answers, runCheckWith } from '../../../readiness/world.ts';

const ROLE = 'arn:aws:iam::111122223333:role/apps/tasks';
const SECRET = 'arn:aws:secretsmanager:REGION:111122223333:secret:key';
const PARAMETER = 'arn:aws:ssm:REGION:111122223333:parameter/shop/mode';
const FOREIGN_SECRET = 'arn:aws:secretsmanager:REGION:999988887777:secret:key-GhIjKl';
const withSecrets = (...references: string[]) => ({
  secrets: references.map((valueFrom, index) => ({ name: `V${index}`, valueFrom })),
});

interface Setup {
  readonly atHome?: object;
  readonly denies?: RegExp;
  readonly missingKeys?: readonly string[];
  readonly role?: string;
  readonly answers?: Answers;
}

/** Both sides share a role, which by default may read nothing in the standby. */
async function judge(
  container: object,
  { atHome = container, denies = /us-west-2/, missingKeys = [], role = ROLE, answers }: Setup = {},
) {
  const outcomes = await runCheckWith(executionRolesCheck, {
    ...HEALTHY_ANSWERS,
    'ecs:DescribeTaskDefinition': ({ region }: ReadRequest<unknown>) => {
      const own = JSON.stringify({ name: 'web', image: 'web:1', ...(region === 'us-west-2' ? container : atHome) });
      return {
        taskDefinition: {
          executionRoleArn: role,
          containerDefinitions: [JSON.parse(own.replaceAll('REGION', region))],
        },
      };
    },
    'iam:GetRole': { Role: { Arn: ROLE } },
    'secretsmanager:DescribeSecret': ({ region, input }: ReadRequest<unknown>) => {
      expect(input['SecretId']).toMatch(/key(-AbCdEf)?$/);
      return { ARN: `${SECRET.replace('REGION', region)}-AbCdEf` };
    },
    'iam:SimulatePrincipalPolicy': ({ input }: ReadRequest<unknown>) => {
      expect(input['PolicySourceArn']).toBe(ROLE);
      return {
        EvaluationResults: (input['ResourceArns'] as string[]).map((arn) => ({
          EvalResourceName: arn,
          EvalDecision: denies.test(arn) ? 'implicitDeny' : 'allowed',
          MissingContextValues: missingKeys,
        })),
      };
    },
    ...answers,
  });
  return {
    outcomes,
    finding: outcomes.find(({ verdict }) => verdict !== 'pass'),
    notChecked: listNotChecked(outcomes).join(),
  };
}

test.each([
  ['a JSON key of a secret', withSecrets(`${SECRET}-AbCdEf:password::`), `GetSecretValue on ${SECRET}-AbCdEf`],
  ['a partial ARN', withSecrets(`${SECRET}:password::`), `${SECRET}-AbCdEf`],
  ['a secret of another account', withSecrets(FOREIGN_SECRET), FOREIGN_SECRET],
  ['a parameter’s name and version', withSecrets('/shop/mode:3'), `ssm:GetParameters on ${PARAMETER}`],
  ['a parameter’s ARN', withSecrets(PARAMETER), PARAMETER],
  ['a registry’s password', { repositoryCredentials: { credentialsParameter: 'key' } }, `${SECRET}-AbCdEf`],
  ['a log driver’s secret', { logConfiguration: { secretOptions: withSecrets(SECRET).secrets } }, `${SECRET}-AbCdEf`],
  [
    'an image',
    { image: '111122223333.dkr.ecr.REGION.amazonaws.com/shop/web:1' },
    'arn:aws:ecr:REGION:111122223333:repository/shop/web',
  ],
])('the check warns only if the role may read %s at home alone', async (_, container, grant) => {
  expect((await judge(container)).finding).toMatchObject({
    verdict: 'warn',
    what: expect.stringContaining('Resource policies and key policies were not judged'),
    fix: expect.stringContaining(`${grant.replace('REGION', 'us-west-2')}. `),
  });
  expect(await judge(container, { denies: /nothing/ })).toMatchObject({ finding: undefined, notChecked: '' });
});

test('a role may be given by its name', async () => {
  expect((await judge(withSecrets(SECRET), { role: 'tasks' })).finding?.verdict).toBe('warn');
});

test('a parameter that both sides are denied hides no other', async () => {
  expect(await judge(withSecrets('shared', 'own'), { denies: /shared|us-west-2/ })).toMatchObject({
    finding: { fix: expect.stringMatching(/tasks ssm:GetParameters on \S+\/own\. /) },
    notChecked: expect.stringContaining('also denies home'),
  });
});

test('a missing condition key hides no warning if home is allowed without it', async () => {
  expect(await judge(withSecrets(SECRET), { missingKeys: ['kms:ViaService'] })).toMatchObject({
    finding: { verdict: 'warn', what: expect.stringContaining('nor were conditions on kms:ViaService') },
    notChecked: '',
  });
});

test.each<[string, Setup]>([
  ['also denies home', { denies: /./ }],
  ['depends on aws:SourceVpce', { missingKeys: ['aws:SourceVpce'] }],
  ['depends on kms:ViaService', { denies: /./, missingKeys: ['kms:ViaService'] }],
  ['home has no such call', { atHome: withSecrets(FOREIGN_SECRET) }],
  ['nonsense', { answers: { 'iam:SimulatePrincipalPolicy': { EvaluationResults: [] } } }],
])('a doubtful answer is not checked: %s', async (why, setup) => {
  expect(await judge(withSecrets(SECRET), setup)).toMatchObject({
    finding: undefined,
    notChecked: expect.stringContaining(why),
  });
});

test.each(['denied', 'silent', 'absent'] as const)('a simulation that is %s is not checked', async (why) => {
  const refuse = (): never => {
    throw new ReadError(why, 'iam', why, 'wait');
  };
  const { outcomes } = await judge(withSecrets(SECRET), { answers: { 'iam:SimulatePrincipalPolicy': refuse } });
  expect(outcomes[0]).toEqual({
    verdict: 'pass',
    notChecked: `the rights of the tasks’ execution roles (${why})`,
    ...(why === 'silent' && { skippedIdPrefix: 'execution-role web@us-west-2' }),
  });
});

test('the run after a move waits for no simulation, and keeps an earlier warning', async () => {
  const means = { askedBy: 'readiness', partition: 'aws', account: '1', rights: 'not-due' } as const;
  const afterMove: ReadinessCheck = {
    ...executionRolesCheck,
    run: (context) => executionRolesCheck.run({ ...context, means }),
  };
  expect((await runCheckWith(afterMove, {}))[0]).toEqual({
    verdict: 'pass',
    notChecked: expect.stringContaining('next hourly check'),
    skippedIdPrefix: 'execution-role web@us-west-2',
  });
});
