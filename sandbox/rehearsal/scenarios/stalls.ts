import type { World } from '../../world/world.ts';
import type { Scenario } from '../scenario.ts';
import { teamOf } from './own-team.ts';

const SHORTAGE_MS = 25 * 60_000;

export function createShortOfCapacityScenario(
  application: string,
  { home, standby }: { readonly home: string; readonly standby: string },
): Scenario {
  const setStartFailure = ({ config, services }: World, reason: string | undefined): void => {
    for (const service of config.applications[application]?.services ?? []) {
      if (service.kind === 'ecs')
        services.ecs.setStartFailure(standby, service.standby.cluster, service.standby.service, reason);
      else services.groups.setStartFailure(standby, service.standby.group, reason);
    }
  };
  return {
    name: 'standby-short-of-capacity',
    says: `${home} is lost, and nothing starts in ${standby} for 25 minutes: Muster asks, and people let users in`,
    application,
    disaster: (world) => {
      world.lose(home);
      setStartFailure(world, 'Capacity is unavailable at this time.');
    },
    people: async (world, script) => {
      const shortageEnd = world.clock.sleep(SHORTAGE_MS).then(() => setStartFailure(world, undefined));
      await script.pause(60, 150);
      const reason = `${home} does not answer`;
      await teamOf(world.config).move(world, script, {
        command: 'promote',
        application,
        region: standby,
        reason,
        skipsCapacity: true,
      });
      await shortageEnd;
      await script.pause(360, 420);
    },
  };
}
