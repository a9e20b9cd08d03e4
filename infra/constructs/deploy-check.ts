import { createHash } from 'node:crypto';
import { Annotations, CfnResource, Lazy, type Stack } from 'aws-cdk-lib';
import type { Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import type { IConstruct } from 'constructs';
import { FORGET_LOGS } from '../../core/deploy-check/deleted-logs.ts';
import { FORGET_PREFIX, SKIP_DEPLOY_CHECK } from '../../core/deploy-check/deploys.ts';

/** The custom resource's timeout. A working check function responds within seconds. */
const DEPLOY_CHECK_TIMEOUT_S = 120;

/**
 * Adds a custom resource that fails the deployment while an operation is running. The other resources depend on it, and
 * its logical id is a hash of them. So any change first creates a new check, which calls `checkFunction`. A rollback
 * just deletes the new check, and is never blocked (docs/internals/decisions/steps.md, "Steps and state machines").
 *
 * `checkDependencies` are the resources that `checkFunction` itself needs, and that therefore cannot depend on the
 * check.
 */
export function addDeployCheck(
  stack: Stack,
  checkFunction: LambdaFunction,
  checkDependencies: readonly IConstruct[],
  override: string | undefined,
): void {
  if (override !== undefined)
    Annotations.of(stack).addWarningV2('muster:deployDuringOperation', formatOverrideWarning(override));
  if (override === SKIP_DEPLOY_CHECK) return;
  const check = new CfnResource(stack, 'DeployCheck', {
    type: 'Custom::MusterDeployCheck',
    properties: {
      ServiceToken: checkFunction.functionArn,
      ServiceTimeout: String(DEPLOY_CHECK_TIMEOUT_S),
      ...(override === undefined ? {} : { DeployDuringOperation: override }),
    },
  });
  const exemptConstructs = new Set(
    [checkFunction, checkFunction.role, checkFunction.node.scope, ...checkDependencies].flatMap(
      (dependency) => dependency?.node.findAll() ?? [],
    ),
  );
  const dependents = listResources(stack).filter((resource) => resource !== check && !exemptConstructs.has(resource));
  for (const resource of dependents) resource.addResourceDependency(check);
  check.overrideLogicalId(Lazy.uncachedString({ produce: createLogicalIdProducer(stack, check) }));
}

const listResources = (stack: Stack): readonly CfnResource[] => stack.node.findAll().filter(CfnResource.isCfnResource);

/** Returns a function that computes the check's logical id from a hash of all other resources in the template. */
function createLogicalIdProducer(stack: Stack, check: CfnResource): () => string {
  let logicalId: string | undefined;
  let isResolving = false;
  return () => {
    if (logicalId !== undefined) return logicalId;
    // Break the recursion: resolving the other resources asks for this id, because their DependsOn contains it.
    if (isResolving) return 'DeployCheck';
    isResolving = true;
    const otherResources = listResources(stack)
      .filter((resource) => resource !== check)
      .map((resource): unknown => stack.resolve(resource._toCloudFormation()));
    logicalId = `DeployCheck${createHash('sha256').update(JSON.stringify(otherResources)).digest('hex').slice(0, 16)}`;
    return logicalId;
  };
}

function formatOverrideWarning(override: string): string {
  if (override === SKIP_DEPLOY_CHECK)
    return 'THIS DEPLOYMENT IS NOT CHECKED: it changes functions and rights even under an operation that is running.';
  if (override === FORGET_LOGS)
    return 'THIS DEPLOYMENT MAY DELETE LOGS: deployment.observeOnly removes the steps and state machines of past operations.';
  return override.includes(FORGET_PREFIX)
    ? `THIS DEPLOYMENT MAY END A FENCE (${override}): Muster no longer stops the services that muster.yaml has dropped, or whose mode it lowers.`
    : `THIS DEPLOYMENT GOES ON WHILE ${override} IS RUNNING: its functions and rights change in the middle. If it has ended, a lower mode ends its fence. Its thread says so.`;
}
