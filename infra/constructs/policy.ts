import { Stack, Validations } from 'aws-cdk-lib';
import { Effect, type IPrincipal, ManagedPolicy, PolicyDocument, PolicyStatement, Role } from 'aws-cdk-lib/aws-iam';
import { type Construct, Dependable } from 'constructs';
import { type Grant, hasWildcardResource } from '../grants/grant.ts';
import { joinGrants } from '../grants/join.ts';
import { MAX_MANAGED_POLICIES } from '../limits.ts';
import { bindToStack } from './bind.ts';

/**
 * Characters, of which white space is none, with some to spare (IAM user guide, "IAM and AWS STS quotas"): all inline
 * policies of a role have 10,240, a managed policy 6,144, and a role takes 10 of those.
 */
const MAX_INLINE_POLICY_LENGTH = 10_000;
const MAX_MANAGED_POLICY_LENGTH = 6_000;

/**
 * A role that a service, or a role elsewhere, assumes, with these grants and no others, and nothing added afterwards. What
 * many applications make too long for its inline policy is in managed policies of its own.
 */
export function createRole(
  scope: Construct,
  id: string,
  assumedBy: IPrincipal,
  unboundGrants: readonly Grant[],
  roleName?: string,
): Role {
  const grants = bindToStack(unboundGrants);
  for (const grant of grants) {
    if (hasWildcardResource(grant) !== (grant.wildcardReason !== undefined)) {
      throw new Error(`${id}: the grant ${grant.sid} needs a reason for its pattern, and only then`);
    }
  }
  const stack = Stack.of(scope);
  const measureLength = (grant: Grant): number => {
    const resources = grant.resources.map((resource) => flattenIntrinsic(stack.resolve(resource)));
    return JSON.stringify({ ...grant, wildcardReason: undefined, isReadOnly: undefined, effect: 'Allow', resources })
      .length;
  };
  const splitGrants = joinGrants(grants).flatMap((grant) => splitGrant(grant, measureLength));
  const [inlineGrants = [], ...managedGrantLists] = packIntoPolicies(splitGrants, measureLength);
  const role = new Role(scope, id, {
    assumedBy,
    ...(roleName === undefined ? {} : { roleName }),
    inlinePolicies: { grants: new PolicyDocument({ statements: inlineGrants.map(toStatement) }) },
  });
  acknowledgeWildcards(role, grants);
  const policies = managedGrantLists.map((policyGrants, index) => {
    const statements = policyGrants.map(toStatement);
    const policy = new ManagedPolicy(scope, `${id}More${index + 1}`, { statements, roles: [role] });
    acknowledgeWildcards(policy, policyGrants);
    return policy;
  });
  // Lambda checks a role's rights when a destination or a stream is set. So what waits for the role waits for all of them.
  Dependable.implement(role, { dependencyRoots: [role, ...policies] });
  return role;
}

/** One that is too long for any policy, as several of which each names a part of its resources. */
function splitGrant(grant: Grant, measureLength: (grant: Grant) => number): readonly Grant[] {
  const partCount = Math.ceil(measureLength(grant) / (MAX_MANAGED_POLICY_LENGTH / 2));
  if (measureLength(grant) < MAX_MANAGED_POLICY_LENGTH || grant.resources.length < partCount) return [grant];
  const resourcesPerPart = Math.ceil(grant.resources.length / partCount);
  return Array.from({ length: Math.ceil(grant.resources.length / resourcesPerPart) }, (_, partIndex) => ({
    ...grant,
    sid: `${grant.sid}${partIndex + 1}`,
    resources: grant.resources.slice(partIndex * resourcesPerPart, (partIndex + 1) * resourcesPerPart),
  }));
}

/**
 * In order: first what fits inline, then policy by policy. So few statements change their policy in an update. Only if
 * that takes too many policies, later statements fill the room that earlier ones have left.
 */
function packIntoPolicies(
  grants: readonly Grant[],
  measureLength: (grant: Grant) => number,
): readonly (readonly Grant[])[] {
  const pack = (fillsGaps: boolean): Grant[][] => {
    const policies = [{ grants: [] as Grant[], remainingLength: MAX_INLINE_POLICY_LENGTH }];
    for (const grant of grants) {
      const length = measureLength(grant) + 1;
      const open = policies.slice(fillsGaps ? 0 : -1).find(({ remainingLength }) => length <= remainingLength);
      const policy = open ?? { grants: [] as Grant[], remainingLength: MAX_MANAGED_POLICY_LENGTH };
      if (open === undefined) policies.push(policy);
      policy.grants.push(grant);
      policy.remainingLength -= length;
    }
    return policies.map((policy) => policy.grants);
  };
  const inOrder = pack(false);
  return inOrder.length - 1 <= MAX_MANAGED_POLICIES ? inOrder : pack(true);
}

/** A policy for people's own roles and users. Their administrators attach it, and this stack never does. */
export const createManagedPolicy = (
  scope: Construct,
  id: string,
  name: string,
  grants: readonly Grant[],
): ManagedPolicy =>
  new ManagedPolicy(scope, id, {
    managedPolicyName: name,
    document: new PolicyDocument({ statements: bindToStack(grants).map(toStatement) }),
  });

function toStatement(grant: Grant): PolicyStatement {
  return new PolicyStatement({
    sid: grant.sid,
    effect: grant.isDeny ? Effect.DENY : Effect.ALLOW,
    actions: [...grant.actions],
    resources: [...grant.resources],
    ...(grant.conditions === undefined ? {} : { conditions: grant.conditions }),
  });
}

/** cdk-nag reports each pattern by the ARN as it stands in the template; the reason is the grant's own. */
function acknowledgeWildcards(roleOrPolicy: Role | ManagedPolicy, grants: readonly Grant[]): void {
  const stack = Stack.of(roleOrPolicy);
  for (const grant of grants) {
    for (const resource of grant.resources.filter((candidate) => candidate.includes('*'))) {
      Validations.of(roleOrPolicy).acknowledge({
        id: `AwsSolutions-IAM5[Resource::${flattenIntrinsic(stack.resolve(resource))}]`,
        reason: grant.wildcardReason ?? '',
      });
    }
  }
}

/** `{"Fn::Join": ["", ["arn:", {"Ref": "AWS::Partition"}, ...]]}` -> `arn:<AWS::Partition>...`, as cdk-nag writes it. */
function flattenIntrinsic(value: unknown): string {
  if (typeof value === 'string') return value;
  if (typeof value !== 'object' || value === null) throw new Error(`no ARN: ${JSON.stringify(value)}`);
  const { Ref, 'Fn::GetAtt': getAtt, 'Fn::Join': join } = value as Record<string, unknown>;
  if (typeof Ref === 'string') return `<${Ref}>`;
  if (Array.isArray(getAtt)) return `<${getAtt.join('.')}>`;
  if (Array.isArray(join)) return (join[1] as unknown[]).map(flattenIntrinsic).join(String(join[0]));
  throw new Error(`no ARN: ${JSON.stringify(value)}`);
}
