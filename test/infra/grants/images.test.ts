import { expect, test } from 'vitest';
import { withFunctionCounts } from '../../../core/base/config/lambda-services.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { MAIN_FUNCTIONS } from '../../../core/flows/functions.ts';
import { createDeploymentTarget } from '../../../infra/deployment-target.ts';
import type { Grant } from '../../../infra/grants/grant.ts';
import { ARN_STAND_INS } from '../../../infra/grants/muster-resources.ts';
import { getCrossAccountGrants, getFunctionGrants } from '../../../infra/grants.ts';
import { like } from '../../../simulator/aws/policy-evaluator.ts';
import { buildTestConfig, getShop } from '../../core/fixture.ts';

const API = withFunctionCounts({
  kind: 'lambda',
  name: 'api',
  home: { functions: ['home-read'] },
  standby: { functions: ['standby-read'] },
});
const ACCOUNT = { id: '222233334444', externalId: 'shop-7f3a' };

/** Returns the resources on which each role may make a call, without the roles that may not. */
function listResourcesByRole(action: string, change: Partial<ApplicationConfig>): Record<string, readonly string[]> {
  const app = { ...getShop(), ...change };
  const deployment = createDeploymentTarget({ ...buildTestConfig(), applications: { shop: app } });
  const allows = ({ actions, isDeny }: Grant): boolean => !isDeny && actions.some((one) => like(one, action));

  const entries = MAIN_FUNCTIONS.map((spec) => {
    const inOtherAccount = app.account ? getCrossAccountGrants(spec.name, deployment, app.account.id) : [];
    const grants = [...getFunctionGrants(spec, deployment, ARN_STAND_INS), ...inOtherAccount].filter(allows);
    const resources = grants.flatMap((grant) => grant.resources.map((arn) => arn.replace(/.*:function:/, '')));
    return [spec.name, [...new Set(resources)]] as const;
  });
  return Object.fromEntries(entries.filter(([, resources]) => resources.length > 0));
}

test.each<[string, Partial<ApplicationConfig>]>([
  ['in Muster’s account', { services: [API] }],
  ['in another account', { services: [API], account: ACCOUNT }],
])('%s, only readiness may read the variables of a function that the file does not list', (_, change) => {
  const listed = ['home-read', 'standby-read'];

  expect(listResourcesByRole('lambda:ListFunctions', change)).toEqual({ readiness: ['*'] });
  expect(listResourcesByRole('lambda:GetFunction', change)).toEqual({});
  expect(listResourcesByRole('lambda:GetFunctionConfiguration', change)).toEqual({
    'deploy-guard': ['muster-slack'],
    command: listed,
    readiness: listed,
    'step-preflight': listed,
  });
});

test('for an application on ECS, only the search for unlisted functions needs their list', () => {
  const leaveOut = [{ check: 'other-services' as const, why: 'no function uses its data' }];

  expect(listResourcesByRole('lambda:ListFunctions', {})).toEqual({ readiness: ['*'] });
  expect(listResourcesByRole('lambda:ListFunctions', { readiness: { leaveOut } })).toEqual({});
});
