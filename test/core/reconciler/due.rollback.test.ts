import { describe, expect, test } from 'vitest';
import { known } from '../../../core/base/observed.ts';
import { findDecidingOperation } from '../../../core/operation/intent.ts';
import { planRollback } from '../../../core/operation/undo.ts';
import { findDueRollback } from '../../../core/reconciler/due.ts';
import {
  APPROVING_VOTES,
  approvedAt,
  buildOperation,
  homeStopped,
  noReturnAt,
  operationEnded,
  prewarmed,
  promoted,
  scaledForTest,
  timeAt_ms,
  undone,
} from '../../lambdas/reconciler/operations.ts';
import { notAdjusted } from '../acts.ts';
import {
  buildPlanAndFacts,
  buildTerms,
  foldEvents,
  getShop,
  listMembers,
  listRequestEvents,
  observedDatabase,
} from '../fixture.ts';

const app = getShop();
const HOUR = 3_600;
const expired = buildOperation([prewarmed(10), operationEnded('expired', 1_000)]);
const failed = buildOperation([prewarmed(10), operationEnded('failed', 1_000)]);

describe('findDueRollback: changes to roll back', () => {
  test('rolls back pre-warmed capacity an hour after its request expired', () => {
    expect(findDueRollback([expired], app, timeAt_ms(1_000 + HOUR - 1))).toBeUndefined();
    expect(findDueRollback([expired], app, timeAt_ms(1_000 + HOUR))).toBe(expired);
  });

  test('rolls back pre-warmed capacity after `prewarmKept_minutes`', () => {
    const terms = buildTerms({ ...app, prewarmKept_minutes: 5 });
    const short = { ...expired, request: { ...expired.request, terms } };
    expect(findDueRollback([short], app, timeAt_ms(1_301))).toBe(short);
  });

  test('rolls back pre-warmed capacity immediately when the operation failed before moving anything', () => {
    expect(findDueRollback([failed], app, timeAt_ms(1_001))).toBe(failed);
  });

  test('rolls back an expired request immediately when it stopped services at home', () => {
    const fenced = buildOperation(
      [prewarmed(10), ...approvedAt(60), homeStopped(70), operationEnded('expired', 1_000)],
      APPROVING_VOTES,
    );
    expect(findDueRollback([fenced], app, timeAt_ms(1_001))).toBe(fenced);
  });

  test('retries a failed rollback for one day', () => {
    const left = buildOperation([
      prewarmed(10),
      undone([notAdjusted('ecs web')], 990),
      operationEnded('declined', 1_000),
    ]);
    expect(findDueRollback([left], app, timeAt_ms(1_060))).toBe(left);
    expect(findDueRollback([left], app, timeAt_ms(1_000 + 24 * HOUR))).toBe(left);
    expect(findDueRollback([left], app, timeAt_ms(1_001 + 24 * HOUR))).toBeUndefined();
  });

  test('retries an expired request’s failed rollback without waiting an hour', () => {
    const left = buildOperation([
      prewarmed(10),
      operationEnded('expired', 1_000),
      undone([notAdjusted('ecs web')], 1_001),
    ]);
    expect(findDueRollback([left], app, timeAt_ms(1_060))).toBe(left);
  });

  test('rolls back the newer operation before the older one', () => {
    const settled = buildOperation([prewarmed(10), undone([], 1_001), operationEnded('declined', 1_000)]);
    const nothing = buildOperation([operationEnded('declined', 4_000)]);
    const late = timeAt_ms(1_000 + HOUR);
    expect(findDueRollback([nothing, expired], app, late)).toBe(expired);
    expect(findDueRollback([settled, expired], app, late)).toBe(expired);
    expect(findDueRollback([failed, expired], app, timeAt_ms(1_002))).toBe(failed);
  });
});

describe('findDueRollback: changes to keep', () => {
  const late = timeAt_ms(1_000 + HOUR);

  test('rolls back nothing after a newer operation has succeeded', () => {
    expect(findDueRollback([promoted('fenced'), expired], app, late)).toBeUndefined();
    // It found everything moved, and the standby serves with what was pre-warmed.
    expect(findDueRollback([buildOperation([operationEnded('succeeded', 900)]), expired], app, late)).toBeUndefined();
  });

  test('rolls back nothing after the point of no return', () => {
    const moved = buildOperation(
      [prewarmed(10), ...approvedAt(60), noReturnAt(80), operationEnded('failed', 1_000)],
      APPROVING_VOTES,
    );
    expect(findDueRollback([moved], app, timeAt_ms(1_001))).toBeUndefined();
    // Nor the pre-warm of an older request: the standby serves with it.
    expect(findDueRollback([moved, expired], app, late)).toBeUndefined();
  });

  test('rolls back nothing when the writer was already in the standby', () => {
    const moved = buildPlanAndFacts('lost', {
      topology: { database: known(observedDatabase({ members: listMembers('standby') })) },
    });
    const found = foldEvents([
      ...listRequestEvents(moved.plan, moved.facts),
      prewarmed(10),
      operationEnded('declined', 1_000),
    ]);
    expect(planRollback(found, app)).toEqual([]);
    expect(findDueRollback([found], app, late)).toBeUndefined();
    // It was never approved, so it does not decide about home either.
    expect(findDecidingOperation([found])).toBeUndefined();
  });

  test('delays an older rollback until a newer drill is cleaned up', () => {
    const drillWith = (more: Parameters<typeof buildOperation>[0] = []) => {
      const operation = buildOperation([scaledForTest(1_100), operationEnded('failed', 1_200), ...more]);
      return { ...operation, plan: { ...operation.plan, kind: 'drill' as const } };
    };
    const scaled = drillWith();
    expect(planRollback(scaled, app)).not.toEqual([]);
    expect(findDueRollback([scaled, expired], app, late)).toBeUndefined();
    expect(findDueRollback([drillWith([undone([], 1_300)]), expired], app, late)).toBe(expired);
  });

  test('does not repeat a completed rollback', () => {
    expect(
      findDueRollback([buildOperation([prewarmed(10), undone([], 990), operationEnded('declined', 1_000)])], app, late),
    ).toBeUndefined();
  });
});
