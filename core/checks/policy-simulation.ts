import * as v from 'valibot';
import type { ReadAws, ReadRequest } from './check.ts';

const Details = {
  PermissionsBoundaryDecisionDetail: v.optional(v.object({ AllowedByPermissionsBoundary: v.optional(v.boolean()) })),
  MissingContextValues: v.optional(v.array(v.string())),
};
const Evaluation = v.object({
  ...Details,
  EvalResourceName: v.optional(v.string()),
  EvalDecision: v.string(),
  OrganizationsDecisionDetail: v.optional(v.object({ AllowedByOrganizations: v.optional(v.boolean()) })),
  ResourceSpecificResults: v.optional(
    v.array(v.object({ ...Details, EvalResourceName: v.string(), EvalResourceDecision: v.string() })),
    [],
  ),
});
const Simulation = v.object({
  IsTruncated: v.optional(v.literal(false)),
  EvaluationResults: v.pipe(v.array(Evaluation), v.nonEmpty()),
});

/** IAM is a global service, with its endpoint in this region. */
export const IAM_REGION = 'us-east-1';

interface SimulatedCall extends Pick<ReadRequest<unknown>, 'ifMissing'> {
  readonly roleArn: string;
  readonly action: string;
  /** The region that would get the call. */
  readonly region: string;
  readonly arns: readonly string[];
  readonly context?: Readonly<Record<string, string | readonly string[]>>;
}

export interface SimulatedDenial {
  readonly arn: string;
  readonly isExplicit: boolean;
  readonly isByOrganization: boolean;
  readonly isByBoundary: boolean;
  /** The condition keys that the role's policies use, and that the simulation was not given. */
  readonly missingKeys: readonly string[];
}

/** Returns the resources on which IAM's simulation denies the action. It sees no resource policy and no key policy. */
export async function listSimulatedDenials(
  read: ReadAws,
  { roleArn, action, region, arns, context, ifMissing }: SimulatedCall,
): Promise<readonly SimulatedDenial[]> {
  // IAM does not report which context keys a service control policy needs, so supply the most common ones.
  const keys = {
    ...context,
    'aws:RequestedRegion': region,
    'aws:PrincipalArn': roleArn,
    'aws:PrincipalAccount': roleArn.split(':')[4] ?? '',
  };
  const { EvaluationResults: evaluations } = await read({
    action: 'iam:SimulatePrincipalPolicy',
    region: IAM_REGION,
    input: {
      PolicySourceArn: roleArn,
      MaxItems: 1_000,
      ActionNames: [action],
      ResourceArns: arns,
      ContextEntries: Object.entries(keys).map(([ContextKeyName, value]) => ({
        ContextKeyName,
        ContextKeyType: typeof value === 'string' ? 'string' : 'stringList',
        ContextKeyValues: [value].flat(),
      })),
    },
    schema: Simulation,
    ...(ifMissing && { ifMissing }),
  });

  return arns.flatMap((arn) =>
    evaluations.flatMap((evaluation) => {
      // IAM returns either one result per action with nested resource results, or one result per resource. Handle both.
      const { EvalResourceName: name = arn, ResourceSpecificResults: results, EvalDecision } = evaluation;
      const ownResult = results.find(({ EvalResourceName }) => EvalResourceName === arn);
      if (ownResult === undefined && name !== arn && arns.includes(name)) return [];
      const decision = ownResult?.EvalResourceDecision ?? EvalDecision;
      if (decision === 'allowed') return [];

      const details = { ...evaluation, ...ownResult };
      return {
        arn,
        isExplicit: decision === 'explicitDeny',
        isByOrganization: details.OrganizationsDecisionDetail?.AllowedByOrganizations === false,
        isByBoundary: details.PermissionsBoundaryDecisionDetail?.AllowedByPermissionsBoundary === false,
        // For `*`, IAM lists the missing keys only in the action's result (API reference, ResourceSpecificResult).
        missingKeys: (arn === '*' ? evaluation : details).MissingContextValues ?? [],
      };
    }),
  );
}

export function describeDenialCause({ isByOrganization, isByBoundary, isExplicit }: SimulatedDenial): string {
  if (isByOrganization) return 'a service control policy denies it';
  if (isByBoundary) return 'the permissions boundary denies it';
  return isExplicit ? 'a policy denies it' : 'no policy of the role allows it';
}
