import { firstServedWrite } from '../../application/user.ts';
import type { RunningApplication } from '../../world/applications.ts';
import type { World } from '../../world/world.ts';
import { ANA, approve, askForPromote, BO, HOME, STANDBY } from '../actions.ts';
import { WayHomeByHand } from '../force-home.ts';
import { recordsOf } from '../led.ts';
import type { Scenario, Script } from '../scenario.ts';
import { changeShop } from './aws.ts';
import { ended } from './failback.ts';
import { WORKERS } from './workers.ts';

const withWorkers: NonNullable<Scenario['config']> = (config) =>
  changeShop(config, (shop) => ({
    ...shop,
    services: shop.services.map((service) =>
      service.kind === 'ecs' && service.name === 'orders' ? { ...service, worker: true } : service,
    ),
    workers: WORKERS,
    bake_minutes: 30,
  }));

/** A planned promote, and the first minutes of its bake. */
async function promote(world: World, script: Script): Promise<{ shop: RunningApplication; person: WayHomeByHand }> {
  const shop = world.applications.find(({ name }) => name === 'shop');
  if (shop === undefined) throw new Error('muster.yaml has no application shop');
  const person = new WayHomeByHand(world, shop, recordsOf(world, shop, world.clock.now_ms()));
  await askForPromote(script, world.person(ANA), { reason: 'power maintenance in us-east-1 tomorrow' });
  await approve(script, world.person(BO));
  await ended(world, 'promote', 2);
  await script.pause(300, 600);
  return { shop, person };
}

/** Rejects if home lacks its users, its writer or any of its capacity in one of the next 60 minutes. */
async function watchHomeForAnHour(world: World, shop: RunningApplication): Promise<void> {
  for (let minute = 1; minute <= 60; minute += 1) {
    await world.clock.sleep(60_000);
    const now_ms = world.clock.now_ms();
    const user = {
      application: shop.application,
      host: shop.config.traffic.record,
      resolve: world.route53.resolverAnswer,
    };
    const isServed = shop.config.verify.resolvers.every(
      (resolver) => firstServedWrite(user, { resolver, after_ms: now_ms, until_ms: now_ms })?.region === HOME,
    );
    const short = shop.config.services.find(
      (one) =>
        one.kind === 'ecs' &&
        (shop.services.ecs.desired(HOME, `service/${one.home.cluster}/${one.home.service}`) ?? 0) < one.active.desired,
    );
    if (short !== undefined) throw new Error(`after ${minute} minutes, ${short.name} has lost capacity in ${HOME}`);
    if (!isServed || shop.writerRegion() !== HOME)
      throw new Error(`after ${minute} minutes, users do not write in ${HOME}`);
  }
}

const movedHome = { application: 'shop', config: withWorkers, isWatched: true } as const;

export const standbyWakesAfterForceHome: Scenario = {
  ...movedHome,
  name: 'standby-wakes-after-force-home',
  says: 'the standby is lost in the bake, people run force-home.sh, and Muster wakes up hours later: home keeps everything',
  people: async (world, script) => {
    const { shop, person } = await promote(world, script);
    world.lose(STANDBY);
    await script.pause(300, 600);
    await person.move('failover');
    await script.pause(7_200, 10_800);
    world.wake(STANDBY);
    await watchHomeForAnHour(world, shop);
  },
};

export const movedBackInTheBake: Scenario = {
  ...movedHome,
  name: 'moved-back-in-the-bake',
  says: 'people move the application back in the console during the bake: its end takes nothing from home',
  people: async (world, script) => {
    const { shop, person } = await promote(world, script);
    await person.move('switchover');
    await script.pause(120, 180);
    await watchHomeForAnHour(world, shop);
  },
};
