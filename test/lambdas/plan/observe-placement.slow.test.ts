import {
  DeleteDBInstanceCommand,
  DescribeDBClustersCommand,
  FailoverGlobalClusterCommand,
  PromoteReadReplicaCommand,
  RDSClient,
  RemoveFromGlobalClusterCommand,
} from '@aws-sdk/client-rds';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Placement } from '../../../core/plan/placement/placement.ts';
import { toPlacement } from '../../../core/plan/placement/to-placement.ts';
import { PLAN_LIMITS } from '../../../lambdas/plan/limits.ts';
import { observeTopology } from '../../../lambdas/plan/observe.ts';
import { observePlacement } from '../../../lambdas/plan/observe-placement.ts';
import type { SeedChanges } from '../../../sandbox/world/seed-changes.ts';
import { openPort, type Port } from '../../../simulator/aws/port.ts';
import { ANA } from '../../../simulator/aws/test/wire/sdk-client.ts';
import { createBareWorld } from '../../sandbox/world/bare-world.ts';
import { buildShape, type ShapeWord } from '../../sim/stories/shape.ts';
import { fakeNetwork, stubNetwork } from '../web.ts';

vi.mock('../../../lambdas/drivers/invoke.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  observeCountDriver: async () => ({ desired: 2, ready: 2, present: 2, managedBy: 'Argo CD' }),
}));
// A busy machine must not make one observer time out.
vi.mock('../../../lambdas/base/wait-budget.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  startWaitBudget: (limit_ms: number) => ({
    limit_ms,
    getRemaining_ms: () => limit_ms,
    onExpiry: () => () => undefined,
  }),
}));

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const [HOME_IP, STANDBY_IP] = ['198.51.100.1', '203.0.113.1'];
const STANDBY_ARN = `arn:aws:rds:${STANDBY}:111122223333:cluster:shop-b`;
type Bare = ReturnType<typeof createBareWorld>;
type Change = (bare: Bare, rds: RDSClient) => unknown;

/** Clients for best-effort calls are not cached, so each test's calls reach its own port. */
const LIMITS = { ...PLAN_LIMITS, standbyRetry: { ...PLAN_LIMITS.standbyRetry, isBestEffort: true } };

let bare: Bare;
let port: Port;

beforeEach(async () => {
  // The simulated account takes one call at a time, because each advances its clock.
  let queue: Promise<unknown> = Promise.resolve();
  port = await openPort({
    port: 0,
    callerOf: () => ANA,
    handle: (request, caller) => {
      const response = queue.then(() => bare.play(bare.world.endpoint.handle(request, caller)));
      queue = response.catch(() => undefined);
      return response;
    },
  });
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'AKIDEXAMPLE');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'secret');
  stubNetwork();
  fakeNetwork.resolve = (_, name) => [name === bare.shop.config.traffic.standby.target ? STANDBY_IP : HOME_IP];
  fakeNetwork.ask = () => ({ status: 200, headers: { server: 'nginx' } });
});
afterEach(async () => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  await port.close();
});

/** Only the watch reads the workers. */
const UNEQUAL_KEYS = ['at', 'workers'];
const toComparable = (placement: Placement): unknown =>
  JSON.parse(JSON.stringify(placement, (key, value) => (UNEQUAL_KEYS.includes(key) ? undefined : value)));

const failOver: Change = (_, rds) =>
  rds.send(
    new FailoverGlobalClusterCommand({
      GlobalClusterIdentifier: 'shop',
      TargetDbClusterIdentifier: STANDBY_ARN,
      AllowDataLoss: true,
    }),
  );
const detach: Change = (_, rds) =>
  rds.send(new RemoveFromGlobalClusterCommand({ GlobalClusterIdentifier: 'shop', DbClusterIdentifier: STANDBY_ARN }));
const promoteReplica: Change = (_, rds) => rds.send(new PromoteReadReplicaCommand({ DBInstanceIdentifier: 'shop-b' }));
const refuseAtHome: Change = () => {
  fakeNetwork.ask = ({ host }) => ({ status: host === HOME_IP ? 403 : 200 });
};
const failHome: Change = ({ shop }) => shop.services.rds.setInstanceStatuses(HOME, 'shop-a', 'failed');
const deleteHomeInstances: Change = async ({ options }) => {
  const rds = new RDSClient(options(HOME));
  const { DBClusters } = await rds.send(new DescribeDBClustersCommand({ DBClusterIdentifier: 'shop-a' }));
  for (const { DBInstanceIdentifier } of DBClusters?.[0]?.DBClusterMembers ?? [])
    await rds.send(new DeleteDBInstanceCommand({ DBInstanceIdentifier }));
};
const removeHome: Change = ({ options }) =>
  new RDSClient(options(HOME)).send(
    new RemoveFromGlobalClusterCommand({
      GlobalClusterIdentifier: 'shop',
      DbClusterIdentifier: `arn:aws:rds:${HOME}:111122223333:cluster:shop-a`,
    }),
  );

test.each<[string, readonly ShapeWord[], readonly Change[], fact: string, SeedChanges?]>([
  ['a healthy account', ['aurora', 'ecs', 'worker'], [], '"running":6'],
  ['failed instances at home', ['aurora', 'asg'], [failOver, failHome], '"failure":"no instance of shop-a'],
  ['a headless home', ['aurora', 'ecs'], [failOver, deleteHomeInstances], '"isHeadless":true'],
  [
    'a separate home without an instance',
    ['aurora', 'ecs'],
    [detach, removeHome, deleteHomeInstances],
    'no instance serves',
  ],
  [
    'write forwarding after a promote',
    ['aurora-cluster', 'ecs'],
    [failOver],
    '"takesRemoteWrites":true',
    { writesThrough: 'write-forwarding' },
  ],
  ['a home that refuses requests', ['no-db', 'ecs'], [refuseAtHome], '"isTurnedAway":true'],
  ['a promoted replica', ['replica', 'ecs'], [promoteReplica], '"hasNoFollower":true'],
  ['a service that a tool manages', ['no-db', 'fn'], [], '"managedBy":"Argo CD"'],
])('the watch and the status build the same placement of %s', async (_, words, changes, fact, seed = {}) => {
  bare = createBareWorld(seed, () => buildShape([...words, 'record'], ['no-db', 'no-compute', 'record']));
  for (const change of changes) {
    await change(bare, new RDSClient(bare.options(STANDBY)));
    await bare.pass(3_600);
  }
  // The changes use the simulated network, which does not know this port.
  vi.stubEnv('AWS_ENDPOINT_URL', port.url);
  const app = bare.shop.config;
  const watched = await observePlacement(app, undefined, PLAN_LIMITS.checkCount);
  expect.soft(JSON.stringify(watched)).toContain(fact);
  expect(toComparable(toPlacement(await observeTopology('shop', app, LIMITS), app))).toEqual(toComparable(watched));
});
