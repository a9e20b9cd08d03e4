import type { Config } from '../../base/config/schema.ts';
import { groupBy } from '../../base/group-by.ts';
import { SIDES } from '../../base/side.ts';
import type { ServiceOfKind } from '../rules.ts';
import { hashName } from './names.ts';

type EksTarget = ServiceOfKind<'eks'>['home'];

/** A Deployment that muster.yaml names. */
export interface EksDeployment extends EksTarget {
  readonly application: string;
  readonly service: ServiceOfKind<'eks'>;
  /** Undefined for Muster's own. */
  readonly account: string | undefined;
  readonly region: string;
  /** Of its side in muster.yaml. */
  readonly path: readonly PropertyKey[];
}

export interface EksCluster extends Pick<EksDeployment, 'account' | 'region' | 'cluster' | 'vpc'> {
  readonly deployments: readonly EksDeployment[];
}

const listEksDeployments = ({ applications }: Pick<Config, 'applications'>): readonly EksDeployment[] =>
  Object.entries(applications).flatMap(([application, app]) =>
    app.services.flatMap((service, index) =>
      service.kind === 'eks'
        ? SIDES.map((side) => ({
            ...service[side],
            application,
            service,
            account: app.account?.id,
            region: app[side],
            path: ['applications', application, 'services', index, side],
          }))
        : [],
    ),
  );

/** Returns each cluster once. One of its services that names `vpc` does so for all. */
export const listEksClusters = (config: Pick<Config, 'applications'>): readonly EksCluster[] =>
  [
    ...groupBy(
      listEksDeployments(config),
      ({ account, region, cluster }) => `${account} ${region} ${cluster}`,
    ).values(),
  ].flatMap((deployments) => {
    const first = deployments.find(({ vpc }) => vpc !== undefined) ?? deployments[0];
    if (first === undefined) return [];
    const { account, region, cluster, vpc } = first;
    return [{ account, region, cluster, vpc, deployments }];
  });

/** Returns the variables by which a function of the stack `muster-eks` knows its job, and `setup` whether it is up to date. */
export const getEksVariables = (
  { account, cluster, vpc, deployments }: EksCluster,
  verb: string,
): Readonly<Record<string, string>> => ({
  MUSTER_EKS_CLUSTER: cluster,
  MUSTER_EKS_VERB: verb,
  MUSTER_EKS_STAMP: hashName(
    JSON.stringify([
      vpc,
      deployments.map(({ application, service, namespace, deployment }) => [
        application,
        service.name,
        namespace,
        deployment,
      ]),
    ]),
  ),
  ...(account === undefined ? {} : { MUSTER_EKS_ACCOUNT: account }),
});
