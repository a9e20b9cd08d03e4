import {
  ANA,
  approve,
  approveWhileAsked,
  askForDrill,
  askForPromote,
  askInDialog,
  BO,
  watchFor,
} from '../../sandbox/rehearsal/actions.ts';
import { leaveOnlySchedule, skipTime, turnSchedule } from '../../sandbox/world/schedules.ts';
import { FLEET_HOME } from '../fleet.ts';
import { FIRST_APP, invoke, playFleet } from '../fleet-world.ts';
import type { Occasion, Sample } from './history.ts';

const OPERATION_STREAMS = /^(op|vote|abort|view|app|lock)#[^/]+$/;

/** Plays each occasion once for one application, and returns the events that it wrote. */
export const recordSample = (): Promise<Sample> =>
  playFleet(1, '2026-11-19T14:05:05Z', async (world, script) => {
    const [ana, bo] = [world.person(ANA), world.person(BO)];
    const wait = (minutes: number) => world.clock.sleep(minutes * 60_000);
    const awaitEnd = (kind: string) =>
      watchFor(
        world,
        kind,
        () => world.operationIds().some((id) => id.startsWith(kind) && world.operation(id)?.ended),
        600,
      );
    const written: string[] = [];
    world.onLedger.push(({ newImage }) => void written.push(newImage?.['body']?.S ?? ''));
    const bodies: Sample['bodies'] = {};
    const record = async (occasion: Occasion, streams: RegExp, act: () => Promise<unknown>): Promise<void> => {
      written.length = 0;
      await act();
      await wait(2);
      bodies[occasion] = written.filter((body) => streams.test(JSON.parse(body).stream));
    };
    const request = { application: FIRST_APP, reason: 'a test' };
    for (const name of ['reminders', 'readiness']) await turnSchedule(world, name, 'DISABLED');
    await wait(5);
    await record('placement', /^placement#/, () => wait(14));
    await record('readiness', /^ready#.*billing/, () => invoke(world, 'readiness'));
    await record('hourlyRun', /^ready#(?!.*billing)/, () => invoke(world, 'readiness'));
    await record('reminder', /^drill#/, () => invoke(world, 'reminders'));
    await record('selfTest', OPERATION_STREAMS, () => invoke(world, 'self-test'));
    await record('command', /^drill#/, () => ana.type('/dr status'));
    await record('lock', /^lock#/, async () => {
      await ana.type(`/dr lock ${FIRST_APP} a migration`);
      await wait(1);
      await ana.type(`/dr unlock ${FIRST_APP}`);
    });
    await record('alert', /^watch#/, async () => {
      world.applications[0]?.fail(FLEET_HOME, { status: 503 });
      await wait(3);
      world.applications[0]?.fail(FLEET_HOME, undefined);
      await wait(18);
    });
    await leaveOnlySchedule(world, 'reconciler');
    await record('drill', OPERATION_STREAMS, async () => {
      await askForDrill(script, ana, request);
      await awaitEnd('drill');
      await wait(4);
    });
    await record('move', OPERATION_STREAMS, async () => {
      await askForPromote(script, ana, request);
      await approve(script, bo);
      await awaitEnd('promote');
      await wait(20);
      await ana.type(`/dr failback ${FIRST_APP}`);
      await askInDialog(script, ana, FLEET_HOME, request);
      await approve(script, bo);
      await approveWhileAsked(world, script);
      await skipTime(world, 30 * 3_600_000);
    });
    return { application: FIRST_APP, bodies };
  });
