import { hasDatabase } from '../../../core/data/kinds.ts';
import { findFollower } from '../../world/kinds/databases.ts';
import type { Trouble } from '../stage.ts';
import { moveWriter } from './move-by-hand.ts';

/** Someone promotes home's follower while the standby takes writes, as an apply of home's old code does. */
export const FOLLOWER_PROMOTED: Trouble = {
  fits: hasDatabase,
  takesOver: true,
  begin: (stage) => {
    const { home } = stage.app.config;
    if (!stage.serves(home) || findFollower(stage.app, stage.world) !== home) throw new Error('home does not follow');
    return moveWriter(stage, 'detach', 'home');
  },
};
