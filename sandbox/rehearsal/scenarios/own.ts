import type { Config } from '../../../core/base/config/schema.ts';
import { checkArmedPrerequisites } from '../../../core/config/armed.ts';
import { listStoresOfKind } from '../../../core/data/stores.ts';
import { AS_CONFIGURED } from '../../world/seed.ts';
import type { World } from '../../world/world.ts';
import { ANA, BO, CHEN, HOME, STANDBY } from '../actions.ts';
import type { Scenario, Script } from '../scenario.ts';
import { armApplication, listArmedScenarios } from './armed.ts';
import { teamOf } from './own-team.ts';
import { listPartialOutages, listReasonsToStay } from './partial.ts';
import { createShortOfCapacityScenario } from './stalls.ts';
import { copyBucketsHome } from './stores.ts';

/**
 * Returns whether the configuration has the example's shop, regions and people, which the built-in scenarios refer to
 * by name.
 */
export function isExample({ applications, people }: Config): boolean {
  const accounts = Object.values(people).flatMap(({ slack }) => slack);
  const { shop } = applications;
  return shop?.home === HOME && shop.standby === STANDBY && [ANA, BO, CHEN].every((one) => accounts.includes(one));
}

/** Returns the scenarios that every team can rehearse with its own `muster.yaml`: its regions, its database, its people. */
export function ownScenarios(config: Config, application: string): readonly Scenario[] {
  const app = config.applications[application];
  if (app === undefined) throw new Error(`there is no application ${application}`);
  const { home, standby } = app;
  const team = teamOf(config);
  const away = { command: 'promote', application, region: standby } as const;

  /** Promotes the application, after a delay in which the requester is paged and gets to a keyboard. */
  const moveAway = async (world: World, script: Script): Promise<boolean> => {
    await script.pause(60, 150);
    return team.move(world, script, { ...away, reason: `${home} does not answer` });
  };
  const lost = {
    application,
    changes: AS_CONFIGURED,
    disaster: (world: World) => world.lose(home),
    people: async (world: World, script: Script) => void (await moveAway(world, script)),
  };
  return [
    {
      ...lost,
      name: 'home-region-lost',
      // The watch of an armed application would ask before these people do.
      ...(app.armed === undefined && { isWatched: true }),
      says: `all of ${home} stops answering, and ${application} moves to ${standby}`,
    },
    {
      name: 'planned',
      says: `${home} is healthy, and the team moves ${application} on purpose`,
      application,
      changes: AS_CONFIGURED,
      people: async (world, script) =>
        void (await team.move(world, script, { ...away, reason: `maintenance in ${home} tomorrow` })),
    },
    {
      ...lost,
      name: 'slow-database',
      says: 'the database takes a quarter of an hour for what usually takes minutes',
      disaster: (world) => {
        world.lose(home);
        world.environment.fix('rds.failover', 16 * 60_000);
        world.environment.fix('rds.promote-replica', 16 * 60_000);
      },
    },
    ...listPartialOutages(application, app),
    createShortOfCapacityScenario(application, app),
    ...listReasonsToStay(application, app),
    {
      ...lost,
      kind: 'failback',
      name: 'after-region-lost',
      says: `${home} was lost and is back: ${application} comes home`,
      people: async (world, script) => {
        if (!(await moveAway(world, script))) return;
        await script.pause(1_800, 3_600);
        world.wake(home);
        await script.pause(900, 1_800);
        await team.move(world, script, { command: 'failback', application, region: home, reason: `${home} is back` });
      },
    },
    ...(listStoresOfKind(app, 's3-bucket').length > 0
      ? [
          {
            ...lost,
            kind: 'failback' as const,
            name: 'objects-not-copied-home',
            says: `no rule copies the objects of ${application} back to ${home}: people run the commands that Muster prints`,
            changes: { ...AS_CONFIGURED, stores: { areCopiedHome: false as const } },
            people: async (world: World, script: Script) => {
              if (!(await moveAway(world, script))) return;
              await script.pause(1_800, 3_600);
              world.wake(home);
              let isCopied = false;
              world.onLedger.push(() => {
                if (!isCopied) isCopied = copyBucketsHome(world, app);
              });
              await script.pause(900, 1_800);
              const way = { command: 'failback', application, region: home, reason: `${home} is back` } as const;
              await team.move(world, script, way);
            },
          },
        ]
      : []),
    {
      name: 'rehearsal',
      says: 'Muster looks whether the standby could take over, and moves no user',
      application,
      kind: 'drill',
      people: (world, script) =>
        team.drill(world, script, { command: 'drill', application, region: standby, reason: 'the weekly look' }),
    },
  ];
}

/** Returns the scenarios that ask what arming the application would do. None if it cannot be armed. */
export const ownArmedScenarios = (config: Config, application: string): readonly Scenario[] =>
  checkArmedPrerequisites(armApplication(config, application)).length === 0 ? listArmedScenarios(application) : [];
