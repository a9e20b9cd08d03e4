import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseAllDocuments } from 'yaml';
import { planCapacityRaise, planServiceStop, toCapacity } from '../../../core/aws/capacity.ts';
import type { ServiceConfig } from '../../../core/base/config/schema.ts';
import type { CountObservation, DriverFailure } from '../../../core/drivers/protocol.ts';
import { createBestEffortRetry } from '../../../lambdas/base/clients.ts';
import { toCallFailure } from '../../../lambdas/base/errors.ts';
import type { ComputeClient } from '../../../lambdas/compute/client.ts';
import { getComputeClient } from '../../../lambdas/compute/kinds.ts';
import { ROOT } from '../../contract/sources.ts';
import { narrate, waitFor } from '../support.ts';
import type { Aws } from './aws.ts';
import type { Cluster } from './cluster.ts';

/** The standby of examples/configs/eks.yaml. */
export const STANDBY = { region: 'eu-central-1', cluster: 'spare' };

const DEPLOYMENT = '/apis/apps/v1/namespaces/pay/deployments/web';
const AUTOSCALERS = '/apis/autoscaling/v2/namespaces/pay/horizontalpodautoscalers';
const PODS = '/api/v1/namespaces/pay/pods';
const RBAC = '/apis/rbac.authorization.k8s.io/v1/namespaces/pay';

interface Stage {
  readonly aws: Aws;
  readonly cluster: Cluster;
  readonly service: ServiceConfig;
  /** What the steps use. It reaches the packaged functions through Lambda's API. */
  readonly client: ComputeClient;
}

const ask = async ({ aws }: Stage, verb: 'observe' | 'set', fields: object = {}) => {
  const event = { version: 1, do: verb, application: 'pay', name: 'web', region: STANDBY.region, ...fields };
  const answer = await aws.functions.get(`muster-eks-${verb}-${STANDBY.cluster}`)?.(event);
  return answer as Partial<CountObservation & DriverFailure>;
};

const applyDeployment = ({ cluster }: Stage, manager: string, replicas: number): Promise<unknown> =>
  cluster.call('PATCH', `${DEPLOYMENT}?fieldManager=${manager}&force=true`, {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: {
      replicas,
      selector: { matchLabels: { app: 'web' } },
      template: {
        metadata: { labels: { app: 'web' } },
        spec: { nodeName: 'made-up', containers: [{ name: 'web', image: 'web:1' }] },
      },
    },
  });

async function listPods({ cluster }: Stage): Promise<readonly string[]> {
  const { items } = await cluster.call<{ items: { metadata: { name: string } }[] }>('GET', PODS);
  return items.map(({ metadata }) => metadata.name);
}

async function readBounds({ cluster }: Stage): Promise<readonly number[]> {
  const { spec } = await cluster.call<{ spec: { minReplicas: number; maxReplicas: number } }>(
    'GET',
    `${AUTOSCALERS}/by-load`,
  );
  return [spec.minReplicas, spec.maxReplicas];
}

async function grantAccess(stage: Stage): Promise<void> {
  const { aws, cluster } = stage;
  const refusedWith = (pattern: RegExp) => async () =>
    pattern.test((await ask(stage, 'observe', { isCheck: true })).error?.detail ?? '');
  assert.ok(await refusedWith(/HTTP 401/)());
  aws.hasAccessEntry = true;
  assert.equal((await ask(stage, 'observe')).error?.code, 'AccessDenied');
  assert.ok(await refusedWith(/HTTP 403/)());
  const documents = parseAllDocuments(readFileSync(join(ROOT, 'examples/drivers/eks-role.yaml'), 'utf8'));
  const [role, binding] = documents.map((document) => document.toJS());
  const readingRules = role.rules.map((rule: { verbs: string[] }) => ({
    ...rule,
    verbs: rule.verbs.filter((verb) => verb !== 'patch'),
  }));
  await cluster.call('POST', `${RBAC}/roles`, { ...role, rules: readingRules });
  await cluster.call('POST', `${RBAC}/rolebindings`, binding);
  await waitFor('the check to miss the right to scale', refusedWith(/but not scale it/), 60);
  await cluster.call('PUT', `${RBAC}/roles/muster`, role);
  await waitFor(
    'the check to pass',
    async () => (await ask(stage, 'observe', { isCheck: true })).error === undefined,
    60,
  );
  narrate('No access entry: 401. No Role: 403. A Role that only reads fails the check. The documented one passes');
}

