import { MANIFEST_DOUBT_SUFFIX } from '../../base/controllers.ts';
import { asObjectOrEmpty } from '../../base/json.ts';
import type { Autoscaler, Workload } from './objects.ts';
import { findController } from './pods.ts';

export function listControllerProblems({ autoscalers }: Workload): readonly string[] {
  const names = autoscalers.map(({ metadata }) => metadata.name);
  return [
    ...(names.length > 1 ? [`the autoscalers ${names.join(' and ')} scale the same Deployment: keep one`] : []),
    ...autoscalers.flatMap(({ metadata: { name, ownerReferences } }) =>
      ownerReferences
        .filter(({ controller }) => controller === true)
        .map(
          (owner) =>
            `the autoscaler ${name} belongs to the ${owner.kind} ${owner.name}, which would undo Muster's changes`,
        ),
    ),
  ];
}

type Metadata = Autoscaler['metadata'];
type ToolNames = readonly (readonly [manager: RegExp, tool: string])[];

/** GitOps tools, which automatically revert a resource to its manifest. */
const GITOPS_TOOLS: ToolNames = [
  [/^argocd/, 'Argo CD'],
  [/^(kustomize|helm)-controller$/, 'Flux'],
];
const KNOWN_TOOLS: ToolNames = [...GITOPS_TOOLS, [/^helm$/, 'Helm'], [/^terraform/i, 'Terraform'], [/^keda/, 'KEDA']];

/**
 * With this annotation on the Deployment, a team declares that its GitOps tool ignores replica counts. Muster has no
 * permission to read the tool's own ignore rules.
 */
const IGNORED_ANNOTATION = 'muster/gitops-ignores-counts';
const BOUNDS = ['minReplicas', 'maxReplicas'];

export const listManagers = ({ managedFields }: Metadata, field: string): readonly string[] =>
  managedFields.flatMap(({ manager, fieldsV1 }) => (`f:${field}` in (fieldsV1?.['f:spec'] ?? {}) ? manager : []));

const findOwningTool = (metadata: Metadata, fields: readonly string[], tools: ToolNames): string | undefined =>
  tools.find(([pattern]) =>
    fields.some((field) => listManagers(metadata, field).some((name) => pattern.test(name))),
  )?.[1];

/** Returns the fields of the spec that a client-side apply has recorded, or undefined if there is no such record. */
function listAppliedFields({ annotations }: Metadata): readonly string[] | undefined {
  try {
    const manifest: unknown = JSON.parse(annotations['kubectl.kubernetes.io/last-applied-configuration'] ?? '');
    return Object.keys(asObjectOrEmpty(asObjectOrEmpty(manifest)['spec']));
  } catch {
    return undefined;
  }
}

interface Claim {
  readonly tool: string;
  readonly isInDoubt: boolean;
}

/**
 * Returns the GitOps tool whose manifest sets one of the fields. A write by Muster replaces the field's manager and so
 * hides the tool's claim. The result may then be marked `isInDoubt`.
 */
function findClaim(metadata: Metadata, fields: readonly string[]): Claim | undefined {
  const owner = findOwningTool(metadata, fields, GITOPS_TOOLS);
  if (owner !== undefined) return { tool: owner, isInDoubt: false };
  const tool = findOwningTool(metadata, ['template', 'scaleTargetRef'], GITOPS_TOOLS);
  if (tool === undefined) return undefined;
  const appliedFields = listAppliedFields(metadata);
  if (appliedFields !== undefined)
    return fields.some((field) => appliedFields.includes(field)) ? { tool, isInDoubt: false } : undefined;
  // After a Deployment is scaled to 0, `replicas` has no field manager until the next apply.
  const hidingManagers = fields.includes('replicas') ? ['muster', ''] : ['muster'];
  return fields.some((field) => hidingManagers.includes(listManagers(metadata, field).join()))
    ? { tool, isInDoubt: true }
    : undefined;
}

function listClaims({ deployment, autoscalers }: Workload): readonly (Claim & { readonly what: string })[] {
  if (deployment.metadata.annotations[IGNORED_ANNOTATION] === 'true') return [];
  return [
    {
      claim: findClaim(deployment.metadata, ['replicas']),
      what: "the Deployment's replicas, and may undo a scale-out or a fence",
    },
    ...autoscalers.map(({ metadata }) => ({
      claim: findClaim(metadata, BOUNDS),
      what: `the bounds of the autoscaler ${metadata.name}, and may undo a scale-out`,
    })),
  ].flatMap(({ claim, what }) => (claim === undefined ? [] : [{ ...claim, what }]));
}

export const listControllerWarnings = (workload: Workload): readonly string[] =>
  listClaims(workload).map(
    ({ tool, what, isInDoubt }) => `${tool} manages ${what}${isInDoubt ? MANIFEST_DOUBT_SUFFIX : ''}`,
  );

/**
 * Returns the first of: the tool that last wrote the replica count, the tool whose manifest sets the count or its
 * bounds, and the Deployment's owner.
 */
export function findManagingTool(workload: Workload): string | undefined {
  const owner = findController(workload.deployment);
  return (
    findOwningTool(workload.deployment.metadata, ['replicas'], KNOWN_TOOLS) ??
    listClaims(workload).find(({ isInDoubt }) => !isInDoubt)?.tool ??
    (owner && `the ${owner.kind} ${owner.name}`)
  );
}
