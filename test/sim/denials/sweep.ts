import { changesTeamResource, nameCall } from '../../../sandbox/explorer/faults/changing-calls.ts';
import { denyCalls, formatDenial } from '../../../sandbox/explorer/faults/denied-calls.ts';
import { type Counter, findCounter } from '../../../sandbox/explorer/truth/counter.ts';
import { readTruth } from '../../../sandbox/explorer/truth/truth.ts';
import { Work } from '../../../sandbox/explorer/work/work.ts';
import type { CallRecord } from '../../../simulator/aws/faults.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { ATTEND_MINUTES, buildRowConfig, getSetup, MOVES, type Move, type Row } from './rows.ts';

/** What a move leaves to the reconciler is done by then. Some of it waits for `bake_minutes`. */
const SETTLE_MINUTES = 17;
const SAMPLE_S = 10;
/** A table's write is copied within this time. */
const COPY_MS = 3_000;
const FENCE_MS = 60_000;

export interface Outcome {
  /** The broken rules, and what else is wrong. */
  readonly problems: readonly string[];
  /** The longest time for which all users of one application were down. */
  readonly down_s: number;
  /** A loss that people have chosen, or that no one could prevent. */
  readonly excusedLoss?: string;
}

function measureDowntime({ world }: Story): () => number {
  const down_s = new Map(world.applications.map((app) => [app, 0]));
  const sample = (): void => {
    for (const [app, sum_s] of down_s) if (readTruth(world, app).isDown) down_s.set(app, sum_s + SAMPLE_S);
    world.clock.after(SAMPLE_S * 1000, sample);
  };
  sample();
  return () => Math.max(...down_s.values());
}

/**
 * Returns whether a table's loss follows from the return of a lost home, which serves the users who are still sent there.
 * Two writers may then last only as long as a fence takes, unless people are paged.
 */
function isLossOfOutage(story: Story, { updates }: Counter, since_ms: number): boolean {
  const returned = story.regionChanges.findLast(({ at_ms, serves }) => serves && at_ms > since_ms);
  if (returned === undefined) return false;

  const atHome = updates.filter(({ at_ms, region }) => region === returned.region && at_ms > returned.at_ms);
  const isBrief = (atHome.at(-1)?.at_ms ?? 0) - (atHome[0]?.at_ms ?? 0) <= FENCE_MS;
  const isPaged = story.pages.some((page) => page.includes('Updates of their table are lost'));
  // If Muster has moved nothing, only the team's own health checks have moved users.
  return isBrief || isPaged || !story.world.applications.some((app) => story.isMovedAway(app));
}

/** The pause has paged people, and has said that a Skip of the stop lets both regions write. */
const isLossChosen = (story: Story, since_ms: number): boolean =>
  story.listOperations().some(({ steps }) => steps.get('stop-writes')?.outcome === 'skipped') &&
  story.pagedAt_ms.some((at_ms) => at_ms > since_ms);

/** The explorer's rule judges only a planned move that has succeeded. Here no update may be lost, however the move ends. */
function judgeTable(story: Story, since_ms: number): Pick<Outcome, 'problems' | 'excusedLoss'> {
  const counter = findCounter(story.app);
  const missing = counter?.listMissing(story.app.config.standby) ?? [];
  const lost = missing.filter(({ at_ms }) => at_ms > since_ms && at_ms < story.now_ms() - COPY_MS);
  if (counter === undefined || lost.length === 0) return { problems: [] };

  const loss = `${lost.length} updates of the table are lost`;
  if (isLossChosen(story, since_ms)) return { problems: [], excusedLoss: `${loss} after a Skip` };
  if (isLossOfOutage(story, counter, since_ms)) return { problems: [], excusedLoss: `${loss} when home returns` };
  return { problems: [loss] };
}

/** `around` plays the move, and returns the problems that it has found itself. */
async function playRow(
  row: Row,
  around: (story: Story, play: () => Promise<void>) => Promise<readonly string[]>,
): Promise<Outcome> {
  const setup = getSetup(row);
  const { prepare, play }: Move = MOVES[row.move];
  let outcome: Outcome = { problems: [], down_s: 0 };
  const tell = async (story: Story): Promise<void> => {
    if ('queues' in setup) story.work = new Work(story.world, story.app, { delay_s: 180 });
    await story.wait(2);
    await prepare?.(story);

    const [began_ms, getDown_s] = [story.now_ms(), measureDowntime(story)];
    const problems = await around(story, () => play(story));
    const table = judgeTable(story, began_ms);
    outcome = { ...table, problems: [...problems, ...table.problems], down_s: getDown_s() };
  };

  const broken = await tellStory(buildRowConfig(row), tell, { setup });
  return { ...outcome, problems: [...outcome.problems, ...broken.map(({ rule, detail }) => `${rule}: ${detail}`)] };
}

/** Plays a move in which nothing is denied, and returns the first changing call of each name. Each is a cell. */
export async function playSound(row: Row): Promise<Outcome & { readonly cells: ReadonlyMap<string, CallRecord> }> {
  const cells = new Map<string, CallRecord>();
  const outcome = await playRow(row, async (story, play) => {
    story.world.onCall.push((call) => {
      const name = call.outcome === 'ok' && changesTeamResource(call) ? nameCall(story.world.config, call) : undefined;
      if (name !== undefined && !cells.has(name)) cells.set(name, call);
    });
    const knownIds = new Set(story.listOperations().map(({ id }) => id));
    await play();
    await story.wait(SETTLE_MINUTES);

    const { ended } = story.listOperations().findLast(({ id }) => !knownIds.has(id)) ?? {};
    return ended?.outcome === 'succeeded' ? [] : [`the sound move has not succeeded: ${ended?.why ?? story.refusals}`];
  });
  return { ...outcome, cells };
}

/** Plays the move again. The denial ends only after people have given up, and a late call has met it too. */
export const playCell = (row: Row, name: string, denial = denyCalls(name)): Promise<Outcome> =>
  playRow(row, async (story, play) => {
    const wasDenied = (): boolean => story.diary.some(({ text }) => text === formatDenial(name));
    const heal = await story.begin(`AWS denies ${name}`, denial);
    await play();
    for (let minute = 0; minute < SETTLE_MINUTES && !wasDenied(); minute += 1) await story.wait(1);
    await story.wait(2);

    heal();
    await story.people.attend('approve', ATTEND_MINUTES);
    await story.wait(1.5);
    return wasDenied() ? [] : ['Muster has not made the call'];
  });
