import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import { isArmedRequest } from '../../../core/operation/armed.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { breakPath } from '../../watch/losses.ts';
import { failCalls } from '../../world/api-faults.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { checkReadinessSoon, sampleLoad } from '../../world/capacity.ts';
import type { World } from '../../world/world.ts';
import { retry } from '../actions.ts';
import type { Scenario, Script } from '../scenario.ts';
import { hasField, offers } from '../seen.ts';
import { membersOf } from './own-people.ts';
import { teamOf } from './own-team.ts';
import { answersFor, atTerminal, done } from './without-slack.ts';

const MINUTE_MS = 60_000;

/** Returns the application with a health check of home, unless it has one or another strategy than `stop`. */
function withHomeCheck({ armed: _, ...app }: ApplicationConfig): ApplicationConfig {
  const { traffic } = app;
  if (traffic.strategy !== 'stop') return app;
  return {
    ...app,
    traffic: { ...traffic, homeCheckId: traffic.homeCheckId ?? '0ca11ed0-0000-4000-a000-00000000000a' },
  };
}

function changeApplication(
  config: Config,
  name: string,
  change: (app: ApplicationConfig) => ApplicationConfig,
): Config {
  const app = config.applications[name];
  if (app === undefined) throw new Error(`muster.yaml has no application ${name}`);
  return { ...config, applications: { ...config.applications, [name]: change(app) } };
}

/** Arms the application and gives home a health check. Values that `muster.yaml` already sets are kept. */
export const armApplication = (config: Config, name: string): Config =>
  changeApplication(config, name, (app) => ({
    ...withHomeCheck(app),
    armed: app.armed ?? { veto_s: 60, maxLoss_s: 300 },
  }));

export const findArmedRequest = (world: World, name: string): Operation | undefined =>
  world
    .operationIds()
    .flatMap((id) => world.operation(id) ?? [])
    .find((one) => one.application === name && isArmedRequest(one) && one.request.requestedAt !== undefined);

/** Returns whether it came true in time. */
async function waitUntil(world: World, holds: () => boolean, minutes: number): Promise<boolean> {
  const until_ms = world.clock.now_ms() + minutes * MINUTE_MS;
  while (!holds() && world.clock.now_ms() < until_ms) await world.clock.sleep(1_000);
  return holds();
}

/** Returns an approver of the application, with a Slack account if any has one. */
function findApprover(
  { config }: World,
  application: string,
): { readonly id: string; readonly account: string | undefined } {
  const { id = '' } = membersOf(config, application).find(({ isApprover }) => isApprover) ?? {};
  return { id, account: Object.hasOwn(config.people, id) ? undefined : id };
}

