import { splitIntoChunks } from '../core/base/chunks.ts';
import type { Config } from '../core/base/config/schema.ts';
import { groupBy } from '../core/base/group-by.ts';
import { mayMove } from '../core/base/mode.ts';
import type { NeededRight } from '../core/checks/needed-right.ts';
import { listEksClusters } from '../core/compute/eks/clusters.ts';
import { getEksFunctions, getEksRoleName, getEksStackId } from '../core/compute/eks/names.ts';
import { type FunctionSpec, MAIN_FUNCTIONS } from '../core/flows/functions.ts';
import { listSteps } from '../core/flows/registry.ts';
import { createDeploymentTarget, type DeploymentTarget, getMachineArn, getRoleName } from './deployment-target.ts';
import { getEksDriverGrants } from './grants/eks.ts';
import type { Grant } from './grants/grant.ts';
import { ARN_STAND_INS, allowInvoke } from './grants/muster-resources.ts';
import { SECRET_HEADERS_SID } from './grants/secret-headers.ts';
import { ZONE_ROLES_SID } from './grants/zone-roles.ts';
import { getCrossAccountGrants, getFunctionGrants } from './grants.ts';

/** The number of resources per SimulatePrincipalPolicy call, low enough to avoid a paginated response. */
const MAX_RESOURCES = 50;
/**
 * Matches the actions that need no IAM policy simulation. Reads are exercised every hour anyway. KMS access depends on
 * the key policy, so the self-test covers it. Logging never blocks a move.
 */
const UNSIMULATED_ACTION_PATTERN = /^(kms|logs):|:(Describe|Get|List|BatchGet|Query)/;
/** No move is known to need these statements, so their denial must not become a finding. */
const UNSIMULATED_SIDS: readonly string[] = [
  'SpareKeys',
  'FollowWriter',
  'SetDrains',
  'RegisterProxies',
  ZONE_ROLES_SID,
];
/** Calls of these services go to one region, wherever Muster runs. */
const REGION_BY_GLOBAL_SERVICE: Readonly<Record<string, string>> = {
  route53: 'us-east-1',
  globalaccelerator: 'us-west-2',
};

type RoleGrants = Pick<NeededRight, 'role' | 'account' | 'stackId' | 'isFailbackOnly'> & {
  readonly grants: readonly Grant[];
};

/** Returns whether a grant must be simulated. Includes reading the secret headers, which the verifying write needs. */
const isChange = ({ sid, actions }: Grant): boolean =>
  sid === SECRET_HEADERS_SID ||
  (!UNSIMULATED_SIDS.includes(sid) && actions.some((action) => !UNSIMULATED_ACTION_PATTERN.test(action)));

function listStepGrants(
  spec: FunctionSpec,
  deployment: DeploymentTarget,
  account: string | null,
): readonly RoleGrants[] {
  const role = getRoleName(deployment, spec.name);
  const grantsThere = account === null ? [] : getCrossAccountGrants(spec.name, deployment, account);
  return [
    { role, account: null, grants: getFunctionGrants(spec, deployment, ARN_STAND_INS).filter(isChange) },
    { role, account, grants: grantsThere.filter(isChange) },
  ];
}

/** Returns the actions that only a failback needs. Each is simulated for one role only, as IAM's rate limit is low. */
function listFailbackGrants(
  deployment: DeploymentTarget,
  account: string | null,
  ofPromote: readonly RoleGrants[],
): readonly RoleGrants[] {
  const listActions = ({ grants }: Pick<RoleGrants, 'grants'>): readonly string[] =>
    grants.flatMap(({ actions }) => actions);
  const askedActions = new Set(ofPromote.flatMap(listActions));
  const isNew = (action: string): boolean => !askedActions.has(action) && !UNSIMULATED_ACTION_PATTERN.test(action);
  return listSteps('failback')
    .flatMap(({ id }) => MAIN_FUNCTIONS.filter(({ name }) => name === `step-${id}`))
    .flatMap((spec) => listStepGrants(spec, deployment, account))
    .map((holder) => {
      const grants = holder.grants
        .filter(({ isDeny }) => !isDeny)
        .map((grant) => ({ ...grant, actions: grant.actions.filter(isNew) }));
      for (const action of listActions({ grants })) askedActions.add(action);
      return { ...holder, grants, isFailbackOnly: true };
    });
}

