import { expect, test } from 'vitest';
import { known, unknown } from '../../../core/base/observed.ts';
import type { StepContext } from '../../../lambdas/runner/step.ts';
import { decideIfWriterMovedBack, listWriterMovedEvents } from '../../../lambdas/steps/writer-reversal.ts';
import { eventAt, observedDatabase } from '../../core/fixture.ts';
import { textContaining } from '../../core/text-containing.ts';
import { buildStepContext, stepDone } from './fixture.ts';

const HOME = 'us-east-1';
const STANDBY = 'us-west-2';
/** The global cluster with its writer in this region. */
const writerIn = (region: string, status = 'available') => {
  const seen = observedDatabase();
  return known({ ...seen, status, members: seen.members.map((one) => ({ ...one, isWriter: one.region === region })) });
};
const observed = (writer: string, seconds: number) =>
  eventAt(
    {
      type: 'database-observed',
      by: 'step:verify',
      data: { step: 'verify', writer, movement: 'settled', says: 'as AWS says' },
    },
    seconds,
  );
const at = (seconds: number, ...events: readonly ReturnType<typeof observed>[]) =>
  buildStepContext('verify', seconds, {
    events: [
      observed(STANDBY, 190),
      stepDone('promote-database', 200, 'done'),
      stepDone('switch-traffic', 250, 'done'),
      ...events,
    ],
  }) as unknown as StepContext;

test('records each change of the writer’s region after the promotion', () => {
  expect(listWriterMovedEvents({ database: writerIn(STANDBY) }, at(300))).toEqual([]);
  expect(listWriterMovedEvents({ database: writerIn(HOME) }, at(300))).toMatchObject([
    { type: 'database-observed', data: { step: 'verify', writer: HOME } },
  ]);
  expect(listWriterMovedEvents({ database: writerIn(HOME) }, at(310, observed(HOME, 300)))).toEqual([]);
  expect(listWriterMovedEvents({ database: writerIn(STANDBY) }, at(400, observed(HOME, 300)))).toMatchObject([
    { data: { writer: STANDBY } },
  ]);
  expect(listWriterMovedEvents({ database: unknown('no answer') }, at(300))).toEqual([]);
  expect(listWriterMovedEvents({}, at(300))).toEqual([]);
});

test('pauses once the writer has been back at home for 30 seconds', () => {
  const back = { database: writerIn(HOME) };
  expect(decideIfWriterMovedBack(back, at(300))).toBeUndefined();
  expect(decideIfWriterMovedBack(back, at(329, observed(HOME, 300)))).toBeUndefined();
  expect(decideIfWriterMovedBack(back, at(330, observed(HOME, 300)))).toMatchObject({
    do: 'pause',
    why: textContaining(HOME, STANDBY, '/dr failback shop', 'Abort', 'Retry'),
  });
  expect(
    decideIfWriterMovedBack({ database: writerIn(HOME, 'switching-over') }, at(330, observed(HOME, 300))),
  ).toBeUndefined();
  expect(decideIfWriterMovedBack({ database: writerIn(STANDBY) }, at(330, observed(HOME, 300)))).toBeUndefined();
  expect(decideIfWriterMovedBack({ database: unknown('no answer') }, at(330, observed(HOME, 300)))).toBeUndefined();
});
