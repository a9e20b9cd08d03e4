import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { getDeployedFunctionName, NAME_PREFIX } from '../../../core/base/names.ts';
import type { Side } from '../../../core/base/side.ts';
import { MAIN_FUNCTIONS } from '../../../core/flows/functions.ts';
import type { RdsFaults } from '../../../simulator/aws/services/rds/faults.ts';
import type { Rds } from '../../../simulator/aws/services/rds/rds.ts';
import { type Conditions, createConditions } from '../../../simulator/lambda/conditions.ts';
import type { FaultMode } from '../../../simulator/slack/faults.ts';
import type { ApplicationFault } from '../../application/fault.ts';
import { rotateSlackSecrets } from '../../rehearsal/rotate-secrets.ts';
import { type ApiFault, failCalls } from '../../world/api-faults.ts';
import { beginShortage } from '../../world/kinds/compute.ts';
import type { Ability, Stage, Trouble } from '../stage.ts';

export const hasDatabase = ({ database }: ApplicationConfig): boolean => database.kind !== 'none';

export const runsOnLambda = ({ services }: ApplicationConfig): boolean =>
  services.some(({ kind }) => kind === 'lambda');

export const failApi = (fault: Omit<ApiFault, 'region'>, hinders: readonly Ability[], side?: Side): Trouble => ({
  hinders,
  isPassing: true,
  begin: ({ world, app }) =>
    failCalls(world, { ...fault, region: side && app.config[side] }, `${fault.service}/${fault.how}`),
});

export const failRds = <K extends keyof RdsFaults>(name: K, options: RdsFaults[K]): Trouble => ({
  hinders: ['database'],
  begin: ({ app: { services } }) => {
    services.rds.faults.turnOn(name, options);
    return () => services.rds.faults.turnOff(name);
  },
});

/** Combines several faults into one, so that they begin and end together. */
export const joinFaults = (faults: readonly Trouble[]): Trouble => ({
  hinders: faults.flatMap(({ hinders = [] }) => hinders),
  begin: (stage, people) => {
    const ends = faults.map(({ begin }) => begin(stage, people));
    return () => {
      for (const end of ends) if (typeof end === 'function') end();
    };
  },
});

export const failApplication = (side: Side, fault: ApplicationFault = { status: 503 }): Trouble => ({
  isPassing: true,
  begin: ({ app }) => {
    app.fail(app.config[side], fault);
    return () => app.fail(app.config[side], undefined);
  },
});

export const failSlack = (mode: FaultMode): Trouble => ({
  hinders: ['slack'],
  begin: ({ world }) => {
    world.slack.faults.set(mode);
    return () => world.slack.faults.set(undefined);
  },
});

function setArchived({ world: { slack, config } }: Stage, isArchived: boolean): void {
  const { spec } = slack.workspace;
  const channels = spec.channels.map((one) => (one.id === config.slack.channel ? { ...one, isArchived } : one));
  slack.workspace.spec = { ...spec, channels };
}

export const failLaunches = (side: Side): Trouble => ({
  fits: (app) => !runsOnLambda(app),
  hinders: ['capacity'],
  begin: ({ app }) => beginShortage(app, side),
});

/** Sets a state of whichever instance is the replica. `set` is called again with false when the trouble ends. */
export const disturbReplica = (set: (rds: Rds, region: string, id: string, isOn: boolean) => void): Trouble => ({
  hinders: ['database'],
  begin: ({ app }) => {
    const { config, services } = app;
    const side = app.writerRegion() === config.home ? 'standby' : 'home';
    const id = config.database.kind === 'none' ? '' : config.database[side];
    const apply = (isOn: boolean) => services.rds.knows(config[side], id) && set(services.rds, config[side], id, isOn);
    apply(true);
    return () => void apply(false);
  },
});

const REGIONAL_APIS = ['rds', 'ecs', 'application-auto-scaling'];

function setStaleness({ world }: Stage, seconds: number | undefined): void {
  for (const service of REGIONAL_APIS) world.staleReads.set(service, seconds);
}

/** The next invocation of each of these functions dies after a drawn number of calls. */
const killFunctions = (isHit: (name: string) => boolean): Trouble => ({
  begin: async ({ world }) => {
    const random = world.random.split(`dying/${world.clock.now_ms()}`);
    for (const { name } of MAIN_FUNCTIONS.filter((one) => isHit(one.name))) {
      const afterCalls = 1 + Math.floor(random.between(0, 10));
      world.lambda.killNext(world.deployment.region, getDeployedFunctionName(name), { afterCalls });
    }
  },
});

/** Every run of readiness fails before it records anything. */
export const FAILING_READINESS: Trouble = {
  begin: ({ world }) =>
    failCalls(world, {
      how: '500',
      isHit: ({ caller, service }) => caller.name === `${NAME_PREFIX}-readiness` && service === 'dynamodb',
    }),
};

const setConditions = (changed: Partial<Conditions>): Trouble => ({
  begin: ({ world: { lambda } }) => {
    const usual = Object.entries(createConditions()).filter(([name]) => name in changed);
    Object.assign(lambda.conditions, changed);
    return () => void Object.assign(lambda.conditions, Object.fromEntries(usual));
  },
});

