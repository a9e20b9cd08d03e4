import { describe, expect, test } from 'vitest';
import { evaluateGate, hasQuorum } from '../../../core/approvals/gate.ts';
import type { StepId } from '../../../core/base/step-rules.ts';
import type { EventData, NewEvent } from '../../../core/events/events.ts';
import { FAILOVER } from '../acts.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  eventAt,
  foldEvents,
  listRequestEvents,
  timeAt,
} from '../fixture.ts';
import { PROMOTE_STEPS, UNAPPROVED_STEPS } from '../step-ids.ts';

const { plan, facts } = buildPlanAndFacts();
const CONFIG = buildTestConfig();
const done = (step: StepId, outcome: EventData['step-done']['outcome'] = 'done'): NewEvent => ({
  type: 'step-done',
  by: `step:${step}`,
  data: { step, outcome, detail: 'because' },
});
const go = (operation: ReturnType<typeof foldEvents>, step: StepId, at = timeAt(100), of = CONFIG) =>
  evaluateGate(of, operation, step, at);
const mutating = PROMOTE_STEPS.filter((step) => !UNAPPROVED_STEPS.includes(step));

describe('an operation without a quorum', () => {
  const decided: NewEvent = {
    type: 'approval-decided',
    by: 'muster',
    data: { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
  };
  test.each(mutating)('the step %s does not run without a quorum', (step) => {
    expect(go(foldEvents(listRequestEvents(plan, facts)), step)).toMatchObject({ do: 'stop', isApprovalMissing: true });
  });
  test.each(mutating)('the step %s does not run on an `approved` event that has no votes', (step) => {
    const claimed = foldEvents([...listRequestEvents(plan, facts), eventAt(decided, 60)]);
    expect(go(claimed, step).do).toBe('stop');
  });
  test('read-only steps and the pre-warm run without approval', () => {
    for (const step of UNAPPROVED_STEPS.filter((id) => id !== 'preflight'))
      expect(go(foldEvents(listRequestEvents(plan, facts)), step).do).toBe('run');
  });
  test.each(['declined', 'expired'] as const)('preflight does not run where the request was %s', (decision) => {
    const answer: NewEvent = {
      type: 'approval-decided',
      by: 'muster',
      data: { round: 1, decision, by: [], votes: { seq: 0, mac: '' } },
    };
    expect(go(foldEvents([...listRequestEvents(plan, facts), eventAt(answer, 60)]), 'preflight').do).toBe('stop');
  });
  test('a preflight that crashed after requesting approval resumes the request instead of stopping', () => {
    expect(go(foldEvents(listRequestEvents(plan, facts)), 'preflight').do).toBe('ask');
    expect(go(foldEvents(listRequestEvents(plan, facts).slice(0, 2)), 'preflight').do).toBe('stop');
  });
  test('preflight does not run if its repeated request was declined', () => {
    const again: NewEvent = {
      type: 'approval-asked',
      by: 'step:preflight',
      data: { round: 2, planHash: 'x', deadline: timeAt(900), why: 'the loss has grown', plan, facts, nonce: 'n' },
    };
    const no: NewEvent = {
      type: 'approval-decided',
      by: 'muster',
      data: { round: 2, decision: 'declined', by: ['bo'], votes: { seq: 0, mac: '' } },
    };
    expect(go(approvedOperation([eventAt(again, 90), eventAt(no, 120)]), 'preflight').do).toBe('stop');
  });
  test('votes alone do not authorise steps without an `approved` event', () => {
    expect(hasQuorum(CONFIG, foldEvents(listRequestEvents(plan, facts), [castVote('bo', 'approve', 59, plan)]))).toBe(
      false,
    );
  });
});

describe('an approved operation', () => {
  test.each(mutating)('the step %s runs once the operation is approved', (step) => {
    expect(go(approvedOperation(), step)).toEqual({ do: 'run' });
  });
  test('an approved step still runs after the request’s deadline', () => {
    expect(go(approvedOperation(), 'switch-traffic', timeAt(90_000))).toEqual({ do: 'run' });
  });
  test('a step continues under the approved plan while a new plan awaits approval', () => {
    const data = {
      round: 2,
      planHash: 'x',
      deadline: timeAt(900),
      why: 'stuck',
      plan: { ...plan, maxLoss_s: 1 },
      facts,
      nonce: 'n',
    };
    const asking = approvedOperation([eventAt({ type: 'approval-asked', by: 'muster', data }, 70)]);
    expect(go(asking, 'scale-out')).toEqual({ do: 'run' });
  });
});

describe('a step', () => {
  test('a finished step does not run again', () => {
    expect(go(approvedOperation([eventAt(done('scale-out'), 80)]), 'scale-out')).toEqual({ do: 'done' });
  });
  test('a step does not run after another step has failed', () => {
    const failed = approvedOperation([eventAt(done('scale-out', 'failed'), 80)]);
    expect(go(failed, 'switch-traffic').do).toBe('stop');
  });
  test('after the point of no return, a step runs although another has failed', () => {
    const moved = eventAt(
      {
        type: 'step-acting',
        by: 'step:promote-database',
        data: { step: 'promote-database', act: FAILOVER, noReturn: true },
      },
      79,
    );
    const failed = approvedOperation([moved, eventAt(done('scale-out', 'failed'), 80)]);
    expect(go(failed, 'switch-traffic')).toEqual({ do: 'run' });
  });
  test('a skipped or unconfirmed step does not block later steps', () => {
    const outcomes = [eventAt(done('fence', 'unconfirmed'), 80), eventAt(done('scale-out', 'skipped'), 81)];
    expect(go(approvedOperation(outcomes), 'switch-traffic')).toEqual({ do: 'run' });
  });
  test('no step runs after the operation has ended', () => {
    const data = { outcome: 'succeeded', why: '' } as const;
    const over = approvedOperation([eventAt({ type: 'operation-ended', by: 'step:report', data }, 400)]);
    for (const step of mutating) expect(go(over, step).do).toBe('stop');
    expect(go(over, 'close')).toEqual({ do: 'done' });
  });
  test('only the `close` step runs after an abort', () => {
    const from = buildPlanAndFacts();
    const aborted = foldEvents(listRequestEvents(from.plan, from.facts), [castVote('bo', 'abort', 20, from.plan)]);
    expect(go(aborted, 'prewarm').do).toBe('stop');
    expect(go(aborted, 'close')).toEqual({ do: 'run' });
  });
});

describe('a paused step', () => {
  const pause = eventAt(
    { type: 'step-paused', by: 'step:verify', data: { step: 'verify', why: 'no', deadline: timeAt(500), nonce: 'n' } },
    80,
  );
  const decided: NewEvent = {
    type: 'approval-decided',
    by: 'muster',
    data: { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
  };
  const paused = (...votes: ReturnType<typeof castVote>[]) =>
    foldEvents(
      [...listRequestEvents(plan, facts), eventAt(decided, 60), pause],
      [castVote('bo', 'approve', 59, plan), ...votes],
    );

  test('a paused step gives up when its deadline passes without a decision', () => {
    expect(go(paused(), 'verify', timeAt(500))).toEqual({ do: 'wait' });
    expect(go(paused(), 'verify', timeAt(501))).toEqual({ do: 'give-up' });
  });
  test('a paused step waits indefinitely after the point of no return', () => {
    const moved = eventAt(
      {
        type: 'step-acting',
        by: 'step:promote-database',
        data: { step: 'promote-database', act: FAILOVER, noReturn: true },
      },
      79,
    );
    expect(go(approvedOperation([moved, pause]), 'verify', timeAt(80_000))).toEqual({ do: 'wait' });
  });
  test.each(['retry', 'skip'] as const)('a paused step resumes when an approver chooses %s', (choice) => {
    const verdict = go(paused(castVote('chen', choice, 90, plan, { step: 'verify', reason: 'seen by eye' })), 'verify');
    expect(verdict).toMatchObject({ do: 'resume', choice, vote: { identity: 'chen', reason: 'seen by eye' } });
  });
  test('a paused step ignores a decision about another step or from before the pause', () => {
    expect(go(paused(castVote('chen', 'retry', 90, plan, { step: 'scale-out' })), 'verify')).toEqual({ do: 'wait' });
    expect(go(paused(castVote('chen', 'retry', 70, plan, { step: 'verify' })), 'verify')).toEqual({ do: 'wait' });
  });
  test('a paused step ignores a late decision about an earlier pause', () => {
    const late = castVote('chen', 'retry', 90, plan, { step: 'verify' });
    const decided = { ...late.event, data: { ...late.event.data, pausedAt: timeAt(70) } } as NewEvent;
    expect(go(paused(eventAt(decided, 90)), 'verify')).toEqual({ do: 'wait' });
  });
  test('a resumed step runs again', () => {
    const data = { step: 'verify', choice: 'retry', by: 'chen' } as const;
    const resumed = approvedOperation([pause, eventAt({ type: 'step-resumed', by: 'chen', data }, 91)]);
    expect(go(resumed, 'verify')).toEqual({ do: 'run' });
  });
});
