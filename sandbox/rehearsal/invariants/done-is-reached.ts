import { readMessageClaims } from '../../../core/wording/claims.ts';
import type { RunningEntrance } from '../../world/applications.ts';
import type { World } from '../../world/world.ts';
import { shownBy } from '../seen.ts';
import { listUserRegions } from '../user-regions.ts';
import { NOTHING, type Rule } from './rule.ts';

/** Behind a traffic switch, Muster may reach the standby only because it is near it. So only users near home count. */
function listReachedRegions(world: World, entrance: RunningEntrance): readonly string[] {
  const { trafficSwitch } = entrance.application;
  return trafficSwitch
    ? [trafficSwitch.findRegion(world.clock.now_ms()) ?? []].flat()
    : listUserRegions(world, entrance);
}

/** By entrance, the regions in which its users have reached its own load balancer. */
type Reached = Map<RunningEntrance, ReadonlySet<string>>;

function addReachedRegions(world: World, application: string, reached: Reached): void {
  const entrances = world.applications.find(({ name }) => name === application)?.entrances ?? [];
  for (const one of entrances.filter(({ isInFile }) => isInFile))
    reached.set(one, new Set([...(reached.get(one) ?? []), ...listReachedRegions(world, one)]));
}

export const doneIsReached: Rule = {
  name: 'done-is-reached',
  says: 'users reach the region from which the end of a move says that they are served',
  begin: ({ world, book }) => {
    /** By operation, the regions that users have reached since its `verify` began. */
    const reachedByStream = new Map<string, Reached>();
    return (happened) => {
      if (happened.what === 'ledger') {
        const stream = happened.change.keys['stream']?.S ?? '';
        const entries = book.entries(stream);
        const [first, last] = [entries[0]?.event, entries.at(-1)?.event];
        if (first?.type !== 'operation-drafted') return NOTHING;
        if (last?.type === 'step-started' && last.data.step === 'verify') reachedByStream.set(stream, new Map());
        const reached = reachedByStream.get(stream);
        if (reached) addReachedRegions(world, first.data.application, reached);
      }
      if (happened.what !== 'message') return NOTHING;
      const shown = shownBy(happened.message);
      if (shown?.phase !== 'ended') return NOTHING;
      const stream = world.streams.op(shown.operation);
      const reached = reachedByStream.get(stream);
      reachedByStream.delete(stream);
      const { users } = readMessageClaims(happened.message.blocks);
      if (reached === undefined || shown.what !== 'succeeded' || users?.canWrite !== 'all') return NOTHING;
      return [...reached].flatMap(([{ config, isMain }, regions]) => {
        if (users.regions.length === 0 || users.regions.some((region) => regions.has(region))) return [];
        const who = isMain ? 'they' : `those of ${config.traffic.record}`;
        const truth = [...regions].join(' and ') || 'no region';
        return `${shown.operation} says that users are served in ${users.regions.join(' and ')}, and ${who} reach ${truth}`;
      });
    };
  },
};
