import { listOtherAccounts } from '../../core/base/access.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { groupBy } from '../../core/base/group-by.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { ACCOUNT_ID, createDeploymentTarget, scopeToAccount } from '../../infra/deployment-target.ts';
import { allowReadCloudflareTokens } from '../../infra/grants/cloudflare.ts';
import { type Grant, listChangingActions, unique } from '../../infra/grants/grant.ts';
import { ARN_STAND_INS } from '../../infra/grants/muster-resources.ts';
import { allowAssumeZoneRoles } from '../../infra/grants/zone-roles.ts';
import { getApplicationGrants, getCrossAccountGrants, getFunctionGrants } from '../../infra/grants.ts';
import { formatSection } from './changes.ts';
import { formatOwnCdkCommand } from './run-cdk.ts';

type Right = readonly [action: string, target: string];

/** These count although they change nothing, because they give credentials. */
const CREDENTIAL_ACTIONS = ['secretsmanager:GetSecretValue', 'sts:AssumeRole'];
const SCALING_ACTION = 'application-autoscaling:RegisterScalableTarget';
const RECORD_NAMES_KEY = 'route53:ChangeResourceRecordSetsNormalizedRecordNames';

/** Returns the rights that come or go, or all if nothing is `deployed`. Both sides are by this version's rules. */
export function formatRights(deployed: Config | undefined, config: Config, appArgs: readonly string[]): string {
  const [before, after] = [deployed === undefined ? [] : listRights(deployed), listRights(config)];
  const lines = [...formatMissing('-', before, after), ...formatMissing('+', after, before)];
  const text = formatSection('Its rights to change your applications, and to use secrets and roles:', lines);
  const diff = formatOwnCdkCommand(['diff', 'Muster', ...appArgs]);
  if (deployed === undefined)
    return `${text || 'Its roles can change nothing in your applications.\n'}All rights: docs/reference/security.md#rights-that-change-an-application, or ${diff}.`;

  const old = listPolicies(deployed);
  const count = listPolicies(config).filter((policy, index) => policy !== old[index]).length;
  return count === 0
    ? text
    : `${text || '\n'}Counting reads too, ${count} of its roles change. ${diff} shows each statement.`;
}

/** Returns a line for the targets that have the same actions, of those `rights` that `others` lacks. */
function formatMissing(sign: string, rights: readonly Right[], others: readonly Right[]): readonly string[] {
  const known = new Set(others.map(String));
  const missing = rights.filter((right) => !known.has(String(right))).toSorted();
  const byTarget = [...groupBy(missing, ([, target]) => target)];
  return [...groupBy(byTarget, ([, ofTarget]) => unique(ofTarget.map(([action]) => action)).join(', '))].map(
    ([actions, group]) => `${sign} ${actions} on ${group.map(([target]) => target).join(', ')}`,
  );
}

/** Returns all statements of each function, in every account. */
function listPolicies(config: Config): readonly string[] {
  const target = createDeploymentTarget(config);
  return MAIN_FUNCTIONS.map((spec) => {
    const elsewhere = listOtherAccounts(config).flatMap(({ id }) => getCrossAccountGrants(spec.name, target, id));
    return JSON.stringify([getFunctionGrants(spec, target, ARN_STAND_INS), elsewhere]);
  });
}

function listRights(config: Config): readonly Right[] {
  const testNames = Object.values(config.applications).flatMap(({ drill }) => drill?.record?.toLowerCase() ?? []);
  return [undefined, ...listOtherAccounts(config).map(({ id }) => id)].flatMap((account) => {
    const scope = scopeToAccount(createDeploymentTarget(config), account);
    const grants = MAIN_FUNCTIONS.flatMap(({ name }) => {
      const own = getApplicationGrants(name, scope);
      return [...own, ...allowAssumeZoneRoles(name, scope, () => own)];
    });
    return [...grants, ...allowReadCloudflareTokens(scope)].flatMap((grant) =>
      listActions(grant).flatMap((action) => listTargets(grant, account, testNames).map((one): Right => [action, one])),
    );
  });
}

/** Under `deployment.resourcePrefix`, a higher mode may only take away a Deny. */
const listActions = (grant: Grant): readonly string[] =>
  grant.isDeny
    ? grant.actions.map((action) => `Deny ${action}`)
    : [...listChangingActions(grant), ...grant.actions.filter((action) => CREDENTIAL_ACTIONS.includes(action))];

/** Only the names tell a drill's test record from the live one, which is in the same zone. */
function listTargets(grant: Grant, account: string | undefined, testNames: readonly string[]): readonly string[] {
  const names = Object.values(grant.conditions ?? {}).flatMap((condition) => condition[RECORD_NAMES_KEY] ?? []);
  if (names.length > 0) return names.map((name) => (testNames.includes(name) ? `the test name ${name}` : name));

  return grant.resources.map((arn) => {
    const [, , , region, owner, ...rest] = arn.split(':');
    const name = grant.actions.includes(SCALING_ACTION) ? 'EVERY ECS service' : rest.join(':') || arn;
    const other = owner === ACCOUNT_ID || !owner ? account : owner;
    const place = [region, other && `account ${other}`].filter(Boolean).join(', ');
    return place === '' ? name : `${name} (${place})`;
  });
}
