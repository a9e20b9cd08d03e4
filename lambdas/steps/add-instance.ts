import type { ClusterObserved } from '../../core/aws/topology.ts';
import type { AddedInstance } from '../../core/data/added-instance.ts';
import { getClientOptions } from '../base/client-options.ts';
import { STANDARD_RETRY } from '../base/clients.ts';
import { getAddedInstanceClient } from '../data/kinds.ts';
import type { StepChange, StepContext } from '../runner/step.ts';

export interface CreateInstanceAction {
  readonly instance: AddedInstance;
  readonly cluster: ClusterObserved;
}

export const createInstanceChange = (
  instance: AddedInstance,
  cluster: ClusterObserved,
  region: string,
): StepChange<CreateInstanceAction> => ({
  action: { instance, cluster },
  act: { kind: 'create-instance', instance: instance.id, cluster: instance.cluster },
  change: { resource: { kind: 'db-instance', name: instance.id }, region, before: 'absent', after: instance.class },
});

export const getInstanceClient = ({ configuredApp }: Pick<StepContext, 'configuredApp'>) =>
  getAddedInstanceClient(configuredApp, getClientOptions(configuredApp, STANDARD_RETRY));

export async function createInstance({ instance, cluster }: CreateInstanceAction, context: StepContext): Promise<void> {
  await getInstanceClient(context)?.tryCreate(instance, cluster, context.operation.id);
}