async function scaleOut(stage: Stage): Promise<void> {
  const { client, cluster, service } = stage;
  const raised = planCapacityRaise(await client.observe('all'), service.active);
  assert.deepEqual(raised, { min: 2, desired: 4, max: 8 });
  await client.set(raised);
  await waitFor('4 pods', async () => (await listPods(stage)).length === 4, 120);
  assert.equal((await client.observe('count')).running, 0);
  const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
  for (const pod of await listPods(stage)) await cluster.call('PATCH', `${PODS}/${pod}/status`, { status });
  await waitFor('4 ready pods', async () => (await client.observe('count')).running === 4, 120);
  // Three periods of the autoscaler, whose old maximum was 3.
  await sleep(3_000);
  assert.deepEqual(toCapacity(await client.observe('all')), raised);
  narrate('4 pods are ready, and the autoscaler leaves them');
  await client.setBounds({ min: 1, max: 3 });
  await waitFor('the autoscaler to enforce a maximum', async () => (await client.observe('all')).desired === 3, 120);
  narrate('The autoscaler is at work: with a maximum of 3 it takes a pod away');
}

async function fence(stage: Stage): Promise<void> {
  const { client, cluster } = stage;
  const stopped = planServiceStop(await client.observe('left'), []);
  assert.ok(stopped);
  await client.set(stopped);
  const hasNoReplicas = async () =>
    !(await cluster.call<{ status: { replicas?: number } }>('GET', DEPLOYMENT)).status.replicas;
  await waitFor('the Deployment to count no replica', hasNoReplicas, 120);
  const left = await client.observe('left');
  assert.equal(planServiceStop(left, []), undefined);
  assert.deepEqual([left.desired, left.running], [0, 4]);
  const [lastPod, ...otherPods] = await listPods(stage);
  for (const pod of otherPods) await cluster.call('DELETE', `${PODS}/${pod}?gracePeriodSeconds=0`);
  assert.equal((await client.observe('left')).running, 1);
  narrate('The Deployment counts no replica, and one terminating pod keeps the fence open');
  await cluster.call('PATCH', `${PODS}/${lastPod}/status`, { status: { phase: 'Succeeded' } });
  await sleep(3_000);
  assert.deepEqual(await client.observe('left'), { ...left, running: 0 });
  assert.deepEqual(await readBounds(stage), [1, 3]);
  narrate('It has ended: nothing is left, and the autoscaler rests');
}

async function refuseBadChanges(stage: Stage): Promise<void> {
  assert.match((await ask(stage, 'observe', { do: 'set', desired: 2 })).error?.detail ?? '', /only observes/);
  assert.equal((await ask(stage, 'set', { name: 'other', desired: 2 })).error?.kind, 'refused');
  assert.equal((await ask(stage, 'set', { desired: -1 })).error?.kind, 'refused');
  assert.equal(
    (await ask(stage, 'set', { desired: 2, min: 2, notAfter: new Date(Date.now() - 1).toISOString() })).error?.kind,
    'silent',
  );
  assert.deepEqual([(await ask(stage, 'observe')).desired, await readBounds(stage)], [0, [1, 3]]);
  narrate('A set that is late, malformed, of another service or sent to `observe` changes nothing');
}

async function meetOtherControllers(stage: Stage): Promise<void> {
  await applyDeployment(stage, 'argocd-controller', 2);
  const ownerReferences = [
    { apiVersion: 'keda.sh/v1alpha1', kind: 'ScaledObject', name: 'web', uid: '1', controller: true },
  ];
  await stage.cluster.call('PATCH', `${AUTOSCALERS}/by-load`, { metadata: { ownerReferences } });
  const { warnings, problems } = await ask(stage, 'observe');
  assert.match(String(warnings), /^Argo CD manages the Deployment's replicas/);
  assert.match(String(problems), /^the autoscaler by-load belongs to the ScaledObject web/);
  assert.equal(planServiceStop(await stage.client.observe('left'), [])?.desired, 0);
  narrate('An applied manifest undoes the stop. The driver warns of it, and the fence would stop it again');
}

export async function playStory(aws: Aws, cluster: Cluster, service: ServiceConfig): Promise<void> {
  const client = getComputeClient(service, STANDBY.region, 'standby', {
    ...createBestEffortRetry(30_000),
    account: undefined,
  });
  const stage = { aws, cluster, service, client };
  await cluster.call('POST', '/api/v1/namespaces', { metadata: { name: 'pay' } });
  await applyDeployment(stage, 'kubectl', 0);
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  await cluster.call('POST', AUTOSCALERS, { metadata: { name: 'by-load' }, spec: { scaleTargetRef, maxReplicas: 3 } });
  for (const play of [grantAccess, scaleOut, fence, refuseBadChanges, meetOtherControllers]) await play(stage);
  await cluster.call('DELETE', DEPLOYMENT);
  assert.match(JSON.stringify(await client.observe('left').catch(toCallFailure)), /"code":"NotFound"/);
  cluster.setFrozen(true);
  assert.match(JSON.stringify(await client.observe('left').catch(toCallFailure)), /"kind":"silent".*the cluster spare/);
  narrate('A deleted Deployment is NotFound, and a frozen API server is silent. Neither reads as 0 pods');
}
