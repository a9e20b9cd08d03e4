import { OWN_STEP_POINTS } from '../../../core/base/config/own-steps.ts';
import { getDeployedFunctionName, NAME_PREFIX } from '../../../core/base/names.ts';
import { getSide, SIDES } from '../../../core/base/side.ts';
import { MAIN_FUNCTIONS } from '../../../core/flows/functions.ts';
import type { FaultOf } from '../../../simulator/aws/latency.ts';
import { getDatabaseKind } from '../../world/kinds/databases.ts';
import type { Trouble } from '../stage.ts';
import { hasDatabase } from './faults.ts';

/** Fargate's longest `stopTimeout`. */
const LONGEST_STOP_MS = 120_000;
const WAKING_MS = 45_000;

/** Faults that have no effect on users until a move runs into them. */
export const LATENT_FAULTS: Readonly<Record<string, Trouble>> = {
  /** Stopped tasks keep running for a long time after ECS has stopped counting them. */
  'tasks-linger': {
    fits: ({ services }) => services.some(({ kind }) => kind === 'ecs'),
    begin: ({ world: { environment } }) => {
      environment.fix('ecs.task-stop', LONGEST_STOP_MS);
      return () => environment.unfix('ecs.task-stop');
    },
  },
  /** Lambda has deactivated the functions of all steps, also the team's. Each wakes at its next call. */
  'functions-inactive': {
    begin: async ({ world, app: { config } }) => {
      const { region } = world.deployment;
      for (const { name } of MAIN_FUNCTIONS.filter((one) => one.name.startsWith('step-')))
        world.lambda.find(region, getDeployedFunctionName(name))?.deactivate(WAKING_MS);
      for (const name of OWN_STEP_POINTS.flatMap((point) => config.steps?.[point]?.function ?? []))
        for (const side of SIDES) world.accounts.of(config).lambda.find(config[side], name)?.deactivate(WAKING_MS);
    },
  },
  /** A client that muster.yaml does not name is connected to the writer, and no fence stops it. */
  'job-uses-database': {
    fits: (config) => getDatabaseKind({ config }).staysWritable,
    begin: ({ app }) => {
      const { config, services } = app;
      const region = app.writerRegion() ?? config.home;
      const id = config.database.kind === 'none' ? '' : config.database[getSide(config, region)];
      const connect = (count: number): void => {
        if (services.rds.knows(region, id)) services.rds.setClients(region, id, 'a job', count);
      };
      connect(2);
      return () => connect(0);
    },
  },
  /** Every instance of the database that follows the writer has failed. Aurora still calls its cluster available. */
  'follower-instances-fail': {
    fits: hasDatabase,
    hinders: ['database'],
    begin: ({ app }) => {
      const { config, services } = app;
      const side = app.writerRegion() === config.standby ? 'home' : 'standby';
      const id = config.database.kind === 'none' ? '' : config.database[side];
      services.rds.setInstanceStatuses(config[side], id, 'failed');
      return () => services.rds.setInstanceStatuses(config[side], id, null);
    },
  },
  /** Application Auto Scaling refuses Muster's bounds, as it does if the caller lacks a dependent right. */
  'bounds-refused': {
    fits: ({ services }) => services.some(({ kind }) => kind === 'ecs'),
    hinders: ['capacity'],
    begin: ({ world: { rules } }) => {
      const message = 'User is missing the following permissions: cloudwatch:PutMetricAlarm';
      const rule: FaultOf = ({ action, caller }) =>
        action === 'RegisterScalableTarget' && caller.name.startsWith(`${NAME_PREFIX}-`)
          ? { kind: 'error', latency_ms: 50, code: 'ValidationException', message, status: 400 }
          : undefined;
      rules.push(rule);
      return () => void (rules.includes(rule) && rules.splice(rules.indexOf(rule), 1));
    },
  },
  /** The home region stops offering the database's instance class, so RDS would refuse to recreate the instance. */
  'class-withdrawn': {
    fits: hasDatabase,
    begin: ({ app: { config, services } }) => {
      const set = (isAbsent: boolean): void => services.rds.setAbsent(config.home, 'db.r6g.large', isAbsent);
      set(true);
      return () => set(false);
    },
  },
};
