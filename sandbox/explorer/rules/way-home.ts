import { mayMove } from '../../../core/base/mode.ts';
import type { Side } from '../../../core/base/side.ts';
import { isWorker } from '../../world/kinds/compute.ts';
import { isHealthy } from '../obedience/judgement.ts';
import { MINUTE_MS } from '../stage.ts';
import { countRunning, type Truth } from '../truth/truth.ts';
import { hasSkipped, type Rule, SAMPLE_EVERY_MS, type Scene } from './rule.ts';

/** Time for a stuck step to pause, for people to read its offer, and for the way home. Open questions do not count. */
const MAX_DOWN_MIN = 16;
/** These faults leave Muster all that it needs to serve users at home. */
const STANDBY_FAULTS = /^(tasks-do-not-start|digest-deleted|standby-(answers|fails|refuses|hangs))/;

function isDatabaseDown({ app: { config, services } }: Scene, side: Side): boolean {
  return config.database.kind !== 'none' && !services.rds.acceptsReads(config[side], config.database[side]);
}

/** Returns whether home runs, and no fault could keep Muster from serving users there. */
function canHomeServe(scene: Scene, { routedTo, writer }: Truth): boolean {
  const { app, stage } = scene;
  const isWriterDown = writer !== app.config.standby && isDatabaseDown(scene, 'home');
  const needsRecords = routedTo !== app.config.home || app.config.switches?.some(({ kind }) => kind === 'route53-name');
  const isHarmless = (what: string): boolean =>
    STANDBY_FAULTS.test(what) || (what === 'records-refused' && !needsRecords);
  return isHealthy(stage, 'home') && !isWriterDown && [...stage.faults.keys()].every(isHarmless);
}

/** Returns whether a user's request may reach code that writes to the standby's database. */
function mayWriteInStandby({ app }: Scene, { committedIn, routedTo, writer }: Truth): boolean {
  const { home, services, standby } = app.config;
  if (committedIn.includes(standby)) return true;
  if (writer !== standby || routedTo === home) return false;
  const fronts = services.filter((one) => !isWorker(one));
  return fronts.length === 0 || fronts.some((one) => countRunning(app, one, 'standby') > 0);
}

export const WAY_HOME: Readonly<Record<string, Rule>> = {
  /** While home is healthy and all users fail, the commands that Muster offers must serve them. A page does not. */
  'exit-serves-users': (scene) => {
    const { app, fail, stage } = scene;
    let isStandbyWritten = false;
    let down_ms = 0;
    return {
      onSample: (truth, operation) => {
        if (app !== stage.app || !mayMove(app.config)) return;
        isStandbyWritten ||= mayWriteInStandby(scene, truth);
        // Muster overwrites no records that people have changed. After a Skip it asks them to move users, and they never do.
        const isLeftToPeople = hasSkipped(operation, 'switch-traffic') && stage.isChangedByHand();
        const isAttended = truth.at_ms - stage.obeyedAt_ms < 5 * MINUTE_MS && !isLeftToPeople;
        // Home needs the standby's writes first. A copy takes long, and a failed writer allows none.
        const isCopying = operation?.plan.kind === 'failback' && !operation.steps.has('preflight');
        const lacksData = isStandbyWritten && (isCopying || isDatabaseDown(scene, 'standby'));
        const isAsking = operation?.rounds.slice(-1).some(({ decision }) => decision === undefined);
        if (!isAttended || truth.failingShare < 1 || lacksData || !canHomeServe(scene, truth)) down_ms = 0;
        else if (!isAsking) down_ms += SAMPLE_EVERY_MS;
        if (down_ms > MAX_DOWN_MIN * MINUTE_MS)
          fail(
            `home has been healthy for ${MAX_DOWN_MIN} minutes, people do what Muster offers, and users meet ${truth.users}`,
          );
      },
    };
  },
};
