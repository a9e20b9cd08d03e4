import { WayHomeByHand } from '../../rehearsal/force-home.ts';
import { replaceStaleStandby } from '../../world/new-replica.ts';
import { MINUTE_MS, type Stage, type Trouble } from '../stage.ts';
import { readTruth } from '../truth/truth.ts';

/** Until people have noticed, and have the script at hand. */
const NOTICE_MS = 3 * MINUTE_MS;

async function forceHome(stage: Stage): Promise<void> {
  const { world, app } = stage;
  const { home, standby } = app.config;
  await world.clock.sleep(NOTICE_MS);
  const { writer = home, routedTo } = readTruth(world, app);
  // The script refuses a standby that answers.
  if (stage.serves(standby) || (writer === home && routedTo === home && !stage.isMovedAway(app))) return;
  // It changes nothing in a lost home.
  if (!stage.serves(home)) return;
  stage.note('people run force-home.sh', 'hand');
  await new WayHomeByHand(world, app, stage.firstRecords).move('failover');
  stage.note('force-home.sh has ended', 'hand');
}

/** Muster's own region is lost between two operations. If the application runs there, people bring it home by force. */
export const STANDBY_LOST: Trouble = {
  hinders: ['capacity', 'database', 'routing', 'slack', 'observing'],
  begin: (stage) => {
    const { standby } = stage.app.config;
    if (stage.world.applications.some((app) => stage.findOpenOperation(app))) throw new Error('an operation is open');
    stage.world.lose(standby);
    forceHome(stage).catch((error: Error) => stage.note(`force-home.sh stops: ${error.message}`, 'hand'));
    return () => stage.world.wake(standby);
  },
};

/** Like `STANDBY_LOST`, but the loss can happen during an operation, and no one runs `force-home.sh`. */
export const STANDBY_LOST_ANY_TIME: Trouble = {
  ...STANDBY_LOST,
  begin: ({ world, app }) => {
    world.lose(app.config.standby);
    return () => world.wake(app.config.standby);
  },
};

export const NEW_REPLICA: Trouble = {
  begin: async (stage) => {
    if (stage.findOpenOperation()) throw new Error('an operation is open');
    const { config, services } = stage.app;
    await replaceStaleStandby(stage.world, stage.app, (action, input) =>
      stage.callByHand(config.standby, services.rds.service, action, input),
    );
  },
};
