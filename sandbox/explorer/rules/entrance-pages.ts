import { servesBoth } from '../../../core/base/config/serves.ts';
import { toEvents } from '../../../core/events/events.ts';
import { listEntranceHealth } from '../../../core/evidence/watch-findings.ts';
import { isExcusedByMute } from '../changes/mutes.ts';
import { findEntranceIncident } from '../entrance-pages.ts';
import { MINUTE_MS } from '../stage.ts';
import { type Rule, SAMPLE_EVERY_MS, type Scene } from './rule.ts';

const PAGE_DUE_MIN = 7;
const CLOSE_DUE_MIN = 13;

/** Returns the subjects of the open incidents about further entrances, by name. The map follows the run. */
function followIncidents({ world }: Scene, onPage?: (subject: string) => void): ReadonlyMap<string, string> {
  const open = new Map<string, string>();
  world.onEffect.push((call) => {
    const [name, subject] = [findEntranceIncident(call), String(call.input['Subject'])];
    if (name === undefined) return;
    if (subject.startsWith('OK:')) return void open.delete(name);
    open.set(name, subject);
    onPage?.(subject);
  });
  return open;
}

const isOnlyAbout = ({ app }: Scene, subject: string): boolean => subject.includes(` of ${app.name} fail`);

/** The manual promises nothing for a URL that the watch has never seen pass. */
function hasPassed({ app, world }: Scene, record: string): boolean {
  const events = toEvents(world.ledger().get(world.streams.watch(`${app.name}/entrances`)) ?? []);
  return listEntranceHealth(app.config, events).some(
    (one) => one.record === record && one.place === 'users' && one.hasPassed,
  );
}

/** Like `countMinutes`, but adds up the samples, because Muster does not run while a story skips time. */
function createSampleCounter(): (holds: boolean) => number {
  let held_ms = 0;
  return (holds) => {
    held_ms = holds ? held_ms + SAMPLE_EVERY_MS : 0;
    return held_ms / MINUTE_MS;
  };
}

/** Rules about the pages for further entrances. Such a page satisfies no other rule. */
export const ENTRANCE_PAGES: Readonly<Record<string, Rule>> = {
  /** If only a further entrance has failed for 7 minutes, an incident is open. */
  'failing-entrance-is-paged': (scene) => {
    const { stage, app, fail } = scene;
    const [open, countMinutes] = [followIncidents(scene), createSampleCounter()];
    return {
      onSample: ({ isWell, entrances: [entrance] = [] }, operation) => {
        if (entrance === undefined) return;
        const hasOnlyThisFault = app === stage.app && stage.faults.size === 1 && stage.faults.has('entrance:home-503');
        const isAtHome = !servesBoth(app.config) && entrance.routedTo.every((region) => region === app.config.home);
        const isDue = hasOnlyThisFault && isAtHome && isWell && operation === undefined && stage.canPage(app);
        if (countMinutes(isDue && !entrance.isWell) <= PAGE_DUE_MIN || open.size > 0) return;
        if (hasPassed(scene, entrance.record) && !stage.isChangedByHand() && !isExcusedByMute(stage, app))
          fail(`for ${PAGE_DUE_MIN} minutes no one was paged, and users of ${entrance.record} meet ${entrance.users}`);
      },
    };
  },

  /** No page comes for entrances that have been well for 3 minutes, and their incident closes within 13. */
  'well-entrance-has-no-incident': (scene) => {
    const { stage, app, fail } = scene;
    const countMinutes = createSampleCounter();
    let well_min = 0;
    const open = followIncidents(scene, (subject) => {
      if (well_min > 3 && isOnlyAbout(scene, subject)) fail(`every entrance is well, and a page says "${subject}"`);
    });
    return {
      onSample: ({ isWell, entrances = [] }, operation) => {
        const isCalm = isWell && operation === undefined && stage.faults.size === 0 && stage.serves(app.config.standby);
        well_min = countMinutes(isCalm && entrances.every((one) => one.isWell));
        if (well_min > CLOSE_DUE_MIN && [...open.values()].some((subject) => isOnlyAbout(scene, subject)))
          fail(`every entrance has been well for ${CLOSE_DUE_MIN} minutes, and its incident is still open`);
      },
    };
  },
};
