import { beginShortage } from '../../world/kinds/compute.ts';
import type { Scenario } from '../scenario.ts';
import { teamOf } from './own-team.ts';

const SHORTAGE_MS = 25 * 60_000;

export function createShortOfCapacityScenario(
  application: string,
  { home, standby }: { readonly home: string; readonly standby: string },
): Scenario {
  return {
    name: 'standby-short-of-capacity',
    says: `${home} is lost, and nothing starts in ${standby} for 25 minutes: Muster asks, and people let users in`,
    application,
    disaster: (world) => {
      world.lose(home);
      const running = world.applications.find(({ name }) => name === application);
      if (running !== undefined) world.clock.after(SHORTAGE_MS, beginShortage(running, 'standby'));
    },
    people: async (world, script) => {
      const shortageEnd = world.clock.sleep(SHORTAGE_MS);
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
