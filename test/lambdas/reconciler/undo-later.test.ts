import { describe, expect, test } from 'vitest';
import { known } from '../../../core/base/observed.ts';
import { findDecidingOperation } from '../../../core/engine/intent.ts';
import { planRollback } from '../../../core/engine/undo.ts';
import { findDueRollback } from '../../../core/reconciler/due.ts';
import { notAdjusted } from '../../core/acts.ts';
import { database, fold, members, opening, planned, shop, termsWith } from '../../core/fixture.ts';
import {
  approvals,
  approvedBy,
  at_ms,
  end,
  homeStopped,
  noReturn,
  operationWith,
  prewarmed,
  promoted,
  scaledForTest,
  undone,
} from './operations.ts';

const app = shop();
const HOUR = 3_600;
const expired = operationWith([prewarmed(10), end('expired', 1_000)]);
const failed = operationWith([prewarmed(10), end('failed', 1_000)]);

describe('the reconciler undoes', () => {
  test('the pre-warm of an expired request, an hour after it ended', () => {
    expect(findDueRollback([expired], app, at_ms(1_000 + HOUR - 1))).toBeUndefined();
    expect(findDueRollback([expired], app, at_ms(1_000 + HOUR))).toBe(expired);
  });

  test('the pre-warm after the configured time', () => {
    const terms = termsWith({ ...app, prewarmKept_minutes: 5 });
    const short = { ...expired, request: { ...expired.request, terms } };
    expect(findDueRollback([short], app, at_ms(1_301))).toBe(short);
  });

  test('the pre-warm at once if the operation died before anything moved', () => {
    expect(findDueRollback([failed], app, at_ms(1_001))).toBe(failed);
  });

  test('changes at home at once, even of an expired request', () => {
    const fenced = operationWith([prewarmed(10), ...approvedBy(60), homeStopped(70), end('expired', 1_000)], approvals);
    expect(findDueRollback([fenced], app, at_ms(1_001))).toBe(fenced);
  });

  test('changes whose rollback failed, retrying for a day', () => {
    const left = operationWith([prewarmed(10), undone([notAdjusted('ecs web')], 990), end('declined', 1_000)]);
    expect(findDueRollback([left], app, at_ms(1_060))).toBe(left);
    expect(findDueRollback([left], app, at_ms(1_000 + 24 * HOUR))).toBe(left);
    expect(findDueRollback([left], app, at_ms(1_001 + 24 * HOUR))).toBeUndefined();
  });

  test('at once the changes that an expired request failed to undo', () => {
    const left = operationWith([prewarmed(10), end('expired', 1_000), undone([notAdjusted('ecs web')], 1_001)]);
    expect(findDueRollback([left], app, at_ms(1_060))).toBe(left);
  });

  test('the older operation after the newer one', () => {
    const settled = operationWith([prewarmed(10), undone([], 1_001), end('declined', 1_000)]);
    const nothing = operationWith([end('declined', 4_000)]);
    const late = at_ms(1_000 + HOUR);
    expect(findDueRollback([nothing, expired], app, late)).toBe(expired);
    expect(findDueRollback([settled, expired], app, late)).toBe(expired);
    expect(findDueRollback([failed, expired], app, at_ms(1_002))).toBe(failed);
  });
});

describe('the reconciler keeps', () => {
  const late = at_ms(1_000 + HOUR);

  test('everything after a new request succeeded', () => {
    expect(findDueRollback([promoted('fenced'), expired], app, late)).toBeUndefined();
    // It found everything moved, and the standby serves with what was pre-warmed.
    expect(findDueRollback([operationWith([end('succeeded', 900)]), expired], app, late)).toBeUndefined();
  });

  test('everything after the point of no return', () => {
    const moved = operationWith([prewarmed(10), ...approvedBy(60), noReturn(80), end('failed', 1_000)], approvals);
    expect(findDueRollback([moved], app, at_ms(1_001))).toBeUndefined();
    // Nor the pre-warm of an older request: the standby serves with it.
    expect(findDueRollback([moved, expired], app, late)).toBeUndefined();
  });

  test('everything if the writer was found moved: the standby may be serving', () => {
    const moved = planned('lost', { topology: { database: known(database({ members: members('standby') })) } });
    const found = fold([...opening(moved.plan, moved.facts), prewarmed(10), end('declined', 1_000)]);
    expect(planRollback(found, app)).toEqual([]);
    expect(findDueRollback([found], app, late)).toBeUndefined();
    // It was never approved, so it does not decide about home either.
    expect(findDecidingOperation([found])).toBeUndefined();
  });

  test('older changes, until the rehearsal is cleaned up', () => {
    const drillWith = (more: Parameters<typeof operationWith>[0] = []) => {
      const operation = operationWith([scaledForTest(1_100), end('failed', 1_200), ...more]);
      return { ...operation, plan: { ...operation.plan, kind: 'drill' as const } };
    };
    const scaled = drillWith();
    expect(planRollback(scaled, app)).not.toEqual([]);
    expect(findDueRollback([scaled, expired], app, late)).toBeUndefined();
    expect(findDueRollback([drillWith([undone([], 1_300)]), expired], app, late)).toBe(expired);
  });

  test('changes that are already undone', () => {
    expect(
      findDueRollback([operationWith([prewarmed(10), undone([], 990), end('declined', 1_000)])], app, late),
    ).toBeUndefined();
  });
});
