import { describe, expect, test } from 'vitest';
import { known, unknown } from '../../../../core/base/observed.ts';
import type { WriterMovement } from '../../../../core/data/database-state.ts';
import { listDatabaseEvents } from '../../../../lambdas/steps/promote-database/step.ts';
import { buildPlanAndFacts, eventAt, HOME, listMembers, observedDatabase, STANDBY } from '../../../core/fixture.ts';
import { buildStepContext } from '../fixture.ts';

type Events = NonNullable<Parameters<typeof buildStepContext>[2]>['events'];
const at = (seconds: number, events: Events = []) =>
  buildStepContext('promote-database', seconds, { events, from: buildPlanAndFacts('lost') });
/** What the step wrote down of a look. */
const observed = (writer: string, movement: WriterMovement, seconds: number) =>
  eventAt(
    {
      type: 'database-observed',
      by: 'step:promote-database',
      data: { step: 'promote-database', writer, movement, says: '' },
    },
    seconds,
  );
const before = known(observedDatabase());
const moved = known(observedDatabase({ members: listMembers('standby') }));

describe('the writer’s location', () => {
  test('records the database writer’s region only when it changes', () => {
    expect(listDatabaseEvents(before, at(100))).toEqual([]);
    expect(listDatabaseEvents(moved, at(100))).toMatchObject([{ data: { writer: STANDBY, movement: 'settled' } }]);
    expect(listDatabaseEvents(before, at(100, [observed(HOME, 'settled', 99)]))).toEqual([]);
    expect(listDatabaseEvents(moved, at(100, [observed(HOME, 'settled', 99)]))).toMatchObject([
      { data: { writer: STANDBY } },
    ]);
    expect(listDatabaseEvents(unknown('silent'), at(100))).toEqual([]);
  });
  test('seeing the writer in the target region marks the point of no return', () => {
    expect(at(100, [observed(HOME, 'moving', 90)]).operation.noReturn).toBeUndefined();
    expect(at(100, [observed(STANDBY, 'settled', 90)]).operation.noReturn).toMatchObject({ how: 'seen' });
  });
});
