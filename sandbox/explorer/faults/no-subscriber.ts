import { checkReadinessSoon } from '../../world/capacity.ts';
import { seedTopics } from '../../world/topics.ts';
import type { Trouble } from '../stage.ts';

/** The topics lose their subscribers, and readiness sees it. That hinders nothing: Muster must page and move as before. */
export const NO_SUBSCRIBER: Trouble = {
  begin: ({ world }) => {
    seedTopics(world.services, world.config, false);
    checkReadinessSoon(world);
    return () => seedTopics(world.services, world.config);
  },
};
