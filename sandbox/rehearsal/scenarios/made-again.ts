import type { World } from '../../world/world.ts';
import { BO, HOME, retry } from '../actions.ts';
import type { Scenario, Script } from '../scenario.ts';
import { changeShop } from './aws.ts';
import { approveTheMove, ended } from './failback.ts';
import {
  approveTheDeletion,
  askAndApprove,
  back,
  detached,
  failbackByThree,
  inRds,
  pausedAt,
} from './failback-stale.ts';

const CLUSTER = 'shop-use1';

/** The instances get another class, and with it names of their own. */
async function changeClass(world: World, script: Script, DBInstanceClass: string): Promise<void> {
  const Engine = 'aurora-postgresql';
  const Tags = [{ Key: 'owner', Value: 'team' }];
  const made = ['writer', 'reader'].map((one) => `orders-and-carts-${one}`);
  for (const DBInstanceIdentifier of made) {
    const wanted = { DBClusterIdentifier: CLUSTER, DBInstanceIdentifier, DBInstanceClass, Engine, Tags };
    await inRds(world, 'CreateDBInstance', wanted);
  }
  await script.pause(900, 1_200);
  for (const n of [1, 2]) await inRds(world, 'DeleteDBInstance', { DBInstanceIdentifier: `${CLUSTER}-${n}` });
  await script.pause(600, 900);
}

/** A team that names its instances itself has to configure their names. */
const withNames: NonNullable<Scenario['config']> = (config) =>
  changeShop(config, (shop) =>
    shop.database.kind === 'none'
      ? shop
      : { ...shop, database: { ...shop.database, homeInstances: ['orders-and-carts-*'] } },
  );

const homeCannotBeMadeAgain: Scenario = {
  ...back(
    'home-cannot-be-made-again',
    'AWS no longer has the instance class of home’s old database: nothing is deleted until its instances have another',
    async (world, script) => {
      await detached(world, script);
      world.services.rds.setAbsent(HOME, 'db.r6g.large', true);
      await askAndApprove(world, script);
      await pausedAt(world, 'snapshot-stale');
      await changeClass(world, script, 'db.r7g.large');
      await retry(world.person(BO));
      await approveTheDeletion(world, script);
      await approveTheMove(world, script, 2);
      await ended(world, 'failback', 4);
    },
  ),
  config: withNames,
};

/** As long as RDS takes it: the names of its snapshots would not fit. */
const LONG = 'shop-production-orders-and-carts-aurora-postgresql-us-east-1';

const longNames: Scenario = {
  ...back(
    'long-names',
    'home’s old database has a long name: its snapshots have names that AWS takes',
    async (world, script) => {
      await detached(world, script);
      await failbackByThree(world, script);
    },
  ),
  config: (config) =>
    changeShop(config, (shop) =>
      shop.database.kind === 'none' ? shop : { ...shop, database: { ...shop.database, home: LONG } },
    ),
};

/** Scenarios in which long names, or something that AWS no longer offers, hinder recreating home's database. */
export const MADE_AGAIN_SCENARIOS: readonly Scenario[] = [homeCannotBeMadeAgain, longNames];