/** Returns the write grants that a promote needs, by role. `deployment` must contain exactly one application. */
function listRoleGrants(deployment: DeploymentTarget, account: string | null): readonly RoleGrants[] {
  const stepNames = listSteps('promote').map(({ id }) => `step-${id}`);
  // Skip `isolate`, which only a live drill needs, and `close`, which only a promote that stops early needs.
  const specs = MAIN_FUNCTIONS.filter(
    ({ name }) => stepNames.includes(name) && name !== 'step-isolate' && name !== 'step-close',
  );
  const start = { sid: 'Start', actions: ['states:StartExecution'], resources: [getMachineArn(deployment, 'promote')] };
  return [
    { role: getRoleName(deployment, 'command'), account: null, grants: [start] },
    { role: null, account: null, grants: allowInvoke(deployment, ...stepNames, 'crashed') },
    ...specs.flatMap((spec) => listStepGrants(spec, deployment, account)),
    ...listEksClusters(deployment.scopedConfig).map((cluster) => ({
      role: getEksRoleName(cluster.region),
      stackId: getEksStackId(cluster.region, cluster.account),
      account,
      grants: getEksDriverGrants(deployment, [cluster]).filter(({ sid }) => sid === 'FindClusters'),
    })),
  ];
}

/** Returns simulation context values that satisfy a grant's conditions. Skips `Null` and negated conditions. */
const buildContext = ({ conditions = {} }: Grant): NeededRight['context'] =>
  Object.fromEntries(
    Object.entries(conditions)
      .filter(([operator]) => !/Null|Not/.test(operator))
      .flatMap(([operator, keys]) =>
        Object.entries(keys).map(([key, value]) => [
          key,
          operator.startsWith('For') ? [value].flat() : ([value].flat()[0] ?? ''),
        ]),
      ),
  );

/** Expands the wildcard ARN of the EKS driver functions, because a policy may deny a single function by name. */
function expandEksPattern(arn: string, config: Config): readonly string[] {
  const verb = (['observe', 'set'] as const).find((one) => arn.endsWith(`:${getEksFunctions('*')[one]}`));
  if (verb === undefined) return [arn];
  return listEksClusters(config)
    .filter(({ region }) => region === arn.split(':')[3])
    .map(({ cluster }) => arn.replace(/[^:]+$/, getEksFunctions(cluster)[verb]));
}

/** Returns the requests for IAM's policy simulator. Applications share requests, so that a large fleet needs few calls. */
export function listPromoteRights(config: Config): readonly NeededRight[] {
  const { resourcePrefix: _, ...settings } = config.deployment;
  const needs = Object.entries(config.applications).flatMap(([appName, app]) => {
    if (!mayMove(app)) return [];
    const alone = { ...config, deployment: settings, applications: { [appName]: app } };
    const deployment = createDeploymentTarget(alone);
    const account = app.account?.id ?? null;
    const ofPromote = listRoleGrants(deployment, account);
    const roles = [...ofPromote, ...listFailbackGrants(deployment, account, ofPromote)];
    return roles.flatMap(({ grants, ...holder }) =>
      grants.flatMap((grant) =>
        grant.resources
          .flatMap((arn) => expandEksPattern(arn, alone))
          .flatMap((arn) => {
            const [, , service = '', arnRegion] = arn.split(':');
            const region = arnRegion || (REGION_BY_GLOBAL_SERVICE[service] ?? app.standby);
            const context = buildContext(grant);
            return grant.actions.map((action) => ({
              question: JSON.stringify({ ...holder, rolePath: settings.rolePath, action, region, context }),
              arn,
              appName,
            }));
          }),
      ),
    );
  });
  return [...groupBy(needs, ({ question }) => question)].flatMap(([question, same]) =>
    splitIntoChunks([...groupBy(same, ({ arn }) => arn)], MAX_RESOURCES).map((chunk) => ({
      ...JSON.parse(question),
      appNamesByArn: Object.fromEntries(chunk.map(([arn, users]) => [arn, users.map(({ appName }) => appName)])),
    })),
  );
}
