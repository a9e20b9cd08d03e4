import type { WireRequest, WireResponse } from '../../../wire.ts';
import { describeAutoscalers, describeDeployment, describePods, describeScale } from './objects.ts';
import type { Workload } from './workload.ts';

export interface Cluster {
  readonly name: string;
  readonly isPublic: boolean;
  /** The Deployments, by `namespace/name`. An autoscaler is named after its Deployment, with the suffix `-hpa`. */
  readonly deployments: Map<string, Workload>;
  /** If set, requests fail with this status: 401 simulates a missing access entry, 403 a missing Role. */
  refusal: 401 | 403 | undefined;
  authenticationMode?: 'CONFIG_MAP' | 'API_AND_CONFIG_MAP' | 'API';
}

export const toJsonResponse = (status: number, body: unknown): WireResponse => ({
  status,
  headers: { 'content-type': 'application/json' },
  body: new TextEncoder().encode(JSON.stringify(body)),
});

const refuse = (code: number, message: string): WireResponse => toJsonResponse(code, { kind: 'Status', code, message });
const answerList = (items: readonly object[]): WireResponse => toJsonResponse(200, { metadata: {}, items });

const PATH_PATTERN = /^\/(?:api|apis\/[\w.]+)\/v\d\/namespaces\/([^/]+)\/(\w+)(?:\/([^/]+))?(\/scale)?$/;

/**
 * Serves the part of the Kubernetes API that scales a Deployment. `npm run e2e -- eks` tests the same calls against a
 * real API server.
 */
export function serveKubernetes(cluster: Cluster, request: WireRequest): WireResponse {
  const { method, url } = request;
  if (cluster.refusal === 401 || !hasToken(request)) return refuse(401, 'Unauthorized');
  const [, namespace, resource, name = '', scale] = PATH_PATTERN.exec(url.pathname) ?? [];
  if (cluster.refusal === 403)
    return refuse(403, `${resource} is forbidden: User "muster" has no right to it in the namespace "${namespace}"`);
  const find = (deployment: string): Workload | undefined => cluster.deployments.get(`${namespace}/${deployment}`);
  if (resource === 'pods') {
    const deployment = url.searchParams.get('labelSelector')?.replace('app=', '') ?? '';
    const selected = find(deployment);
    return answerList(selected === undefined ? [] : describePods(deployment, selected));
  }
  if (resource === 'horizontalpodautoscalers' && name === '') return listAutoscalers(cluster, namespace);
  const workload = find(resource === 'deployments' ? name : name.replace(/-hpa$/, ''));
  if (workload === undefined) return refuse(404, `${resource} "${name}" not found`);
  if (url.searchParams.get('dryRun') === 'All') return toJsonResponse(200, {});
  const spec = method === 'PATCH' ? JSON.parse(new TextDecoder().decode(request.body)).spec : undefined;
  const manager = url.searchParams.get('fieldManager') ?? request.headers['user-agent']?.split('/')[0] ?? 'unknown';
  if (resource !== 'deployments') return patchAutoscaler(workload, spec ?? {}, manager);
  if (scale === undefined) return toJsonResponse(200, describeDeployment(name, workload));
  if (spec !== undefined) patchScale(workload, spec.replicas, manager);
  return toJsonResponse(200, describeScale(name, workload));
}

/** The signature is not checked. */
function hasToken({ headers }: WireRequest): boolean {
  const token = /^Bearer k8s-aws-v1\.(.+)$/.exec(headers['authorization'] ?? '')?.[1] ?? '';
  return /^https:\/\/sts\..*x-k8s-aws-id/.test(Buffer.from(token, 'base64url').toString());
}

const listAutoscalers = ({ deployments }: Cluster, namespace: string | undefined): WireResponse =>
  answerList(
    [...deployments].flatMap(([key, workload]) => {
      const [ownNamespace, name = ''] = key.split('/');
      return ownNamespace === namespace ? describeAutoscalers(name, workload) : [];
    }),
  );

/** Seen on 1.34.3: a change to 0 leaves the count without a manager, and later changes through `/scale` give it none. */
function patchScale(workload: Workload, replicas: number, manager: string): void {
  const { managers } = workload.metadata;
  const isUnmanaged = managers['replicas'] === undefined || (replicas === 0 && workload.replicas > 0);
  workload.scale(replicas, manager);
  if (isUnmanaged) delete managers['replicas'];
}

function patchAutoscaler(
  workload: Workload,
  spec: { minReplicas?: number; maxReplicas?: number },
  manager: string,
): WireResponse {
  const { minReplicas: min = workload.bounds?.min ?? 0, maxReplicas: max = workload.bounds?.max ?? 0 } = spec;
  if (min < 1 || max < min) return refuse(422, 'minReplicas must be from 1 to maxReplicas');
  workload.setBounds({ min, max }, manager);
  return toJsonResponse(200, {});
}
