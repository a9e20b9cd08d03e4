import { splitByEntrance } from '../base/config/entrances.ts';
import type { ApplicationConfig, Config, KeyProblem } from '../base/config/schema.ts';
import { isRoutedByHand } from '../base/config/traffic-zone.ts';
import { groupBy } from '../base/group-by.ts';
import { getMode, mayMove } from '../base/mode.ts';
import { SIDES } from '../base/side.ts';
import { mayScaleSide } from '../compute/eks/clusters.ts';
import { listServicesOfKind } from '../compute/rules.ts';
import { getDatabaseRules } from '../data/kinds.ts';
import { listBuildProjects } from './build-projects.ts';
import { restartsTasks } from './task-restart.ts';
import { listTeamFunctions } from './team-functions.ts';

export const findModeWarnings = (config: Config): readonly KeyProblem[] => [
  ...findGroupWarnings(config),
  ...findSharedRightWarnings(config),
];

const findGroupWarnings = ({ groups = {}, applications }: Config): KeyProblem[] =>
  Object.entries(groups).flatMap(([group, waves]) =>
    waves.flatMap((wave, waveIndex) =>
      wave.flatMap((name, index) => {
        const mode = getMode(applications[name]);
        if (mode === 'move') return [];
        const traffic = applications[name]?.traffic;
        const advice = traffic && isRoutedByHand(traffic) ? 'Plan' : 'Write `mode: move` for it, or plan';
        const fix = `${name} has \`mode: ${mode}\`, so a promote of the group ${group} leaves it out. ${advice} to move it by hand: npx --no-install muster runbook ${name}`;
        return [{ path: ['groups', group, waveIndex, index], value: name, fix }];
      }),
    ),
  );

/** An application's use of a resource whose IAM permission cannot be limited to one of the applications that share it. */
interface ResourceUse {
  readonly label: string;
  readonly region: string;
  readonly isWithheld: boolean;
  /** False if Muster would not change the resource for this application in any mode. */
  readonly isChanged?: boolean;
  readonly remedy?: string;
}

function listResourceUses(app: ApplicationConfig): readonly ResourceUse[] {
  const isWithheld = !mayMove(app);
  const use = (label: string, region: string): ResourceUse => ({ label, region, isWithheld });
  return [
    ...(app.fence?.listeners ?? []).map((arn) => use(`the listener ${arn}`, app.home)),
    ...listTeamFunctions(app).map((one) => ({ ...one, label: `the function ${one.name}` })),
    ...listBuildProjects(app).map(({ project, region }) => use(`the CodeBuild project ${project}`, region)),
    ...getDatabaseRules(app).parts.map(({ kind, name, region }) => use(`the ${kind} ${name}`, region)),
    ...(app.caches ?? []).map(({ globalDatastore }) => use(`the Global Datastore ${globalDatastore}`, app.standby)),
    ...(app.drill?.isolate?.subnets ?? []).map((id) => use(`the subnet ${id}`, app.standby)),
    ...SIDES.flatMap((side) => [
      ...splitByEntrance(app.traffic).map((entrance) => ({
        ...use(`the listeners of ${entrance[side].target.toLowerCase()}`, app[side]),
        isChanged: (side === 'home' ? app.fence : app.listener) !== undefined,
      })),
      ...listServicesOfKind(app, 'ecs').map((service) => ({
        ...use(`the tasks of the ECS cluster ${service[side].cluster}`, app[side]),
        isChanged: restartsTasks(app),
        remedy: 'write `restartTasks: false` in the one that moves',
      })),
      ...listServicesOfKind(app, 'eks').map((service) => ({
        ...use(`the driver of the EKS cluster ${service[side].cluster}`, app[side]),
        isWithheld: !mayScaleSide(app, side),
        remedy: 'let Kubernetes enforce it (docs/guides/eks.md#modes)',
      })),
    ]),
  ];
}

function findSharedRightWarnings({ applications }: Config): KeyProblem[] {
  if (Object.values(applications).every(mayMove)) return [];
  const uses = Object.entries(applications).flatMap(([appName, app]) =>
    listResourceUses(app).map((use) => ({ ...use, appName, app })),
  );
  const usesByResource = groupBy(uses, ({ app, region, label }) => `${app.account?.id} ${region} ${label}`);
  const warnings = [...usesByResource.values()].flatMap((sharers) =>
    sharers.flatMap(({ appName, app, label, isWithheld, remedy = 'give each its own' }) => {
      const holder = sharers.find((other) => other.app !== app && !other.isWithheld && other.isChanged !== false);
      if (!isWithheld || holder === undefined) return [];
      const fix = `IAM cannot enforce it for ${label}, which Muster may use for ${holder.appName} (\`mode: ${getMode(holder.app)}\`). Only Muster's code protects ${appName} there. Give both the same mode, or ${remedy}`;
      return [{ path: ['applications', appName, 'mode'], value: app.mode, fix }];
    }),
  );
  return [...new Map(warnings.map((warning) => [warning.fix, warning])).values()];
}