/** The scenarios of an application whose users Route 53 moves by itself. They fit any `muster.yaml`. */
export function listArmedScenarios(application: string): readonly Scenario[] {
  const getRunning = (world: World): RunningApplication => {
    const running = world.applications.find(({ name }) => name === application);
    if (running === undefined) throw new Error(`muster.yaml has no application ${application}`);
    return running;
  };
  const loseHome = (world: World): void => world.lose(getRunning(world).config.home);
  const wakeHome = (world: World): void => world.wake(getRunning(world).config.home);
  const findRequest = (world: World): Operation | undefined => findArmedRequest(world, application);
  const isAnnounced = (world: World): Promise<boolean> =>
    waitUntil(world, () => findRequest(world)?.rounds[0]?.announcedAt !== undefined, 10);
  /** Plays people who never respond, even if Muster asks them later. */
  const sleepThrough = async (world: World, script: Script): Promise<void> => {
    if (!(await waitUntil(world, () => findRequest(world) !== undefined, 10))) return;
    if (!(await waitUntil(world, () => findRequest(world)?.ended !== undefined, 90))) script.leave();
  };
  const armed = {
    application,
    isWatched: true,
    config: (config: Config) => armApplication(config, application),
    warmUp: checkReadinessSoon,
    disaster: loseHome,
    people: sleepThrough,
  } as const;
  return [
    {
      ...armed,
      name: 'users-moved-people-asleep',
      says: 'not armed: Route 53 moves users to a standby that takes no writes, and people promote after 20 minutes',
      config: (config) => changeApplication(config, application, withHomeCheck),
      people: async (world, script) => {
        const { home, standby: region } = getRunning(world).config;
        await world.clock.sleep(20 * MINUTE_MS);
        const asked = { command: 'promote', application, region, reason: `${home} does not answer` } as const;
        await teamOf(world.config).move(world, script, asked);
      },
    },
    {
      ...armed,
      name: 'armed-home-lost',
      says: 'home is lost and no one answers: Muster announces the promote, and moves',
    },
    {
      ...armed,
      name: 'armed-slack-gone',
      says: 'Slack is gone with home: the page is the announcement, and Muster moves',
      disaster: (world) => {
        loseHome(world);
        world.slack.faults.set('hang');
      },
      people: async (world, script) => {
        await sleepThrough(world, script);
        world.slack.faults.set(undefined);
      },
    },
    {
      ...armed,
      name: 'armed-paused',
      says: 'Muster moves, and no task starts in the standby: the pause pages at once, and an approver presses Retry',
      disaster: (world) => {
        loseHome(world);
        world.environment.fix('ecs.task-start', Number.POSITIVE_INFINITY);
      },
      people: async (world, script) => {
        const isPaged = (): boolean =>
          world.services.sns.published().some(({ subject }) => subject?.endsWith('needs your decision'));
        if (!(await isAnnounced(world))) return;
        const isCalled = await waitUntil(world, isPaged, 30);
        world.environment.unfix('ecs.task-start');
        if (isCalled) {
          await script.pause(120, 180);
          await retryIfPaused(world, application);
        }
        await sleepThrough(world, script);
      },
    },
    {
      ...armed,
      name: 'armed-path-broken',
      says: 'the standby cannot reach home for 10 minutes, and users can: Route 53 disagrees, and Muster does not promote',
      disaster: (world) => void world.clock.after(10 * MINUTE_MS, breakPath(world, getRunning(world))),
    },
    {
      ...armed,
      name: 'armed-locked',
      says: 'home is lost, and a person has locked the application: Muster does not promote',
      people: async (world, script) => {
        const { id, account } = findApprover(world, application);
        const line = `lock ${application} a migration runs tonight`;
        if (account === undefined) done(await atTerminal(world, id).type(line));
        else await world.person(account).type(`/dr ${line}`);
        await sleepThrough(world, script);
      },
    },
    {
      ...armed,
      name: 'armed-not-ready',
      says: 'home is lost, and the last readiness check found too small a quota in the standby: Muster does not promote',
      warmUp: (world) => {
        const { config, services } = getRunning(world);
        services.quotas.seedQuota(config.standby, 'fargate', 'L-3032A538', 0);
        // Without tasks no quota fails, so the standby stays unchecked.
        if (config.services.some(({ kind }) => kind === 'ecs')) checkReadinessSoon(world);
      },
    },
    {
      ...armed,
      name: 'armed-declined',
      says: 'an approver declines during the veto window: nothing moves, and Muster does not ask again',
      people: async (world, script) => {
        if (!(await isAnnounced(world))) return;
        await script.pause(5, 15);
        await decline(world, application);
        await world.clock.sleep(5 * MINUTE_MS);
      },
    },
    {
      ...armed,
      name: 'armed-home-returns',
      says: 'home answers again during the veto window: Muster ends its promote',
      people: async (world, script) => {
        if (!(await isAnnounced(world))) return;
        await script.pause(1, (getRunning(world).config.armed?.veto_s ?? 0) - 5);
        wakeHome(world);
        await world.clock.sleep(5 * MINUTE_MS);
      },
    },
    {
      ...armed,
      name: 'armed-apis-then-lost',
      says: 'home’s APIs fail while readiness runs, and then home is lost: Muster moves',
      disaster: (world) => void failCalls(world, { region: getRunning(world).config.home, how: '503' }),
      people: async (world, script) => {
        await sampleLoad(world);
        loseHome(world);
        await sleepThrough(world, script);
      },
    },
    {
      ...armed,
      name: 'armed-blip-then-lost',
      says: 'home fails, recovers for 55 s, and is lost: Muster moves',
      disaster: (world) => getRunning(world).fail(getRunning(world).config.home, { status: 503 }),
      people: async (world, script) => {
        await world.clock.sleep(170_000);
        getRunning(world).fail(getRunning(world).config.home, undefined);
        await world.clock.sleep(55_000);
        loseHome(world);
        await sleepThrough(world, script);
      },
    },
    {
      ...armed,
      name: 'armed-short-cut',
      says: 'home is cut off from everything for 43 s: Muster moves nothing',
      disaster: (world) => {
        loseHome(world);
        world.clock.after(43_000, () => wakeHome(world));
      },
    },
  ];
}

async function decline(world: World, application: string): Promise<void> {
  const { id, account } = findApprover(world, application);
  const reason = 'AWS expects it back in five minutes';
  if (account === undefined)
    return done(await atTerminal(world, id).type(`decline ${application} ${reason}`, { answers: answersFor('') }));
  const person = world.person(account);
  await person.waitForMessage(offers('modal:decline'), { timeout_s: 60 });
  await person.click('modal:decline');
  await person.waitForModal(hasField('reason'), { timeout_s: 60 });
  // The press counts, also if the reason comes after the window.
  await world.clock.sleep(MINUTE_MS);
  await person.fill('reason', reason);
  await person.submit();
}

/** The step may have gone on by itself. */
async function retryIfPaused(world: World, application: string): Promise<void> {
  const { id, account } = findApprover(world, application);
  const steps = findArmedRequest(world, application)?.steps.values() ?? [];
  if (![...steps].some(({ status }) => status === 'paused')) return;
  if (account === undefined)
    done(await atTerminal(world, id).type(`retry ${application}`, { answers: answersFor('') }));
  else await retry(world.person(account));
}
