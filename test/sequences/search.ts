import { setImmediate } from 'node:timers/promises';
import { listPossibleEvents, playEvent } from './events.ts';
import type { Findings } from './findings.ts';
import { passTime } from './play.ts';
import { settle } from './settle.ts';
import { createWorld, type Start } from './starts.ts';
import { forkWorld, NEVER, type World } from './world.ts';

/** Plays every sequence of up to `depth` events. Returns false if the deadline, in Unix milliseconds, came first. */
export async function searchFrom(
  start: Start,
  depth: number,
  findings: Findings,
  deadline_ms = NEVER,
): Promise<boolean> {
  const visit = async (world: World, eventsLeft: number): Promise<boolean> => {
    if (Date.now() > deadline_ms) return false;

    const events = eventsLeft === 0 ? [] : listPossibleEvents(world);
    findings.sequenceCount += 1;
    await settle(forkWorld(world), findings.report);

    for (const event of events) {
      const next = forkWorld(world);
      await playEvent(next, event, findings.report);
      if (!(await visit(next, eventsLeft - 1))) return false;
    }
    return true;
  };

  // The search never waits for I/O, so let the process handle its messages between two starts.
  await setImmediate();

  const world = createWorld(start);
  await passTime(world, 1, findings.report);
  return visit(world, depth);
}

/** Plays one sequence. Returns why it cannot be played, or undefined if it was. */
export async function playSequence(
  start: Start,
  eventNames: readonly string[],
  { report }: Findings,
  trace?: World['trace'],
): Promise<string | undefined> {
  const world = createWorld(start, trace);
  await passTime(world, 1, report);

  for (const eventName of eventNames) {
    const events = listPossibleEvents(world);
    const event = events.find(({ name }) => name === eventName);
    if (event === undefined)
      return `"${eventName}" cannot follow "${world.path.join(' ')}". These events can: ${events.map(({ name }) => name).join(', ') || 'none'}.`;

    await playEvent(world, event, report);
  }

  await settle(world, report);
  trace?.(`== end: ${world.end ?? 'the writer is still at home'}`);
  return undefined;
}
