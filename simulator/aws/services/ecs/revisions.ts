import type {
  ContainerDefinition,
  DescribeServiceRevisionsRequest,
  DescribeServiceRevisionsResponse,
} from '@aws-sdk/client-ecs';
import type { Call } from '../../service.ts';
import type { DeploymentState, EcsServiceState } from './model.ts';
import type { EcsState } from './state.ts';

const listContainers = (state: EcsState, { taskDefinitionArn }: DeploymentState): readonly ContainerDefinition[] =>
  state.taskDefinitions.get(taskDefinitionArn)?.definition.containerDefinitions ?? [];

/**
 * Resolves the tags of a new primary deployment. Only ECS's own controller does so, and only if the deployment starts a
 * task (Developer Guide, "Container image resolution").
 */
export function pinDigests(
  state: EcsState,
  { deployments: [primary], controller, desiredCount }: EcsServiceState,
): void {
  if (primary === undefined || controller !== 'ECS' || desiredCount === 0) return;
  for (const { image = '', versionConsistency } of listContainers(state, primary)) {
    const digest = state.options.images?.resolveTag(image);
    if (digest !== undefined && versionConsistency !== 'disabled') primary.digests.set(image, digest);
  }
}

/** Returns why a deployment's tasks cannot pull one of their digests, or undefined if they can pull all. */
export function findPullFailure(state: EcsState, { digests }: DeploymentState): string | undefined {
  const missing = [...digests].find(([image, digest]) => !state.options.images?.canPull(image, digest));
  return missing && `CannotPullContainerError: failed to resolve ref ${missing.join('@')}: not found`;
}

export const getRevisionArn = (service: EcsServiceState, { id }: DeploymentState): string =>
  `${service.arn.replace(':service/', ':service-revision/')}/${id.split('/').at(-1)}`;

export function describeRevisions(
  state: EcsState,
  { serviceRevisionArns = [] }: DescribeServiceRevisionsRequest,
  call: Call,
): DescribeServiceRevisionsResponse {
  const here = [...state.services.values()].filter(({ region }) => region === call.region);
  const serviceRevisions = here.flatMap((service) =>
    service.deployments
      .filter((deployment) => serviceRevisionArns.includes(getRevisionArn(service, deployment)))
      .map((deployment) => ({
        serviceRevisionArn: getRevisionArn(service, deployment),
        serviceArn: service.arn,
        clusterArn: service.clusterArn,
        taskDefinition: deployment.taskDefinitionArn,
        containerImages: listContainers(state, deployment).map(({ name, image = '' }) => ({
          containerName: name,
          image,
          ...(deployment.digests.has(image) && { imageDigest: deployment.digests.get(image) }),
        })),
      })),
  );
  const missing = serviceRevisionArns.filter((arn) => serviceRevisions.every((one) => one.serviceRevisionArn !== arn));
  return { serviceRevisions, failures: missing.map((arn) => ({ arn, reason: 'MISSING' })) };
}
