import type { Config } from '../../core/base/config/schema.ts';
import { OPERATION_KINDS } from '../../core/base/kinds.ts';
import { NAME_PREFIX } from '../../core/base/names.ts';
import { fillPlaceholders } from '../../core/base/placeholders.ts';
import { listEksClusters } from '../../core/compute/eks/clusters.ts';
import { getEksRoleName } from '../../core/compute/eks/names.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { listSteps } from '../../core/flows/registry.ts';
import { createDeploymentTarget, getRoleName } from '../../infra/deployment-target.ts';
import { getEksDriverGrants } from '../../infra/grants/eks.ts';
import type { Grant } from '../../infra/grants/grant.ts';
import { denyChanges, denyForeignAppends } from '../../infra/grants/ledger-policy.ts';
import { ARN_STAND_INS } from '../../infra/grants/muster-resources.ts';
import { getCrossAccountGrants, getFunctionGrants, getMachineGrants } from '../../infra/grants.ts';
import type { FaultOf } from '../../simulator/aws/latency.ts';
import type { Statement } from '../../simulator/aws/policy-evaluator.ts';
import type { Accounts } from './accounts.ts';

/** `account` is undefined for Muster's own. */
function listGrants(config: Config, account: string | undefined, role: string): readonly Grant[] {
  const target = createDeploymentTarget(config);
  const spec = MAIN_FUNCTIONS.find(({ name }) => getRoleName(target, name) === role);
  if (spec !== undefined)
    return account === undefined
      ? getFunctionGrants(spec, target, ARN_STAND_INS)
      : getCrossAccountGrants(spec.name, target, account);
  const kind = OPERATION_KINDS.find((one) => role === `${NAME_PREFIX}-${one}-machine`);
  if (kind !== undefined)
    return getMachineGrants(target, [...listSteps(kind).map(({ id }) => `step-${id}`), 'crashed']);
  const clusters = listEksClusters(config).filter(
    (one) => one.account === account && getEksRoleName(one.region) === role,
  );
  return clusters.length === 0 ? [] : getEksDriverGrants(target, clusters);
}

/** Loads the policies that the stacks deploy for this configuration into each account's IAM policy simulator. */
export function deployPolicies(config: Config, { own, others }: Accounts): void {
  for (const { id, services } of [own, ...others]) {
    const known = new Map<string, readonly Statement[]>();
    services.iam.setPolicies((role) => {
      const statements =
        known.get(role) ??
        fillPlaceholders(listGrants(config, id === own.id ? undefined : id, role), {
          partition: 'aws',
          account: id,
        }).map(
          ({ actions, resources, conditions = {}, isDeny }): Statement => ({
            Effect: isDeny ? 'Deny' : 'Allow',
            Action: actions,
            Resource: resources,
            Condition: conditions,
          }),
        );
      known.set(role, statements);
      return statements.length === 0 ? undefined : statements;
    });
  }
}

/** Returns the policy that the stack gives the ledger's table. */
export function buildLedgerPolicy(config: Config, account: string): object {
  const target = createDeploymentTarget(config);
  const policy = { Statement: [denyChanges(target), denyForeignAppends(target)], Version: '2012-10-17' };
  return fillPlaceholders(policy, { partition: 'aws', account });
}

/**
 * Adds a service control policy that denies Muster an action, such as `rds:FailoverGlobalCluster`. It affects both the
 * calls and IAM's policy simulation. Returns a function that removes the policy.
 */
export function denyAction(
  { accounts, rules }: { readonly accounts: Accounts; readonly rules: FaultOf[] },
  action: string,
): () => void {
  const statement: Statement = { Effect: 'Deny', Action: action, Resource: '*' };
  const sets = [accounts.own, ...accounts.others].map(({ services }) => services.iam.denials.add(statement));
  const message = `not authorized to perform: ${action} with an explicit deny in a service control policy`;
  rules.push((call) =>
    sets[0]?.has(statement) && action.endsWith(`:${call.action}`) && call.caller.name.startsWith(`${NAME_PREFIX}-`)
      ? { kind: 'error', latency_ms: 20, status: 403, code: 'AccessDenied', message }
      : undefined,
  );
  return () => {
    for (const denials of sets) denials.delete(statement);
  };
}
