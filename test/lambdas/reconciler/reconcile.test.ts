import { describe, expect, test } from 'vitest';
import { formatNoReturnCause } from '../../../core/engine/format/acts.ts';
import { decideLockAction, formatDeadExecution } from '../../../lambdas/reconciler/locks.ts';
import { fold, opening } from '../../core/fixture.ts';
import { approvals, approvedBy, end, lost, noReturn, operationWith } from './operations.ts';

const seen = (status: 'RUNNING' | 'SUCCEEDED' | 'FAILED' | 'TIMED_OUT' | 'ABORTED' | 'MISSING') => ({
  status,
  cause: undefined,
});

describe('a lock that is held', () => {
  test('is left alone while its execution runs, and while it is young', () => {
    expect(decideLockAction(operationWith(), seen('RUNNING'), 9_999).do).toBe('nothing');
    expect(decideLockAction(operationWith(), seen('MISSING'), 119).do).toBe('nothing');
    expect(decideLockAction(operationWith([end('expired', 900)]), seen('FAILED'), 9_999).do).toBe('nothing');
  });

  test('without an execution behind it is started again, but not long after it was asked for', () => {
    expect(decideLockAction(operationWith(), seen('MISSING'), 121).do).toBe('revive');
    expect(decideLockAction(operationWith(), seen('MISSING'), 16 * 60)).toMatchObject({
      do: 'end',
      why: expect.stringMatching(/never ran/),
    });
  });

  test.each(['FAILED', 'TIMED_OUT', 'ABORTED', 'SUCCEEDED'] as const)('is released when its execution is %s', (how) => {
    expect(decideLockAction(operationWith(), seen(how), 121)).toMatchObject({
      do: 'end',
      why: expect.stringContaining(how),
    });
  });

  test('of a request that was never written is released', () => {
    const drafted = fold(opening(lost.plan, lost.facts).slice(0, 1));
    expect(decideLockAction(drafted, undefined, 121)).toMatchObject({
      do: 'end',
      why: expect.stringMatching(/never requested/),
    });
  });
});

test('the message about a failback’s dead execution advises another failback', () => {
  const { plan, ...operation } = operationWith();
  const home = { ...operation, plan: { ...plan, kind: 'failback' as const } };
  expect(formatDeadExecution(home, 'FAILED', undefined)).toContain('/dr failback shop');
});

test('the message about a dead execution names the next command, and says if nothing is rolled back', () => {
  const early = formatDeadExecution(operationWith(), 'TIMED_OUT', 'a day passed');
  expect(early).toMatch(/TIMED_OUT.*\/dr promote shop/);
  const late = operationWith([...approvedBy(60), noReturn(80)], approvals);
  if (late.noReturn === undefined) throw new Error('it is not past the point of no return');
  expect(formatDeadExecution(late, 'ABORTED', undefined)).toContain(formatNoReturnCause(late.noReturn));
});
