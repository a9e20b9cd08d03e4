import { describe, expect, test } from 'vitest';
import { formatNoReturnCause } from '../../../core/wording/acts.ts';
import { decideLockAction, formatDeadExecution } from '../../../lambdas/reconciler/locks.ts';
import { foldEvents, listRequestEvents } from '../../core/fixture.ts';
import {
  APPROVING_VOTES,
  approvedAt,
  buildOperation,
  FORCED_PROMOTE,
  noReturnAt,
  operationEnded,
} from './operations.ts';

const seen = (status: 'RUNNING' | 'SUCCEEDED' | 'FAILED' | 'TIMED_OUT' | 'ABORTED' | 'MISSING') => ({
  status,
  cause: undefined,
});

describe('decideLockAction', () => {
  test('does nothing for an operation that is running, new or already ended', () => {
    expect(decideLockAction(buildOperation(), seen('RUNNING'), 9_999).do).toBe('nothing');
    expect(decideLockAction(buildOperation(), seen('MISSING'), 119).do).toBe('nothing');
    expect(decideLockAction(buildOperation([operationEnded('expired', 900)]), seen('FAILED'), 9_999).do).toBe(
      'nothing',
    );
  });

  test('starts a missing execution only while the request is recent', () => {
    expect(decideLockAction(buildOperation(), seen('MISSING'), 121).do).toBe('revive');
    expect(decideLockAction(buildOperation(), seen('MISSING'), 16 * 60)).toMatchObject({
      do: 'end',
      why: expect.stringMatching(/never ran/),
    });
  });

  test.each(['FAILED', 'TIMED_OUT', 'ABORTED', 'SUCCEEDED'] as const)(
    'releases the lock when the execution is %s',
    (how) => {
      expect(decideLockAction(buildOperation(), seen(how), 121)).toMatchObject({
        do: 'end',
        why: expect.stringContaining(how),
      });
    },
  );

  test('releases the lock of a draft that was never submitted', () => {
    const drafted = foldEvents(listRequestEvents(FORCED_PROMOTE.plan, FORCED_PROMOTE.facts).slice(0, 1));
    expect(decideLockAction(drafted, undefined, 121)).toMatchObject({
      do: 'end',
      why: expect.stringMatching(/never requested/),
    });
  });
});

test('the message about a failback’s dead execution advises another failback', () => {
  const { plan, ...operation } = buildOperation();
  const home = { ...operation, plan: { ...plan, kind: 'failback' as const } };
  expect(formatDeadExecution(home, 'FAILED', undefined)).toContain('/dr failback shop');
});

test('the message about a dead execution says how to continue', () => {
  const early = formatDeadExecution(buildOperation(), 'TIMED_OUT', 'a day passed');
  expect(early).toMatch(/TIMED_OUT.*\/dr promote shop/);
  const late = buildOperation([...approvedAt(60), noReturnAt(80)], APPROVING_VOTES);
  if (late.noReturn === undefined) throw new Error('it is not past the point of no return');
  expect(formatDeadExecution(late, 'ABORTED', undefined)).toContain(formatNoReturnCause(late.noReturn));
});
