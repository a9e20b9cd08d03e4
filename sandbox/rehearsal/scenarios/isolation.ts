import type { Config } from '../../../core/base/config/schema.ts';
import type { World } from '../../world/world.ts';
import type { Scenario } from '../scenario.ts';
import { teamOf } from './own-team.ts';

/** Adds `drill.isolate` and an alarm for it, unless the application has the key. */
export const withIsolation =
  (application: string) =>
  (config: Config): Config => {
    const app = config.applications[application];
    if (app === undefined || app.drill?.isolate !== undefined) return config;
    const alarms = app.verify.alarms.length === 0 ? [`${application}-users-fail`] : app.verify.alarms.slice(0, 5);
    const isolate = { subnets: ['subnet-0a1b2c3d', 'subnet-0e4f5a6b'], for_minutes: 5 };
    const drill = { smokeTests: [], tables: [], buckets: [], ...app.drill, isolate };
    const changed = { ...app, drill, verify: { ...app.verify, alarms } };
    return { ...config, applications: { ...config.applications, [application]: changed } };
  };

/** Puts the application's first alarm into ALARM for 3 minutes, starting 30 s after each FIS experiment starts. */
export function ringDuringExperiments({ clock, onEffect, services, config }: World, application: string): void {
  const app = config.applications[application];
  const setState = (state: 'ALARM' | undefined) => () =>
    services.cloudwatch.setAlarmState(app?.standby ?? '', app?.verify.alarms[0] ?? '', state);
  onEffect.push(({ action }) => {
    if (action !== 'StartExperiment') return;
    clock.after(30_000, setState('ALARM'));
    clock.after(210_000, setState(undefined));
  });
}

export function refuseExperiments({ rules }: World): void {
  const error = {
    status: 402,
    code: 'ServiceQuotaExceededException',
    message: 'The quota of active experiments is reached.',
  };
  rules.push(({ action }) => (action === 'StartExperiment' ? { kind: 'error', ...error, latency_ms: 50 } : undefined));
}

/** Live drills that cut the standby off. They fit every application in Muster's own account. */
export function listIsolationScenarios(application: string, config?: Config): readonly Scenario[] {
  if (config?.applications[application]?.account !== undefined) return [];
  const createScenario = (name: string, says: string, prepare?: (world: World) => void): Scenario => ({
    name,
    says,
    application,
    config: withIsolation(application),
    people: async (world, script) => {
      prepare?.(world);
      const region = world.deployment.region;
      const reason = 'the drill of the fourth quarter';
      await teamOf(world.config).move(world, script, {
        command: 'promote',
        isLiveDrill: true,
        application,
        region,
        reason,
      });
    },
  });
  return [
    createScenario('isolated', 'a live drill cuts the standby off from home, and users notice nothing'),
    {
      ...createScenario('isolated-needs-home', 'the standby fails without home: Muster stops the experiment'),
      changes: { needsHome: true },
    },
    createScenario(
      'isolated-alarm-rings',
      'an alarm rings while the standby is cut off: FIS stops the experiment',
      (world) => ringDuringExperiments(world, application),
    ),
    createScenario(
      'isolated-fis-refuses',
      'FIS refuses the experiment: nothing is cut off, and the drill goes on',
      refuseExperiments,
    ),
  ];
}
