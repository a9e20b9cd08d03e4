import type { Act } from '../../../core/aws/acts.ts';
import { known } from '../../../core/base/observed.ts';
import type { WriterMovement } from '../../../core/data/database-state.ts';
import { buildPlanAndFacts, eventAt, listMembers, observedDatabase, STANDBY_CLUSTER } from '../../core/fixture.ts';
import { buildStepContext } from './fixture.ts';

/** The plan and the facts of a promote out of a lost home. */
export const FORCED_PROMOTE = buildPlanAndFacts('lost');
/** The plan and the facts of a promote out of a healthy home. */
export const PLANNED_PROMOTE = buildPlanAndFacts('healthy');
export type Events = NonNullable<Parameters<typeof buildStepContext>[2]>['events'];
export const at = (seconds: number, events: Events = [], from = FORCED_PROMOTE) =>
  buildStepContext('promote-database', seconds, { events, from });
const instances = (status: string) => [{ id: 'shop-usw2-1', status }];
export const cluster = (status: string, of = 'available') =>
  known({ arn: STANDBY_CLUSTER, status, engineVersion: '16.4', instances: instances(of), memberOf: 'shop' });
/** Builds the event in which the step records where the writer is, and whether it moves. */
export const databaseObservedAt = (writer: string, movement: WriterMovement, seconds: number) =>
  eventAt(
    {
      type: 'database-observed',
      by: 'step:promote-database',
      data: { step: 'promote-database', writer, movement, says: '' },
    },
    seconds,
  );
/** Builds the event in which the step records that AWS has accepted a call. */
export const callAcceptedAt = (act: Act, seconds: number, before?: unknown) =>
  eventAt(
    {
      type: 'step-accepted',
      by: 'step:promote-database',
      data: { step: 'promote-database', act, ...(before === undefined ? {} : { before }) },
    },
    seconds,
  );
export const resumed = (seconds: number) =>
  eventAt({ type: 'step-resumed', by: 'bo', data: { step: 'promote-database', choice: 'retry', by: 'bo' } }, seconds);
/** The database as Muster observes it before the move. */
export const WRITER_AT_HOME = known(observedDatabase());
/** The database as Muster observes it after the move. */
export const WRITER_IN_STANDBY = known(observedDatabase({ members: listMembers('standby') }));
