import * as v from 'valibot';
import type { CountObservation, CountSetEvent } from '../../drivers/protocol.ts';

// What the driver reads of Kubernetes. The API leaves out a count of 0.
const count = v.optional(v.number(), 0);
const text = v.optional(v.string());
const listOf = <Item extends v.GenericSchema>(item: Item) => v.nullish(v.array(item), []);

const Metadata = v.object({
  name: v.string(),
  deletionTimestamp: v.nullish(v.string()),
  ownerReferences: listOf(v.object({ kind: v.string(), name: v.string(), controller: v.optional(v.boolean()) })),
  managedFields: listOf(
    v.object({
      manager: v.optional(v.string(), ''),
      fieldsV1: v.optional(v.object({ 'f:spec': v.optional(v.record(v.string(), v.unknown())) })),
    }),
  ),
});

export const ScaleSchema = v.object({
  spec: v.object({ replicas: count }),
  status: v.object({ replicas: count, selector: v.pipe(v.string(), v.nonEmpty()) }),
});
export const DeploymentSchema = v.object({
  metadata: Metadata,
  status: v.object({
    readyReplicas: count,
    conditions: listOf(v.object({ type: v.string(), status: v.string(), message: text })),
  }),
});
export const AutoscalerSchema = v.object({
  metadata: Metadata,
  spec: v.object({
    scaleTargetRef: v.object({ kind: v.string(), name: v.string() }),
    minReplicas: v.optional(v.number(), 1),
    maxReplicas: v.number(),
  }),
});
const ContainerStatuses = listOf(
  v.object({ state: v.optional(v.object({ waiting: v.optional(v.object({ reason: text, message: text })) })) }),
);
export const PodSchema = v.object({
  status: v.object({
    phase: text,
    conditions: listOf(v.object({ reason: text, message: text })),
    initContainerStatuses: ContainerStatuses,
    containerStatuses: ContainerStatuses,
  }),
});

export type Autoscaler = v.InferOutput<typeof AutoscalerSchema>;

/** A Deployment, with all that decides how many pods it has. */
export interface Workload {
  readonly scale: v.InferOutput<typeof ScaleSchema>;
  readonly deployment: v.InferOutput<typeof DeploymentSchema>;
  readonly autoscalers: readonly Autoscaler[];
  readonly pods: readonly v.InferOutput<typeof PodSchema>[];
}

export const isAutoscalerOf = (deployment: string, { spec: { scaleTargetRef } }: Autoscaler): boolean =>
  scaleTargetRef.kind === 'Deployment' && scaleTargetRef.name === deployment;

export function describeWorkload(workload: Workload): CountObservation {
  const { scale, deployment, autoscalers, pods } = workload;
  const [desired, ready] = [scale.spec.replicas, deployment.status.readyReplicas];
  // A terminating pod has left the Deployment's counts, and its code may still write.
  const livingCount = pods.filter(({ status: { phase } }) => phase !== 'Succeeded' && phase !== 'Failed').length;
  const bounds = autoscalers[0]?.spec;
  const startFailure = ready < desired ? findStartFailure(workload) : undefined;
  return {
    desired,
    ready,
    present: Math.max(livingCount, scale.status.replicas, ready),
    // Without replicas an autoscaler rests, whatever its minimum says.
    ...(bounds === undefined ? {} : { min: desired === 0 ? 0 : bounds.minReplicas, max: bounds.maxReplicas }),
    ...(startFailure === undefined ? {} : { startFailure }),
    problems: listProblems(workload),
    warnings: listWarnings(workload),
  };
}

/** Returns the bounds to write to an autoscaler, or undefined if it has them. It takes no 0, and no minimum above its maximum. */
export function planBounds(
  { spec }: Autoscaler,
  { min, max }: Pick<CountSetEvent, 'min' | 'max'>,
): { readonly minReplicas: number; readonly maxReplicas: number } | undefined {
  const maxReplicas = Math.max(1, max ?? spec.maxReplicas, min ?? 0);
  const minReplicas = Math.min(Math.max(1, min ?? spec.minReplicas), maxReplicas);
  return minReplicas === spec.minReplicas && maxReplicas === spec.maxReplicas
    ? undefined
    : { minReplicas, maxReplicas };
}

/** Every pod passes through these. */
const USUAL_WAITS = ['ContainerCreating', 'PodInitializing'];

function findStartFailure({ deployment, pods }: Workload): string | undefined {
  const podCauses = pods.flatMap(({ status }) => [
    ...status.conditions.filter(({ reason }) => reason === 'Unschedulable'),
    ...[...status.initContainerStatuses, ...status.containerStatuses].flatMap(({ state }) =>
      state?.waiting?.reason === undefined || USUAL_WAITS.includes(state.waiting.reason) ? [] : [state.waiting],
    ),
  ]);
  const [cause] = podCauses;
  if (cause !== undefined) return [cause.reason, cause.message].filter(Boolean).join(': ');
  return deployment.status.conditions.find(({ type, status }) => type === 'ReplicaFailure' && status === 'True')
    ?.message;
}

function listProblems({ autoscalers }: Workload): readonly string[] {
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

/** By the names under which they write. */
const GITOPS_TOOLS = [
  [/^argocd/, 'Argo CD'],
  [/^(kustomize|helm)-controller$/, 'Flux'],
] as const;

function listWarnings({ deployment, autoscalers }: Workload): readonly string[] {
  const listTools = ({ managedFields }: Autoscaler['metadata'], keys: readonly string[]): readonly string[] =>
    GITOPS_TOOLS.filter(([pattern]) =>
      managedFields.some(
        ({ manager, fieldsV1 }) =>
          pattern.test(manager) && keys.some((key) => `f:${key}` in (fieldsV1?.['f:spec'] ?? {})),
      ),
    ).map(([, tool]) => tool);
  return [
    ...listTools(deployment.metadata, ['replicas']).map(
      (tool) => `${tool} manages the Deployment's replicas, and may undo a scale-out or a fence`,
    ),
    ...autoscalers.flatMap(({ metadata }) =>
      listTools(metadata, ['minReplicas', 'maxReplicas']).map(
        (tool) => `${tool} manages the bounds of the autoscaler ${metadata.name}, and may undo a scale-out`,
      ),
    ),
  ];
}
