import { listApprovers } from '../../../core/base/people.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { MINUTE_MS, movesUsers, type Stage, type Trouble } from '../stage.ts';

/** The time that the watch has to page once a mute no longer applies. */
const PAGE_DUE_MS = 2 * MINUTE_MS;

const muteFor = (duration: string): Trouble => ({
  begin: ({ app, world: { client, config } }) => {
    const [account = ''] = listApprovers(config, app.name).flatMap(({ slack }) => slack);
    return client.command(account, config.slack.channel, `/dr mute ${app.name} ${duration} drawn by the explorer`);
  },
});

export const MUTES: Readonly<Record<string, Trouble>> = {
  'muted-10-minutes': muteFor('10m'),
  'muted-2-hours': muteFor('2h'),
};

/** Returns whether a mute excuses a missing page now. Rules keep counting the outage's minutes meanwhile. */
export function isExcusedByMute(stage: Stage, app: RunningApplication): boolean {
  const { world } = stage;
  const events = (world.ledger().get(world.streams.lock(app.name)) ?? []).map(({ event }) => event);
  const mute = events.findLast((event) => event.type === 'mute-set');
  if (mute === undefined) return false;
  const moveEnds = stage
    .listOperations(app)
    .flatMap(({ ended, plan }) => (movesUsers(plan) && ended?.outcome === 'succeeded' ? [ended.at] : []));
  const lifts = events.filter(({ type }) => type === 'mute-lifted').map(({ at }) => at);
  const ends_ms = [mute.data.until, ...lifts, ...moveEnds].filter((at) => at >= mute.at).map(Date.parse);
  const region = stage.isMovedAway(app) ? app.config.standby : app.config.home;
  const losses_ms = stage.serves(region) ? [] : [stage.lostAt_ms.get(region) ?? 0];
  return stage.now_ms() < Math.min(...ends_ms, ...losses_ms) + PAGE_DUE_MS;
}
