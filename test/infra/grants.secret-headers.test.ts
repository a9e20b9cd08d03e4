import { expect, test } from 'vitest';
import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { createDeploymentTarget } from '../../infra/deployment-target.ts';
import type { Grant } from '../../infra/grants/grant.ts';
import { ARN_STAND_INS } from '../../infra/grants/muster-resources.ts';
import { getCrossAccountGrants, getFunctionGrants } from '../../infra/grants.ts';
import { listPromoteRights } from '../../infra/promote-rights.ts';
import { buildTestConfig, getShop } from '../core/fixture.ts';

const withSecret = (secret: string, more: Partial<ApplicationConfig> = {}): Config => ({
  ...buildTestConfig(),
  deployment: { ...buildTestConfig().deployment, resourcePrefix: 'prod-' },
  applications: { shop: { ...getShop(), ...more, verify: { ...getShop().verify, headers: { secret } } } },
});

/** Returns the region and the name of each granted secret. */
const listSecrets = (grants: readonly Grant[]): readonly string[] =>
  grants
    .filter(({ sid }) => sid === 'SecretHeaders')
    .flatMap(({ resources }) => resources.map((arn) => arn.replace(/.*secretsmanager:([\w-]+):.*:secret:/, '$1 ')));

const listSecretsOf = (functionName: string, file: Config): readonly string[] =>
  listSecrets(
    MAIN_FUNCTIONS.filter(({ name }) => name === functionName).flatMap((spec) =>
      getFunctionGrants(spec, createDeploymentTarget(file), ARN_STAND_INS),
    ),
  );

test('only functions that call the application may read the secret with its HTTP headers', () => {
  const names = ['slack', 'api', 'approve', 'notify', 'archive', 'step-scale-out', 'watch', 'step-verify'];
  expect(names.filter((name) => listSecretsOf(name, withSecret('shop/headers')).length > 0)).toEqual([
    'watch',
    'step-verify',
  ]);
  expect(listSecretsOf('watch', buildTestConfig())).toEqual([]);
});

test.each([
  ['prod-shop', 'prod-shop'],
  ['prod-shop/headers', 'prod-shop/headers'],
  ['prod-shop/muster-headers', 'prod-*/muster-headers'],
])('with resourcePrefix, the secret %s is granted as %s', (secret, granted) => {
  expect(listSecretsOf('watch', withSecret(secret))).toEqual([`us-west-2 ${granted}-??????`]);
});

test('another account’s secret is granted to the cross-account role and covered by the readiness check', () => {
  const account = { id: '222233334444', externalId: 'shop-7f3a' };
  const file = withSecret('shop/headers', { account });
  expect(listSecretsOf('watch', file)).toEqual([]);
  expect(listSecrets(getCrossAccountGrants('watch', createDeploymentTarget(file), account.id))).toHaveLength(1);
  expect(listPromoteRights(file)).toContainEqual(
    expect.objectContaining({
      role: expect.stringContaining('step-verify'),
      account: account.id,
      action: 'secretsmanager:GetSecretValue',
    }),
  );
});
