import type { Config, ServiceConfig } from '../../../core/base/config/schema.ts';
import type { Side } from '../../../core/base/side.ts';
import { getLatestFenceVerdict } from '../../../core/steps/fence/verdict.ts';
import { deployStandIns } from '../../world/count-drivers.ts';
import type { World } from '../../world/world.ts';
import { ANA, approve, askForPromote, BO, CHEN, HOME, promoteByTwo, retry, STANDBY, watchFor } from '../actions.ts';
import type { Scenario } from '../scenario.ts';
import { changeShop } from './aws.ts';
import { requested, until } from './people.ts';

/** Converts one of the shop's services to be scaled by a count driver: EKS or the team's own function. */
export function withDriver(kind: 'eks' | 'function', service: ServiceConfig): ServiceConfig {
  const { name, active, idle } = service;
  const common = { application: 'shop', name, active, idle, worker: 'worker' in service && service.worker };
  const place = (side: Side) => {
    const { targetGroupArn } = service[side];
    return targetGroupArn === undefined ? {} : { targetGroupArn };
  };
  if (kind === 'function') {
    const functions = { observe: 'shop-look', set: 'shop-set' };
    return { kind, ...common, function: functions, home: place('home'), standby: place('standby') };
  }
  const deployment = { cluster: 'main', namespace: 'shop', deployment: name };
  return {
    kind,
    ...common,
    home: { ...deployment, ...place('home') },
    standby: { ...deployment, ...place('standby') },
  };
}

export const withDrivers =
  (kind: 'eks' | 'function') =>
  (config: Config): Config =>
    changeShop(config, (shop) => ({ ...shop, services: shop.services.map((one) => withDriver(kind, one)) }));

const REASON = { reason: `${HOME} does not answer` };
const WEB = { cluster: 'main', namespace: 'shop', deployment: 'web' };

function isFenced(world: World): boolean {
  const operation = requested(world);
  return operation !== undefined && getLatestFenceVerdict(operation)?.fence === 'fenced';
}
const awaitEnd = (world: World): Promise<void> =>
  until(world, () => requested(world)?.ended !== undefined, 2 * 3_600, 'the promote ends');

const homeLost = {
  application: 'shop',
  config: withDrivers('eks'),
  disaster: (world) => world.lose(HOME),
  people: (world, script) => promoteByTwo(world, script, REASON),
} satisfies Partial<Scenario>;

function setRefusal(world: World, refusal: 403 | undefined): void {
  const cluster = world.services.eks.findCluster(STANDBY, WEB.cluster);
  if (cluster !== undefined) cluster.refusal = refusal;
}

function setStandbyDriver(world: World, body?: string): void {
  const { shop } = world.config.applications;
  if (shop !== undefined) deployStandIns(shop, world.accounts.own, STANDBY, body);
}

/** The standby's driver breaks after the request. People mend it when Muster asks them. */
const breakAndMend =
  (breakDriver: (world: World) => void, mendDriver: (world: World) => void): Scenario['people'] =>
  async (world, script) => {
    await script.pause(60, 150);
    await askForPromote(script, world.person(ANA), REASON);
    await approve(script, world.person(BO));
    const getScaleOut = () => requested(world)?.steps.get('scale-out');
    await watchFor(world, 'the scale-out', () => getScaleOut() !== undefined);
    breakDriver(world);
    await watchFor(world, 'the question', () => getScaleOut()?.status === 'paused');
    await script.pause(60, 120);
    mendDriver(world);
    // A paused step goes on looking, and may end by itself.
    await script.pause(60, 60);
    if (getScaleOut()?.status === 'paused') await retry(world.person(CHEN));
  };

const withoutPrewarm =
  (kind: 'eks' | 'function') =>
  (config: Config): Config =>
    changeShop(withDrivers(kind)(config), (shop) => ({ ...shop, prewarm: false }));

export const COUNT_DRIVER_SCENARIOS: readonly Scenario[] = [
  { ...homeLost, name: 'eks', says: 'the services are Deployments on EKS' },
  {
    name: 'eks-pods-linger',
    says: 'a home that still serves is left by force: its pods take 20 minutes to end, and until then it is not fenced',
    application: 'shop',
    config: withDrivers('eks'),
    people: async (world, script) => {
      world.environment.fix('eks.pod-stop', 20 * 60_000);
      // Home is fenced until it follows the new writer.
      world.environment.fix('rds.resync', 2 * 3_600_000);
      await askForPromote(script, world.person(ANA), { reason: 'one request in five fails', method: 'failover' });
      await approve(script, world.person(BO));
      await awaitEnd(world);
      await until(world, () => isFenced(world), 1_800, 'the last pod at home has ended');
    },
  },
  {
    ...homeLost,
    name: 'eks-scaled-back',
    says: 'home wakes up and is fenced, then Argo CD starts its pods again: Muster stops them once more',
    people: async (world, script) => {
      world.environment.fix('rds.resync', 2 * 3_600_000);
      await promoteByTwo(world, script, REASON);
      await awaitEnd(world);
      world.wake(HOME);
      await until(world, () => isFenced(world), 1_200, 'home is fenced');
      const web = world.services.eks.findDeployment(HOME, WEB);
      if (web === undefined) throw new Error('home has no Deployment web');
      web.manager = 'argocd-controller';
      web.scale(6);
      await until(world, () => web.pods.length === 0, 600, 'the new pods have ended');
      await until(world, () => isFenced(world), 600, 'home is fenced again');
    },
  },
  {
    ...homeLost,
    name: 'eks-forbidden',
    says: 'Muster’s Role in the standby cluster is deleted during a promote: Muster asks, and people apply it again',
    config: withoutPrewarm('eks'),
    people: breakAndMend(
      (world) => setRefusal(world, 403),
      (world) => setRefusal(world, undefined),
    ),
  },
  {
    ...homeLost,
    name: 'driver-answers-nonsense',
    says: 'the team’s own driver begins to answer a negative count: Muster takes it for no answer, and asks people',
    config: withoutPrewarm('function'),
    people: breakAndMend(
      (world) => setStandbyDriver(world, 'return { desired: 6, ready: 6, present: -1 };'),
      (world) => setStandbyDriver(world),
    ),
  },
];
