import * as v from 'valibot';
import { expect, test } from 'vitest';
import { planCapacityRaise, planServiceStop, toCapacity } from '../../../../core/aws/capacity.ts';
import { AutoscalerSchema, DeploymentSchema, PodSchema, type Workload } from '../../../../core/compute/eks/objects.ts';
import { describeWorkload } from '../../../../core/compute/eks/workload.ts';
import { COUNT_OBSERVATION_FORMAT } from '../../../../core/drivers/answers.ts';
import { isSameResourceValue } from '../../../../core/steps/report/drift.ts';
import { observedService } from '../../fixture.ts';

const HASH = { 'pod-template-hash': '5d8f' };
const ownedBy = (kind: string, name: string) => ({ ownerReferences: [{ kind, name, controller: true }] });
const ofDeployment = (name: string) => ({ ...ownedBy('ReplicaSet', `${name}-5d8f`), labels: HASH });
const createPod = (metadata: object, status: object = { phase: 'Running' }) =>
  v.parse(PodSchema, { metadata: { name: 'one', ...metadata }, status });
const createDeployment = (metadata: object) =>
  v.parse(DeploymentSchema, { metadata: { name: 'web', ...metadata }, status: {} });
const observe = (changes: Partial<Workload>, replicas = 0) =>
  describeWorkload({
    scale: { spec: { replicas }, status: { replicas: 0, selector: 'app=web' } },
    deployment: createDeployment({}),
    autoscalers: [],
    pods: [],
    ...changes,
  });

test.each([
  ['the Deployment web-metrics', ofDeployment('web-metrics')],
  ['the Deployment we', ofDeployment('we')],
  ['the Job web', ownedBy('Job', 'web')],
  ['the CronJob report', ownedBy('Job', 'report-29970720')],
  ['the StatefulSet cache', ownedBy('StatefulSet', 'cache')],
])('pods of %s cause one warning and do not count as the service’s pods', (name, metadata) => {
  expect(observe({ pods: [createPod(metadata), createPod(metadata)] })).toMatchObject({
    present: 0,
    neighbours: [name],
    warnings: [expect.stringContaining(name)],
  });
});

test.each([
  ['no owner', { labels: HASH }],
  ['an owner that does not control it', { ownerReferences: [{ kind: 'Job', name: 'report' }] }],
  ['a ReplicaSet and no hash', ownedBy('ReplicaSet', 'old-5d8f')],
  ['a ReplicaSet that is not named after its hash', { ...ownedBy('ReplicaSet', 'old'), labels: HASH }],
  ['an owner of an unknown kind', { ...ownedBy('CloneSet', 'other-5d8f'), labels: HASH }],
])('a pod with %s counts as the service’s pod and causes a warning', (_, metadata) => {
  expect(observe({ pods: [createPod(metadata)] })).toMatchObject({
    present: 1,
    warnings: [expect.stringContaining('no fence is confirmed')],
  });
});

test.each([3, 253])('a Deployment with a name of %i letters recognises its own pod', (length) => {
  const name = 'w'.repeat(length);
  const pods = [createPod(ofDeployment(name.slice(0, 248)))];
  expect(observe({ deployment: createDeployment({ name }), pods })).toMatchObject({ present: 1, warnings: [] });
});

test('does not warn about another workload’s pod that has finished or is listed in muster.yaml', () => {
  const pods = [createPod(ofDeployment('jobs')), createPod(ownedBy('Job', 'migrate'), { phase: 'Succeeded' })];
  expect(observe({ pods, namedDeployments: ['web', 'jobs'] })).toMatchObject({ present: 0, warnings: [] });
});

test('another workload’s unschedulable pod does not count as a start failure', () => {
  const pods = [createPod(ofDeployment('other'), { conditions: [{ reason: 'Unschedulable' }] })];
  expect(observe({ pods }, 2).startFailure).toBeUndefined();
});

test('detects an unsupported Argo Rollout from its pods or its autoscaler', () => {
  const pods = [createPod({ ...ownedBy('ReplicaSet', 'web-5d8f'), labels: { 'rollouts-pod-template-hash': '5d8f' } })];
  const problems = [expect.stringContaining('Argo Rollouts')];
  expect(observe({ pods })).toMatchObject({ present: 1, problems, warnings: [] });
  expect(observe({ hasRolloutAutoscaler: true }).problems).toEqual(problems);
});

test('readiness warns of an operator that owns the Deployment', () => {
  const { warnings } = observe({ deployment: createDeployment(ownedBy('Revision', 'web-1')) });
  expect(warnings).toEqual([expect.stringContaining('belongs to the Revision web-1')]);
});

const RESTING = observedService({ min: 0, restingMin: 3, desired: 0, max: 8 });

test('starting a Deployment from zero replicas does not lower its autoscaler’s minimum', () => {
  expect(planServiceStop(RESTING, [])).toBeUndefined();
  expect(planCapacityRaise(RESTING, { min: 0, desired: 0, max: 8 })).toBeUndefined();
  expect(planCapacityRaise(RESTING, { min: 2, desired: 2, max: 2 })).toEqual({ min: 3, desired: 3, max: 8 });
});

test('a stopped Deployment with its original autoscaler bounds does not count as restored', () => {
  expect(isSameResourceValue({ min: 3, desired: 4, max: 8 }, toCapacity(RESTING))).toBe(false);
});

test.each([{ desired: 1 }, { min: 1 }, { max: 2 }])(
  'rejects a driver response that combines `restingMin: 3` with %j',
  (change) => {
    const answer = { desired: 0, ready: 0, present: 0, min: 0, max: 8, restingMin: 3 };
    expect([answer, { ...answer, ...change }].map((one) => v.is(COUNT_OBSERVATION_FORMAT.schema, one))).toEqual([
      true,
      false,
    ]);
  },
);

test('reports Flagger’s primary Deployment as a problem unless muster.yaml lists it', () => {
  const spec = { scaleTargetRef: { kind: 'Deployment', name: 'web-primary' }, maxReplicas: 4 };
  const scaledBy = (metadata: object) => ({
    primaryAutoscalers: [v.parse(AutoscalerSchema, { metadata: { name: 'web-primary', ...metadata }, spec })],
  });
  const managedFields = [{ manager: 'flagger', fieldsV1: { 'f:spec': { 'f:replicas': {} } } }];
  for (const sign of [scaledBy(ownedBy('Canary', 'web')), { deployment: createDeployment({ managedFields }) }]) {
    expect(observe(sign)).toMatchObject({ present: 1, problems: [expect.stringContaining('Flagger')] });
    expect(observe({ ...sign, namedDeployments: ['web-primary'] })).toMatchObject({ present: 0, problems: [] });
  }
  expect(observe(scaledBy({}))).toMatchObject({ present: 0, problems: [] });
});

test('a driver’s response is accepted even if managedBy or neighbours has an unexpected type', () => {
  const counts = { desired: 1, ready: 1, present: 1 };
  const answer = { ...counts, managedBy: { team: 'pay' }, neighbours: 3 };
  expect(v.parse(COUNT_OBSERVATION_FORMAT.schema, answer)).toEqual({ ...counts, managedBy: '', neighbours: [] });
});
