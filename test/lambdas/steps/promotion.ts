import type { Act } from '../../../core/aws/acts.ts';
import { known } from '../../../core/base/observed.ts';
import type { WriterMovement } from '../../../core/data/database-state.ts';
import { database, members, planned, STANDBY_CLUSTER, timed } from '../../core/fixture.ts';
import { contextOf } from './fixture.ts';

export const lost = planned('lost');
export const healthy = planned('healthy');
export type Events = NonNullable<Parameters<typeof contextOf>[2]>['events'];
export const at = (seconds: number, events: Events = [], from = lost) =>
  contextOf('promote-database', seconds, { events, from });
const instances = (status: string) => [{ id: 'shop-usw2-1', status }];
export const cluster = (status: string, of = 'available') =>
  known({ arn: STANDBY_CLUSTER, status, engineVersion: '16.4', instances: instances(of), memberOf: 'shop' });
/** What the step wrote down of a look. */
export const observed = (writer: string, movement: WriterMovement, seconds: number) =>
  timed(
    {
      type: 'database-observed',
      by: 'step:promote-database',
      data: { step: 'promote-database', writer, movement, says: '' },
    },
    seconds,
  );
export const accepted = (act: Act, seconds: number, before?: unknown) =>
  timed(
    {
      type: 'step-accepted',
      by: 'step:promote-database',
      data: { step: 'promote-database', act, ...(before === undefined ? {} : { before }) },
    },
    seconds,
  );
export const resumed = (seconds: number) =>
  timed({ type: 'step-resumed', by: 'bo', data: { step: 'promote-database', choice: 'retry', by: 'bo' } }, seconds);
export const before = known(database());
export const moved = known(database({ members: members('standby') }));
