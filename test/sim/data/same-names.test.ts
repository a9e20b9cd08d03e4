import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { getTypedConfirmation } from '../../../core/plan/approval.ts';
import { withSameNames } from '../../../sandbox/explorer/settings/database-settings.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { AwsError } from '../../../simulator/aws/service.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const AURORA = withSameNames(buildShape(['aurora-cluster', 'ecs', 'record']));
const REPLICA = withSameNames(buildShape(['replica', 'ecs', 'record']));
/** Different versions make Muster detach the standby, which leaves home stale. */
const DETACHES = { changes: { standbyVersion: '16.8' } };

const expectSuccess = async (story: Story, line: string): Promise<void> =>
  expect((await story.run(line))?.ended?.outcome).toBe('succeeded');

async function partDatabases(story: Story): Promise<void> {
  story.setHomeServes(false);
  await story.wait(2);
  await expectSuccess(story, 'promote shop');
  story.setHomeServes(true);
  await story.wait(10);
}

test('with equal names, the standby is ready, and a planned promote moves the writer there', async () => {
  const broken = await tellStory(AURORA, async (story) => {
    expect(await story.look('status shop')).toContain('shop is ready to promote');
    await expectSuccess(story, 'promote shop');
    expect(story.readUsers()).toEqual([`${STANDBY} ok>${STANDBY}`]);
  });
  expect(broken).toEqual([]);
});

test('with equal names, a failback deletes only home’s cluster, and names its region', async () => {
  const tell = async (story: Story): Promise<void> => {
    const regions = new Set<string>();
    story.world.onEffect.push(({ action, region }) => void (action.startsWith('DeleteDB') && regions.add(region)));

    await partDatabases(story);
    await expectSuccess(story, 'failback shop');

    expect([...regions]).toEqual([HOME]);
    expect(story.readSlack()).toContain(`DELETES the database shop-db in ${HOME}`);
    expect(story.readUsers()).toEqual([`${HOME} ok>${HOME}`]);
  };
  expect(await tellStory(AURORA, tell, DETACHES)).toEqual([]);
});

test.each([
  ['failback', 'cluster', HOME, AURORA, DETACHES],
  ['promote', 'cluster', STANDBY, AURORA, DETACHES],
  ['failback', 'instance', HOME, REPLICA, {}],
  ['promote', 'instance', STANDBY, REPLICA, {}],
])('in a dispute between equal names, a %s keeps the %s in %s', async (command, _, region, shape, options) => {
  const tell = async (story: Story): Promise<void> => {
    await partDatabases(story);
    await expectSuccess(story, 'unfence shop');
    await story.begin('hand:records-reset');
    await story.wait(6);

    const line = `${command} shop keep shop-db`;
    expect(await story.look('status shop')).toContain(`${line}\` for the one in ${region}`);
    expect(await story.ask(line)).toContain(`You keep shop-db in ${region}`);
    await story.wait(0.5);
    const open = story.findOpenOperation();
    expect(open && getTypedConfirmation(open.plan)?.expectedText).toBe(region);

    await story.people.attend('approve', 30);
    expect(story.readUsers()).toEqual([`${region} ok>${region}`]);
  };
  expect(await tellStory(shape, tell, options)).toEqual([]);
});

test('if AWS refuses the name in a rebuild, the advice of the pause leads to a new secondary', async () => {
  const redeploys = (config: Config): Config =>
    changeShop(config, ({ database, ...shop }) => ({
      ...shop,
      database: {
        ...database,
        ...('globalCluster' in database && { home: 'shop-east', homeInstances: ['shop-db-*'] }),
      },
    }));
  const tell = async (story: Story): Promise<void> => {
    const { rds } = story.world.services;
    const { CreateDBCluster: create } = rds.service.operations;
    const refuseName: typeof create = (input, call) => {
      if (JSON.stringify(input).includes('"DBClusterIdentifier":"shop-db"'))
        throw new AwsError('DBClusterAlreadyExistsFault', 'DB Cluster already exists');
      return create?.(input, call) ?? {};
    };

    await partDatabases(story);
    await story.begin('the name is refused', {
      begin: () => {
        Object.assign(rds.service.operations, { CreateDBCluster: refuseName });
        return () => Object.assign(rds.service.operations, { CreateDBCluster: create });
      },
    });
    await story.ask('reprotect shop');
    await story.attendUntil(({ steps }) => steps.get('recreate-home')?.pause !== undefined);
    await story.wait(0.5);
    expect(story.readSlack()).toMatch(/Never delete the one in us-west-2.*'shop-db-\*'.*\/dr reprotect shop/);

    await story.look('abort shop');
    await story.wait(2);
    expect(story.findOpenOperation()).toBeUndefined();
    expect(await story.world.updates.deploy()).toEqual({ ok: true });
    await expectSuccess(story, 'reprotect shop');
    expect(rds.isMember(HOME, 'shop-east')).toBe(true);
    expect(story.readUsers()).toEqual([`${STANDBY} ok>${STANDBY}`]);
  };
  expect(await tellStory(AURORA, tell, { ...DETACHES, redeploys })).toEqual([]);
});
