import type { Config } from '../../../core/base/config/schema.ts';
import { servesBoth } from '../../../core/base/config/serves.ts';
import { SIDES } from '../../../core/base/side.ts';
import { toEvents } from '../../../core/events/events.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { sampleLoad } from '../../world/capacity.ts';
import { getComputeKind, isWorker } from '../../world/kinds/compute.ts';
import type { CallByHand } from '../../world/kinds/site.ts';
import { createDirectReader } from '../../world/kinds/site.ts';
import { AS_CONFIGURED } from '../../world/seed.ts';
import type { World } from '../../world/world.ts';
import { watchFor } from '../actions.ts';
import type { Scenario, Script } from '../scenario.ts';
import { changeShop } from './aws.ts';
import type { Asked } from './own-people.ts';
import { teamOf } from './own-team.ts';
import { recordTraffic } from './routing.ts';

const FAULT = { status: 503 };
/** What each region runs in `both-home-fails`. */
const GROWN_COUNT = 10;
/** The watch needs two runs at most. */
const ALERT_WITHIN_S = 600;

export const STANDBY_CHECK_ID = '0ca11ed0-0000-4000-a000-00000000000b';

/** Returns the example with a shop that serves from both regions, each at half of `active`. Other records become latency sets. */
export const withBothRegions = (config: Config): Config =>
  changeShop(config, (shop) => {
    const services = shop.services.map((service) => {
      const { min, desired, max } = service.active;
      const idle = { min: Math.ceil(min / 2), desired: Math.ceil(desired / 2), max };
      return isWorker(service) ? service : { ...service, idle };
    });
    if (shop.traffic.strategy === 'accelerator') return { ...shop, serves: 'both', services };
    const traffic = shop.traffic.strategy === 'record' ? shop.traffic : recordTraffic(shop.traffic);
    const routing = traffic.routing ?? 'latency';
    return { ...shop, serves: 'both', services, traffic: { ...traffic, routing, standbyCheckId: STANDBY_CHECK_ID } };
  });

function getRunning({ applications }: World, application: string): RunningApplication {
  const running = applications.find(({ name }) => name === application);
  if (running === undefined) throw new Error(`there is no application ${application}`);
  return running;
}

/** Without the watch, people hear of a failure elsewhere. */
async function awaitAlert(world: World, script: Script, application: string): Promise<void> {
  const isTold = (): boolean =>
    toEvents(world.ledger().get(world.streams.watch(application))).some(({ type }) => type === 'watch-told');
  if (getRunning(world, application).config.watch) await watchFor(world, 'the alert', isTold, ALERT_WITHIN_S);
  await script.pause(30, 90);
}

/** Both regions have scaled out, and the hourly sample has seen it. */
function growBothRegions(world: World, application: string): void {
  const running = getRunning(world, application);
  const call: CallByHand = async (region, service, action, input) =>
    createDirectReader(world, running)(region, service, action, input);
  for (const service of running.config.services.filter((one) => !isWorker(one))) {
    const capacity = {
      min: Math.min(service.idle.min, GROWN_COUNT),
      desired: GROWN_COUNT,
      max: Math.max(service.idle.max, GROWN_COUNT),
    };
    for (const side of SIDES) void getComputeKind(service).scaleByHand(running, service, side, capacity, call);
  }
  world.clock.after(4 * 60_000, () => void sampleLoad(world));
}

/** Returns the scenarios of an application with `serves: both`. */
export function listBothRegionsScenarios(config: Config, application: string): readonly Scenario[] {
  const app = config.applications[application];
  if (app === undefined || !servesBoth(app)) return [];
  const { home, standby } = app;
  const team = teamOf(config);
  const takeStandbyOut: Asked = {
    command: 'take-out',
    typed: `take-out ${application} ${standby}`,
    application,
    region: home,
    reason: `${standby} answers 503`,
  };
  const takeHomeOut: Asked = {
    command: 'promote',
    typed: `take-out ${application} ${home}`,
    application,
    region: standby,
    reason: `${home} fails`,
  };
  const putBack: Asked = { command: 'put-back', application, region: standby, reason: `${standby} is repaired` };
  const failback: Asked = { command: 'failback', application, region: home, reason: 'all is well again' };
  const common = { application, changes: AS_CONFIGURED, isWatched: true, which: 'last-request' } as const;
  const failIn = (region: string) => (world: World) => getRunning(world, application).fail(region, FAULT);
  const repairStandby = (world: World): void => getRunning(world, application).fail(standby, undefined);
  /** People answer the alert with `first`. If that succeeds, they go on with `next` some minutes later. */
  const answerAlert =
    (first: Asked, between?: (world: World) => void, next?: Asked): Scenario['people'] =>
    async (world, script) => {
      await awaitAlert(world, script, application);
      if (!(await team.move(world, script, first))) return;
      await script.pause(120, 240);
      between?.(world);
      if (next === undefined) return;
      await script.pause(240, 360);
      await team.move(world, script, next);
    };
  const standbyFails = { ...common, disaster: failIn(standby) };
  return [
    {
      ...standbyFails,
      kind: 'take-out',
      name: 'standby-fails',
      says: `${standby} answers 503: ${home} gets the capacity of both, and all users`,
      people: answerAlert(takeStandbyOut, repairStandby),
    },
    {
      ...common,
      kind: 'take-out',
      name: 'last-region',
      says: `${home} is out, and people name ${standby}: Muster refuses`,
      disaster: failIn(home),
      people: answerAlert(takeHomeOut, undefined, takeStandbyOut),
    },
    {
      ...standbyFails,
      kind: 'put-back',
      name: 'standby-recovers',
      says: `${standby} was taken out and is repaired: both regions serve again`,
      people: answerAlert(takeStandbyOut, repairStandby, putBack),
    },
    {
      ...standbyFails,
      kind: 'put-back',
      name: 'standby-still-fails',
      says: `${standby} still answers 503: the put-back pauses, and people abort`,
      people: answerAlert(takeStandbyOut, undefined, { ...putBack, abortsWhenPaused: true }),
    },
    {
      ...standbyFails,
      kind: 'failback',
      name: 'standby-is-out',
      says: `people request a failback while ${standby} is out: Muster names the right command`,
      people: answerAlert(takeStandbyOut, repairStandby, failback),
    },
    {
      ...common,
      kind: 'promote',
      name: 'both-home-fails',
      says: `each region runs ${GROWN_COUNT} tasks, ${home} answers 503, and all resolvers point to ${standby}: it gets the tasks of both`,
      warmUp: (world) => {
        for (const resolver of app.verify.resolvers) world.route53.placeResolver(resolver, standby);
        growBothRegions(world, application);
      },
      disaster: failIn(home),
      people: answerAlert(takeHomeOut),
    },
    {
      ...common,
      kind: 'failback',
      name: 'both-way-back',
      says: `${home} was lost and is back: the put-back brings the writer home, and users to both regions`,
      disaster: (world) => world.lose(home),
      people: answerAlert(takeHomeOut, (world) => world.wake(home), { ...failback, typed: `put-back ${application}` }),
    },
  ];
}
