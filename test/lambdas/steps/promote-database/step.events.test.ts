import { describe, expect, test } from 'vitest';
import type { DatabaseObserved } from '../../../../core/aws/topology.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import { findWriterRegion } from '../../../../core/data/database-state.ts';
import { listFailoverEvents } from '../../../../lambdas/steps/promote-database/calls.ts';
import { promoteDatabase } from '../../../../lambdas/steps/promote-database/step.ts';
import { FAILOVER, SWITCHOVER } from '../../../core/acts.ts';
import { buildPlanAndFacts, HOME, listMembers, observedDatabase, STANDBY } from '../../../core/fixture.ts';
import { stepDone } from '../fixture.ts';
import {
  callAcceptedAt,
  databaseObservedAt,
  FORCED_PROMOTE,
  PLANNED_PROMOTE,
  WRITER_AT_HOME,
  WRITER_IN_STANDBY,
} from '../promotion.ts';
import {
  asked,
  buildPromotionContext,
  databaseCalledAt,
  decided,
  type History,
  noted,
  type Planned,
} from '../promotion-events.ts';

const READY = [stepDone('fence', 90, 'not-needed'), stepDone('scale-out', 95)];
const SWITCHED = [...READY, databaseCalledAt(SWITCHOVER, 100), callAcceptedAt(SWITCHOVER, 101)];
const FORCED = [asked(FORCED_PROMOTE.plan, 150), decided('approved', 160)];
const sawFailover = (seconds: number) => noted({ kind: 'failover-observed' }, seconds);

describe('the ledger events of promote-database', () => {
  const failing = { status: 'failing-over' };
  test.each<[string, Planned, History, Partial<DatabaseObserved>, number]>([
    ['records a failover seen before the switchover', PLANNED_PROMOTE, READY, failing, 1],
    [
      'records a failover seen after an unanswered fallback call',
      PLANNED_PROMOTE,
      [...SWITCHED, ...FORCED, databaseCalledAt(FAILOVER, 170)],
      failing,
      1,
    ],
    [
      'recognises a failover by IsDataLossAllowed',
      PLANNED_PROMOTE,
      SWITCHED,
      { failover: { status: 'pending', dataLossAllowed: true } },
      1,
    ],
    [
      'records no failover when IsDataLossAllowed is false',
      PLANNED_PROMOTE,
      SWITCHED,
      { ...failing, failover: { status: 'pending', dataLossAllowed: false } },
      0,
    ],
    ['records an observed failover only once', PLANNED_PROMOTE, [...READY, sawFailover(150)], failing, 0],
    [
      'does not record its own accepted failover as external',
      PLANNED_PROMOTE,
      [...SWITCHED, databaseCalledAt(FAILOVER, 170), callAcceptedAt(FAILOVER, 171)],
      failing,
      0,
    ],
    ['records no external failover during a forced move', FORCED_PROMOTE, [], failing, 0],
  ])('promote-database %s', (_, from, events, change, count) => {
    expect(listFailoverEvents(observedDatabase(change), buildPromotionContext(from, events, 200))).toHaveLength(count);
  });

  const adopting = buildPlanAndFacts('lost', { topology: { database: known(observedDatabase(failing)) } });
  const unseenStandby = known(
    observedDatabase({ members: listMembers('home').slice(0, 1), standbyCluster: unknown('silent') }),
  );
  const moving = { writer: HOME, movement: 'moving' };
  test.each<[string, Planned, History, typeof WRITER_AT_HOME, readonly object[]]>([
    ['the place in the plan', FORCED_PROMOTE, [], WRITER_AT_HOME, []],
    ['the first check of an adopted move', adopting, [], WRITER_AT_HOME, [{ writer: HOME, movement: 'settled' }]],
    ['a move that begins', FORCED_PROMOTE, [], known(observedDatabase(failing)), [moving]],
    [
      'a failover by hand',
      PLANNED_PROMOTE,
      [],
      known(observedDatabase(failing)),
      [moving, { note: { kind: 'failover-observed' } }],
    ],
    ['the new writer', FORCED_PROMOTE, [], WRITER_IN_STANDBY, [{ writer: STANDBY, movement: 'settled' }]],
    ['the same writer again', FORCED_PROMOTE, [databaseObservedAt(STANDBY, 'settled', 150)], WRITER_IN_STANDBY, []],
    ['no answer', PLANNED_PROMOTE, [], unknown('silent'), []],
    [
      'a standby that may be detached',
      FORCED_PROMOTE,
      [databaseObservedAt(STANDBY, 'settled', 150)],
      unseenStandby,
      [],
    ],
    ['an unread standby before the writer has moved', FORCED_PROMOTE, [], unseenStandby, []],
  ])('records the writer only when it changes: %s', (_, from, events, seen, expected) => {
    const news = promoteDatabase.listEventsToRecord?.(
      { database: seen, homeFence: undefined },
      buildPromotionContext(from, events, 200),
    );
    expect(news?.map(({ data }) => data)).toMatchObject(expected);
  });

  test('names no writer while a standby that has left the global database cannot be read', () => {
    const findWriterAmong = (count: number) =>
      findWriterRegion(
        observedDatabase({ members: listMembers('home').slice(0, count), standbyCluster: unknown('silent') }),
        STANDBY,
      );
    expect([findWriterAmong(2), findWriterAmong(1)]).toEqual([HOME, null]);
  });
});
