import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { loadConfigOrExample } from '../../../cli/artifacts.ts';
import { fillPlaceholders } from '../../../core/base/placeholders.ts';
import { MAIN_FUNCTIONS } from '../../../core/flows/functions.ts';
import { createDeploymentTarget, getRoleName } from '../../../infra/deployment-target.ts';
import { denyChanges, denyForeignAppends } from '../../../infra/grants/ledger-policy.ts';
import { evaluate } from '../../../simulator/aws/policy-evaluator.ts';

const account = '111122223333';
const deployment = createDeploymentTarget(await loadConfigOrExample());
const TABLE_POLICY = fillPlaceholders([denyChanges(deployment), denyForeignAppends(deployment)], {
  partition: 'aws',
  account,
});
const section = readFileSync('docs/reference/security.md', 'utf8').split('## Write access to the ledger')[1] ?? '';
const SERVICE_CONTROL_POLICY = JSON.parse(/```json\n(.*?)```/s.exec(section)?.[1] ?? '').Statement;

const isAllowed = (denials: typeof TABLE_POLICY, role: string, action: string) =>
  evaluate([{ Effect: 'Allow', Action: '*', Resource: '*' }, ...denials], {
    action: `dynamodb:${action}`,
    resource: `arn:aws:dynamodb:us-west-2:${account}:table/muster-ledger`,
    context: { 'aws:PrincipalArn': `arn:aws:iam::${account}:role/${role}` },
  }).allowed;

test('the table’s policy lets an administrator export, unprotect and delete the ledger, and restore its policy', () => {
  const actions = ['Query', 'Scan', 'UpdateTable', 'DeleteTable', 'PutResourcePolicy', 'UpdateContinuousBackups'];
  expect([...actions, 'PutItem'].filter((action) => isAllowed(TABLE_POLICY, 'admin', action))).toEqual(actions);
});

test('the manual’s service control policy admits Muster and a repair, and blocks only the last step of a removal', () => {
  const both = [...TABLE_POLICY, ...SERVICE_CONTROL_POLICY];
  const roles = [...MAIN_FUNCTIONS.map(({ name }) => getRoleName(deployment, name)), 'muster-repair-us-west-2'];
  expect(roles.filter((role) => !isAllowed(both, role, 'PutItem'))).toEqual([]);

  const actions = ['Query', 'Scan', 'UpdateTable', 'PutItem', 'DeleteTable'];
  expect(actions.filter((action) => !isAllowed(SERVICE_CONTROL_POLICY, 'admin', action))).toEqual([
    'PutItem',
    'DeleteTable',
  ]);
});
