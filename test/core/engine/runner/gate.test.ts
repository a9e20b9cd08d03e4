import { describe, expect, test } from 'vitest';
import type { EventData, NewEvent } from '../../../../core/engine/ledger/ledger.ts';
import { evaluateGate, hasQuorum } from '../../../../core/engine/runner/gate.ts';
import type { StepId } from '../../../../core/engine/runner/steps.ts';
import { FAILOVER } from '../../acts.ts';
import { approvedOperation, config, fold, later, opening, planned, timed, vote } from '../../fixture.ts';
import { PROMOTE_STEPS, UNAPPROVED_STEPS } from '../../step-ids.ts';

const { plan, facts } = planned();
const CONFIG = config();
const done = (step: StepId, outcome: EventData['step-done']['outcome'] = 'done'): NewEvent => ({
  type: 'step-done',
  by: `step:${step}`,
  data: { step, outcome, detail: 'because' },
});
const go = (operation: ReturnType<typeof fold>, step: StepId, at = later(100), of = CONFIG) =>
  evaluateGate(of, operation, step, at);
const mutating = PROMOTE_STEPS.filter((step) => !UNAPPROVED_STEPS.includes(step));

describe('an operation without a quorum', () => {
  const decided: NewEvent = {
    type: 'approval-decided',
    by: 'muster',
    data: { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
  };
  test.each(mutating)('the step %s does not run without a quorum', (step) => {
    expect(go(fold(opening(plan, facts)), step)).toMatchObject({ do: 'stop', isApprovalMissing: true });
  });
  test.each(mutating)('the step %s does not run on an `approved` event that has no votes', (step) => {
    const claimed = fold([...opening(plan, facts), timed(decided, 60)]);
    expect(go(claimed, step).do).toBe('stop');
  });
  test('read-only steps and the pre-warm run without approval', () => {
    for (const step of UNAPPROVED_STEPS.filter((id) => id !== 'preflight'))
      expect(go(fold(opening(plan, facts)), step).do).toBe('run');
  });
  test.each(['declined', 'expired'] as const)('preflight does not run where the request was %s', (decision) => {
    const answer: NewEvent = {
      type: 'approval-decided',
      by: 'muster',
      data: { round: 1, decision, by: [], votes: { seq: 0, mac: '' } },
    };
    expect(go(fold([...opening(plan, facts), timed(answer, 60)]), 'preflight').do).toBe('stop');
  });
  test('a preflight that crashed after requesting approval resumes the request instead of stopping', () => {
    expect(go(fold(opening(plan, facts)), 'preflight').do).toBe('ask');
    expect(go(fold(opening(plan, facts).slice(0, 2)), 'preflight').do).toBe('stop');
  });
  test('preflight does not run if its repeated request was declined', () => {
    const again: NewEvent = {
      type: 'approval-asked',
      by: 'step:preflight',
      data: { round: 2, planHash: 'x', deadline: later(900), why: 'the loss has grown', plan, facts, nonce: 'n' },
    };
    const no: NewEvent = {
      type: 'approval-decided',
      by: 'muster',
      data: { round: 2, decision: 'declined', by: ['bo'], votes: { seq: 0, mac: '' } },
    };
    expect(go(approvedOperation([timed(again, 90), timed(no, 120)]), 'preflight').do).toBe('stop');
  });
  test('votes alone do not authorise steps without an `approved` event', () => {
    expect(hasQuorum(CONFIG, fold(opening(plan, facts), [vote('bo', 'approve', 59, plan)]))).toBe(false);
  });
});

describe('an approved operation', () => {
  test.each(mutating)('the step %s runs once the operation is approved', (step) => {
    expect(go(approvedOperation(), step)).toEqual({ do: 'run' });
  });
  test('an approved step still runs after the request’s deadline', () => {
    expect(go(approvedOperation(), 'switch-traffic', later(90_000))).toEqual({ do: 'run' });
  });
  test('a step continues under the approved plan while a new plan awaits approval', () => {
    const data = {
      round: 2,
      planHash: 'x',
      deadline: later(900),
      why: 'stuck',
      plan: { ...plan, maxLoss_s: 1 },
      facts,
      nonce: 'n',
    };
    const asking = approvedOperation([timed({ type: 'approval-asked', by: 'muster', data }, 70)]);
    expect(go(asking, 'scale-out')).toEqual({ do: 'run' });
  });
});

describe('a step', () => {
  test('a finished step does not run again', () => {
    expect(go(approvedOperation([timed(done('scale-out'), 80)]), 'scale-out')).toEqual({ do: 'done' });
  });
  test('a step does not run after another step has failed', () => {
    const failed = approvedOperation([timed(done('scale-out', 'failed'), 80)]);
    expect(go(failed, 'switch-traffic').do).toBe('stop');
  });
  test('after the point of no return, a step runs although another has failed', () => {
    const moved = timed(
      {
        type: 'step-acting',
        by: 'step:promote-database',
        data: { step: 'promote-database', act: FAILOVER, noReturn: true },
      },
      79,
    );
    const failed = approvedOperation([moved, timed(done('scale-out', 'failed'), 80)]);
    expect(go(failed, 'switch-traffic')).toEqual({ do: 'run' });
  });
  test('a skipped or unconfirmed step does not block later steps', () => {
    const outcomes = [timed(done('fence', 'unconfirmed'), 80), timed(done('scale-out', 'skipped'), 81)];
    expect(go(approvedOperation(outcomes), 'switch-traffic')).toEqual({ do: 'run' });
  });
  test('no step runs after the operation has ended', () => {
    const data = { outcome: 'succeeded', why: '' } as const;
    const over = approvedOperation([timed({ type: 'operation-ended', by: 'step:report', data }, 400)]);
    for (const step of mutating) expect(go(over, step).do).toBe('stop');
    expect(go(over, 'close')).toEqual({ do: 'done' });
  });
  test('only the `close` step runs after an abort', () => {
    const from = planned();
    const aborted = fold(opening(from.plan, from.facts), [vote('bo', 'abort', 20, from.plan)]);
    expect(go(aborted, 'prewarm').do).toBe('stop');
    expect(go(aborted, 'close')).toEqual({ do: 'run' });
  });
});

describe('a paused step', () => {
  const pause = timed(
    { type: 'step-paused', by: 'step:verify', data: { step: 'verify', why: 'no', deadline: later(500), nonce: 'n' } },
    80,
  );
  const decided: NewEvent = {
    type: 'approval-decided',
    by: 'muster',
    data: { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
  };
  const paused = (...votes: ReturnType<typeof vote>[]) =>
    fold([...opening(plan, facts), timed(decided, 60), pause], [vote('bo', 'approve', 59, plan), ...votes]);

  test('a paused step gives up when its deadline passes without a decision', () => {
    expect(go(paused(), 'verify', later(500))).toEqual({ do: 'wait' });
    expect(go(paused(), 'verify', later(501))).toEqual({ do: 'give-up' });
  });
  test('a paused step waits indefinitely after the point of no return', () => {
    const moved = timed(
      {
        type: 'step-acting',
        by: 'step:promote-database',
        data: { step: 'promote-database', act: FAILOVER, noReturn: true },
      },
      79,
    );
    expect(go(approvedOperation([moved, pause]), 'verify', later(80_000))).toEqual({ do: 'wait' });
  });
  test.each(['retry', 'skip'] as const)('a paused step resumes when an approver chooses %s', (choice) => {
    const verdict = go(paused(vote('chen', choice, 90, plan, { step: 'verify', reason: 'seen by eye' })), 'verify');
    expect(verdict).toMatchObject({ do: 'resume', choice, vote: { identity: 'chen', reason: 'seen by eye' } });
  });
  test('a paused step ignores a decision about another step or from before the pause', () => {
    expect(go(paused(vote('chen', 'retry', 90, plan, { step: 'scale-out' })), 'verify')).toEqual({ do: 'wait' });
    expect(go(paused(vote('chen', 'retry', 70, plan, { step: 'verify' })), 'verify')).toEqual({ do: 'wait' });
  });
  test('a paused step ignores a late decision about an earlier pause', () => {
    const late = vote('chen', 'retry', 90, plan, { step: 'verify' });
    const decided = { ...late.event, data: { ...late.event.data, pausedAt: later(70) } } as NewEvent;
    expect(go(paused(timed(decided, 90)), 'verify')).toEqual({ do: 'wait' });
  });
  test('a resumed step runs again', () => {
    const data = { step: 'verify', choice: 'retry', by: 'chen' } as const;
    const resumed = approvedOperation([pause, timed({ type: 'step-resumed', by: 'chen', data }, 91)]);
    expect(go(resumed, 'verify')).toEqual({ do: 'run' });
  });
});
