import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Need } from '../../../core/base/need.ts';
import { assessMove } from '../../../core/plan/assessment/assess-move.ts';
import { listLikelyNeeds } from '../../../core/plan/assessment/needs.ts';
import { toPlacement } from '../../../core/plan/placement/to-placement.ts';
import { observeTopology } from '../../../lambdas/plan/observe.ts';
import { buildShape, type ShapeWord } from '../../sim/stories/shape.ts';
import { type FakeAwsAnswer, fakeAws, serverError } from '../aws.ts';
import { played } from '../played.ts';
import { fakeNetwork, stubNetwork } from '../web.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  fakeNetwork.resolve = () => ['192.0.2.1'];
  fakeNetwork.ask = () => ({ status: 200 });
  stubNetwork();
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const HOME = 'us-east-2';
const answerAsDriver = (answer: object) => ({ Payload: Buffer.from(JSON.stringify(answer)) });
const failAsDriver = (more = {}) => answerAsDriver({ error: { kind: 'failing', detail: 'HTTP 503', ...more } });
const HEALTHY: Readonly<Record<string, FakeAwsAnswer>> = {
  DescribeDBClusters: { DBClusters: [{ DBClusterArn: 'arn', Status: 'available', EngineVersion: '16.4' }] },
  DescribeDBInstances: { DBInstances: [{ DBInstanceIdentifier: 'i', DBInstanceStatus: 'available' }] },
  DescribeServices: { services: [{ status: 'ACTIVE', desiredCount: 6, runningCount: 6 }] },
  DescribeScalableTargets: {},
  DescribeTargetHealth: {},
  DescribeAutoScalingGroups: { AutoScalingGroups: [{ DesiredCapacity: 6 }] },
  Invoke: answerAsDriver({ desired: 6, ready: 6, present: 6 }),
};

/** Observes an application while some commands fail. Returns the objections that a move with these needs gets. */
async function observeFailure(words: ShapeWord[], failures: typeof HEALTHY, needs?: readonly Need[]) {
  const app = buildShape(words).applications['shop'] ?? expect.unreachable();
  fakeAws({ ...HEALTHY, ...failures });
  const topology = await played(observeTopology('shop', app));
  const placement = toPlacement(topology, app);
  const move = { from: HOME, to: app.standby, needs: needs ?? listLikelyNeeds(app, false) };
  const { objections } = assessMove(app, move, { placement, earlier: { placements: [{ ...placement }] } });
  return { probes: topology.home.probes, objections: objections.map(({ says }) => says).join('\n') };
}

test.each([
  ['ecs', 'DescribeServices', 'ECS', 'ECS', () => serverError()],
  ['ecs', 'DescribeScalableTargets', 'Application Auto Scaling', 'Application Auto Scaling', () => serverError()],
  ['ecs', 'DescribeTargetHealth', 'Elastic Load Balancing', 'Elastic Load Balancing', () => serverError()],
  ['asg', 'DescribeAutoScalingGroups', 'EC2 Auto Scaling', 'Auto Scaling', () => serverError()],
  ['asg', 'DescribeTargetHealth', 'Elastic Load Balancing', 'Elastic Load Balancing', () => serverError()],
  ['eks', 'Invoke', 'the Kubernetes API of web', 'EKS', () => failAsDriver()],
  ['eks', 'Invoke', 'EKS', 'EKS', () => failAsDriver({ failedApi: 'EKS' })],
  ['eks', 'Invoke', 'Lambda', 'Lambda', () => serverError()],
  ['eks', 'DescribeTargetHealth', 'Elastic Load Balancing', 'Elastic Load Balancing', () => serverError()],
  ['fn', 'Invoke', 'the driver of web', 'driver', () => failAsDriver()],
  ['fn', 'Invoke', 'Lambda', 'Lambda', () => serverError()],
] as const)('with %s, a failure of %s is blamed on %s', async (kind, command, api, probeTitle, answer) => {
  const { objections, probes } = await observeFailure([kind], { [command]: answer }, [
    { api: 'compute', region: HOME },
  ]);

  expect(objections).toContain(`The move needs ${api} in ${HOME}, which fails`);
  expect(probes.filter(({ part, result }) => part === 'controlPlane' && result !== 'ok')).toMatchObject([
    { what: expect.stringContaining(`${probeTitle} (web)`) },
  ]);
});

test.each([
  ['ecs', 'DescribeServices', 'DescribeScalableTargets', 'ECS'],
  ['asg', 'DescribeAutoScalingGroups', 'DescribeTargetHealth', 'EC2 Auto Scaling'],
  ['eks', 'Invoke', 'DescribeTargetHealth', 'Lambda'],
] as const)('with %s, if %s fails later than %s, the move is still said to need %s', async (kind, own, other, api) => {
  const failLater = () => new Promise<Error>((resolve) => setTimeout(() => resolve(serverError()), 200));
  const failures = { [own]: failLater, [other]: serverError() };

  const { objections } = await observeFailure([kind], failures, [{ api: 'compute', region: HOME }]);

  expect(objections).toContain(`The move needs ${api} in ${HOME}, which fails`);
});

test.each([
  ['aurora', 'DescribeDBClusters'],
  ['aurora', 'DescribeDBInstances'],
  ['replica', 'DescribeDBInstances'],
] as const)('with %s, a failure of %s is blamed on RDS', async (kind, command) => {
  const { objections } = await observeFailure([kind, 'ecs'], { [command]: serverError() }, [
    { api: 'rds', region: HOME },
  ]);
  expect(objections).toContain(`The move needs RDS in ${HOME}, which fails`);
});

test.each([
  ['cdn', 'Invoke', 'the traffic switch', () => failAsDriver()],
  ['cdn', 'Invoke', 'Lambda', () => serverError()],
  ['switch', 'Invoke', 'its driver', () => failAsDriver()],
  ['switch', 'Invoke', 'Lambda', () => serverError()],
  ['name', 'ListResourceRecordSets', 'the Route 53 API', () => serverError()],
] as const)('with the switch %s, a failure of %s is blamed on %s', async (kind, command, api, answer) => {
  const { objections } = await observeFailure(['ecs', kind], { [command]: answer });
  expect(objections).toContain(`could not follow the move, because ${api} fails`);
});
