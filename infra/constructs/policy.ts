import { Stack, Validations } from 'aws-cdk-lib';
import { Effect, type IPrincipal, ManagedPolicy, PolicyDocument, PolicyStatement, Role } from 'aws-cdk-lib/aws-iam';
import { type Construct, Dependable } from 'constructs';
import { type Grant, hasWildcardResource } from '../grants/grant.ts';
import { joinGrants } from '../grants/join.ts';
import { MAX_MANAGED_POLICIES } from '../limits.ts';
import { bindToStack } from './bind.ts';

/**
 * Policy size limits in characters, excluding white space, with a safety margin. IAM allows 10,240 for all inline
 * policies of a role, 6,144 for a managed policy, and 10 managed policies per role (IAM user guide, "IAM and AWS STS
 * quotas").
 */
const MAX_INLINE_POLICY_LENGTH = 10_000;
const MAX_MANAGED_POLICY_LENGTH = 6_000;

/**
 * Creates a role with exactly these grants. Callers must not add permissions to it afterwards. Statements that do not
 * fit into the inline policy, as with many applications, overflow into managed policies.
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
  // Make a dependency on the role include its managed policies. Lambda validates the role's permissions when a
  // destination or an event source mapping is created.
  Dependable.implement(role, { dependencyRoots: [role, ...policies] });
  return role;
}

/** Splits a grant that is too long for a managed policy into several grants, each with a share of the resources. */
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
 * Distributes grants over the inline policy and then managed policies. Keeps their order, so that an update moves few
 * statements between policies. If that needs too many policies, fills the gaps in earlier ones instead.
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

/** Creates a managed policy for the team's own IAM roles and users. Their administrators attach it; the stack does not. */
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

/** Suppresses cdk-nag's finding for each wildcard ARN, with the grant's `wildcardReason` as the justification. */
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