/** The faults that the explorer injects, by name. Each heals after a random time, or at the latest at the end of the run. */
export const FAULTS: Readonly<Record<string, Trouble>> = {
  'home-lost': {
    begin: (stage) => {
      stage.setHomeServes(false);
      return () => stage.setHomeServes(true);
    },
  },
  'home-wakes': { begin: async (stage) => stage.setHomeServes(true) },
  'home-answers-503': failApplication('home'),
  'standby-answers-503': failApplication('standby'),
  'home-apis-silent': failApi({ how: 'hang' }, ['capacity', 'database', 'routing'], 'home'),
  'route-53-silent': failApi({ service: 'route-53', how: 'hang' }, ['routing']),
  'route-53-loses-answers': failApi({ service: 'route-53', how: 'effect-then-500', share: 0.5 }, ['routing']),
  'rds-throttled': { ...failApi({ service: 'rds', how: 'throttle', share: 0.8 }, ['database']), fits: hasDatabase },
  'rds-loses-answers': {
    ...failApi({ service: 'rds', how: 'effect-then-hang', share: 0.5 }, ['database']),
    fits: hasDatabase,
  },
  'ecs-fails': failApi({ service: 'ecs', how: '503' }, ['capacity'], 'standby'),
  'ecs-silent': failApi({ service: 'ecs', how: 'hang' }, ['capacity'], 'standby'),
  'cloudwatch-fails': failApi({ service: 'cloudwatch', how: '503' }, []),
  'apis-throttled': {
    hinders: ['capacity', 'database'],
    begin: ({ world }) => {
      const ends = REGIONAL_APIS.map((service) => failCalls(world, { service, how: 'throttle', share: 0.25 }, service));
      return () => {
        for (const end of ends) end();
      };
    },
  },
  'stale-reads': {
    begin: (stage) => {
      setStaleness(stage, 25);
      return () => setStaleness(stage, undefined);
    },
  },
  'metrics-incomplete': {
    begin: ({ app: { config, services } }) => {
      const set = (status: 'InternalError' | 'Complete'): void => {
        for (const region of [config.home, config.standby]) services.cloudwatch.setResultStatus(region, status);
      };
      set('InternalError');
      return () => set('Complete');
    },
  },
  'tasks-do-not-start': failLaunches('standby'),
  'aurora-cancels': failRds('failover-cancelled', { after_ms: 40_000 }),
  'no-instance-capacity': {
    ...failRds('no-instance-capacity', {}),
    fits: ({ database }) => 'addInstance' in database,
  },
  'aurora-hangs': failRds('failover-hangs', {}),
  'replica-backs-up': disturbReplica((rds, region, id, isOn) => rds.setStatus(region, id, isOn ? 'backing-up' : null)),
  'replica-breaks': disturbReplica((rds, region, id, isOn) => rds.setReplicationBroken(region, id, isOn)),
  /** ARC reports conflicts for 12 s. Muster must cope with so short a fault, so `hinders` is not set. */
  'controls-conflict': {
    begin: async ({ world, app }) => world.accounts.of(app.config).recoveryCluster.conflictFor(12_000),
  },
  'safety-rule': {
    hinders: ['routing'],
    begin: ({ world, app }) => {
      const { recoveryCluster } = world.accounts.of(app.config);
      recoveryCluster.setSafetyRule('A safety rule prevents this.');
      return () => recoveryCluster.setSafetyRule(undefined);
    },
  },
  /** One DNS resolver stops answering Muster. Users are unaffected, because they use other resolvers or its cache. */
  'resolver-silent': {
    hinders: ['observing'],
    begin: ({ world, app }) => {
      const [resolver = ''] = app.config.verify.resolvers;
      world.network.faults.setHost(resolver, 'hang');
      return () => world.network.faults.setHost(resolver, undefined);
    },
  },
  'channel-archived': {
    hinders: ['slack'],
    begin: (stage) => {
      setArchived(stage, true);
      return () => setArchived(stage, false);
    },
  },
  /** Muster must pick up rotated secrets within seconds, so `hinders` is not set. */
  'slack-secrets-rotated': { begin: ({ world }) => rotateSlackSecrets(world) },
  'slack-down': failSlack('503'),
  'paging-fails': failApi({ service: 'sns', how: '503' }, ['paging']),
  'ledger-throttled': failApi({ service: 'dynamodb', how: 'throttle', share: 0.2 }, [], 'standby'),
  'ledger-loses-answers': failApi({ service: 'dynamodb', how: 'effect-then-500', share: 0.15 }, [], 'standby'),
  'signing-fails': failApi({ service: 'kms', how: '500', share: 0.2 }, []),
  'executions-lose-answers': failApi({ service: 'sfn', how: 'effect-then-500', share: 0.5 }, []),
  'sts-fails': {
    ...failApi({ service: 'sts', how: '503' }, ['capacity', 'database', 'routing', 'observing']),
    fits: ({ account }) => account !== undefined,
  },
  'connections-die': setConditions({ idleConnection_ms: 0 }),
  /** Slows down every function except the Slack receiver, for which Slack waits only 3 s. */
  'slow-cpu': setConditions({ cpuPerRequest_ms: (name) => (name.endsWith('-slack') ? 0 : 30) }),
  /** The watch can still record, page and post what it concludes. */
  'watch-lacks-descriptors': {
    ...setConditions({
      lacksDescriptor: (name, target) => name.endsWith('-watch') && !/dynamodb|kms|secrets|sns|slack/.test(target),
    }),
    hinders: ['observing'],
  },
  /** Each run that confirms an outage times out. */
  'watch-lacks-cpu': {
    ...setConditions({ cpuPerRequest_ms: (name) => (name.endsWith('-watch') ? 500 : 0) }),
    hinders: ['observing'],
  },
  'steps-die': killFunctions((name) => name.startsWith('step-')),
  'helpers-die': killFunctions((name) => ['reconciler', 'watch', 'notify'].includes(name)),
};
