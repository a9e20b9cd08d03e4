import { describe, expect, test } from 'vitest';
import {
  ANA,
  approve,
  approveAgain,
  askForPromote,
  BO,
  HOME,
  promoteByTwo,
  runningOperation,
  STANDBY,
  watchFor,
} from '../../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { HEADLESS, withAddInstance } from '../../../sandbox/rehearsal/scenarios/standby-instance.ts';
import { INSTANCE_RUNS } from '../expected-runs.ts';
import { expectRun, playListedScenario, playScenario, type Run } from '../runs.ts';
import { expectWay, INSTANCE_WAY } from '../ways-home.ts';

const ID = 'shop-usw2-muster';
const REASON = { reason: 'we have to leave us-east-1' };
const operationOf = ({ world, result }: Run) => world.operation(result.operation ?? '');
const listCalls = ({ world }: Run, action: string) => world.calls.filter((call) => call.action === action);
const listCreators = (run: Run) => listCalls(run, 'CreateDBInstance').map(({ caller }) => caller.name);
const channelOf = ({ result }: Run) => JSON.stringify(result.channel);

const MORE: Record<string, (run: Run) => void> = {
  headless: (run) => {
    expect(listCreators(run)).toEqual(['muster-step-prewarm']);
    expect(listCalls(run, 'CreateDBInstance')[0]?.input).toMatchObject({
      DBInstanceIdentifier: ID,
      DBInstanceClass: 'db.r6g.2xlarge',
      DBParameterGroupName: 'shop',
      PromotionTier: 0,
    });
    expect(listCalls(run, 'FailoverGlobalCluster')).toHaveLength(1);
    expect(operationOf(run)?.facts.warnings?.join()).toContain('adds 4 to 10 minutes');
  },
  'headless-declined': (run) => {
    expect(listCalls(run, 'DeleteDBInstance')).toHaveLength(1);
    expect(run.world.services.rds.knows(STANDBY, ID)).toBe(false);
    expect(channelOf(run)).not.toMatch(/yourself|does not roll back/);
  },
  'headless-no-capacity': (run) => {
    expect(channelOf(run)).toMatch(/is paused and needs a decision.*not enough capacity.*aws rds create-db-instance/);
  },
  'small-standby': (run) => {
    expect(listCreators(run)).toEqual(['muster-reconciler']);
    const verified_ms = Date.parse(operationOf(run)?.steps.get('verify')?.endedAt ?? '');
    expect(listCalls(run, 'CreateDBInstance')[0]?.at_ms).toBeGreaterThan(verified_ms);
    expect(channelOf(run)).toContain(
      `aws rds failover-db-cluster --region us-west-2 --db-cluster-identifier shop-usw2 --target-db-instance-identifier ${ID}`,
    );
  },
};

test.each(INSTANCE_RUNS)('$scenario ends as $outcome without modifying an existing database instance', async (row) => {
  const run = await playListedScenario(row.scenario);
  expectRun(row, run);
  MORE[row.scenario]?.(run);
  expect(['ModifyDBInstance', 'RebootDBInstance', 'FailoverDBCluster'].flatMap((one) => listCalls(run, one))).toEqual(
    [],
  );
});

test('a failback’s report has the command to delete the database instance that Muster added', async () => {
  const run = await playListedScenario(INSTANCE_WAY.scenario);
  expectWay(INSTANCE_WAY, run);
  const command = `aws rds delete-db-instance --region us-west-2 --db-instance-identifier ${ID}`;
  expect(operationOf(run)?.ended?.report?.failback?.join()).toContain(command);
  expect(channelOf(run)).toContain(command);
  expect(listCalls(run, 'DeleteDBInstance')).toEqual([]);
});

describe('a promote to a headless Aurora cluster', () => {
  const headless = { name: 'headless-unlisted', says: '', application: 'shop', changes: HEADLESS };

  test('home keeps serving users while a planned promote creates the standby’s database instance', async () => {
    const scenario: Scenario = {
      ...headless,
      config: (config) =>
        changeShop(withAddInstance(config), (shop) => ({
          ...shop,
          prewarm: false,
          services: shop.services.map((one) => (one.name === 'orders' ? { ...one, worker: true } : one)),
        })),
      people: async (world, script) => {
        await askForPromote(script, world.person(ANA), REASON);
        await approve(script, world.person(BO));
      },
    };
    const run = await playScenario(scenario, '1');
    expect(run.result).toMatchObject({ outcome: 'succeeded', violations: [] });
    expect(listCreators(run)).toEqual(['muster-step-promote-database']);
    expect(operationOf(run)?.ended?.report?.rto_s).toBeLessThan(240);
    const fence = operationOf(run)?.steps.get('fence');
    const created_ms = listCalls(run, 'CreateDBInstance')[0]?.at_ms ?? Number.NaN;
    expect(fence?.outcome).toBe('done');
    expect(Date.parse(fence?.acts[0]?.at ?? '') - created_ms).toBeGreaterThan(240_000);
  });

  test('Muster asks for a new approval if home recovers while the standby’s instance starts', async () => {
    const scenario: Scenario = {
      ...headless,
      config: withAddInstance,
      disaster: (world) => world.lose(HOME),
      people: async (world, script) => {
        await promoteByTwo(world, script, REASON);
        await watchFor(world, 'the step waits', () => runningOperation(world)?.steps.has('promote-database') === true);
        world.wake(HOME);
        await watchFor(world, 'a second round', () => runningOperation(world)?.rounds.length === 2);
        await approveAgain(world, script);
      },
    };
    const run = await playScenario(scenario, '1');
    expect(run.result).toMatchObject({ outcome: 'succeeded', violations: [], trueLoss_s: 0 });
    expect(listCalls(run, 'FailoverGlobalCluster')).toEqual([]);
  });
});
