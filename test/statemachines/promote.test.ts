import { describe, expect, test } from 'vitest';
import { step } from '../../core/flows/flow.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { OPERATION_DEFINITIONS } from '../../core/flows/registry.ts';
import { prewarm } from '../../core/steps/prewarm/definition.ts';
import { verify } from '../../core/steps/verify/definition.ts';
import { compileStateMachine } from '../../statemachines/compile.ts';
import { PROMOTE_STEPS } from '../core/step-ids.ts';
import { type AslMachine, type AslState, allStates, choose } from './asl.ts';

const compiled = (flow = OPERATION_DEFINITIONS.promote.flow): AslMachine =>
  JSON.parse(JSON.stringify(compileStateMachine({ ...OPERATION_DEFINITIONS.promote, flow }))) as AslMachine;
const PROMOTE = compiled();
const STATES = new Map(allStates(PROMOTE));
const TOGETHER: Readonly<Record<string, readonly (readonly string[])[]>> = {
  ask: [['prewarm'], ['request-approval', 'read-approval'], ['warm']],
  'promote-and-scale': [
    ['fence'],
    ['promote-database'],
    ['set-switches'],
    ['own-capacity'],
    ['scale-out', 'stop-writes'],
    ['early-traffic'],
  ],
  'make-ready': [['switch-workers'], ['restart-tasks'], ['own-ready', 'switch-listener'], ['promote-caches']],
  served: [['own-served'], ['isolate']],
};
const IN_BRANCHES: readonly string[] = Object.values(TOGETHER)
  .flat(2)
  .filter((id) => id !== 'warm' && id !== 'request-approval');
const WORK = PROMOTE_STEPS.filter((id) => id !== 'request-approval');
const MAIN = WORK.filter((id) => !IN_BRANCHES.includes(id));

/** Returns the state after a step of a branch. People are asked again in the branch that asked them. */
function endOf(id: string, status: string): string {
  if (id === 'read-approval') return status === 'ask' ? 'request-approval' : 'request-approval-branch-ended';
  if (id === 'scale-out' && status === 'done') return 'stop-writes';
  if (id === 'own-ready' && status === 'done') return 'switch-listener';
  if (id === 'switch-listener') return 'own-ready-branch-ended';
  return id === 'stop-writes' ? 'scale-out-branch-ended' : `${id}-branch-ended`;
}

function state(name: string, states: Map<string, AslState> = STATES): AslState {
  const found = states.get(name);
  if (found === undefined) throw new Error(`no state ${name}`);
  return found;
}

const leadsTo = (id: string, answer: unknown): string => choose(state(`${id}-next`), answer);
const afterCrash = (id: string, answer: unknown): string => choose(state(`${id}-crashed-next`), answer);
const answer = (status: string) => ({ status, wait_s: 5 });

/** The names of Tasks and Parallels from the start, when every step answers `done`. */
function happyPath(from: AslMachine): string[] {
  const states = new Map(allStates(from));
  const path: string[] = [];
  for (let name: string | undefined = from.StartAt; name !== undefined; ) {
    const current: AslState = state(name, states);
    if (current.Type !== 'Choice') path.push(name);
    name = current.Type === 'Choice' ? choose(current, answer('done')) : current.Next;
  }
  return path;
}

test('the state machine runs the promote’s steps in order, and independent steps in parallel', () => {
  const groupOf = (id: string): string =>
    Object.entries(TOGETHER).find(([, branches]) => branches.flat().includes(id))?.[0] ?? id;
  const expected = [...new Set(PROMOTE_STEPS.filter((id) => id !== 'close').map(groupOf))];
  expect(happyPath(PROMOTE)).toEqual([...expected, 'ended']);
  for (const [group, branches] of Object.entries(TOGETHER)) {
    expect(state(group).Branches?.map(happyPath)).toEqual(branches.map((ids) => [...ids, `${ids[0]}-branch-ended`]));
  }
});

describe('the answer of a step', () => {
  test.each(WORK.filter((id) => id !== 'read-approval'))(
    '%s: `again` waits for the requested time, then repeats the step',
    (id) => {
      expect(leadsTo(id, answer('again'))).toBe(`${id}-wait`);
      expect(state(`${id}-wait`)).toMatchObject({ Type: 'Wait', SecondsPath: '$.result.answer.wait_s', Next: id });
    },
  );

  test.each(MAIN.filter((id) => id !== 'close'))(
    '%s: `stop` closes the operation, and `ask` requests approval again',
    (id) => {
      expect(leadsTo(id, answer('stop'))).toBe('close');
      expect(leadsTo(id, answer('ask'))).toBe('ask');
    },
  );

  test.each(IN_BRANCHES)('%s: `stop` and `ask` end the parallel branch without an error', (id) => {
    for (const status of ['stop', 'ask', 'done']) expect(leadsTo(id, answer(status))).toBe(endOf(id, status));
  });

  const nonsense = [null, {}, 'done', { status: 'finished' }, { status: 7 }, { status: null }, { status: 'again' }];
  const waits = [0, -1, 3601, 'soon', null].map((wait_s) => ({ status: 'again', wait_s }));
  test.each(WORK)('%s: an unknown answer is treated as a crash, and never ends the execution', (id) => {
    for (const value of [...nonsense, ...waits]) expect(leadsTo(id, value)).toBe(`${id}-unknown`);
    expect(state(`${id}-unknown`)).toMatchObject({ Type: 'Pass', ResultPath: '$.error', Next: `${id}-crashed` });
  });

  test('the step `close` ends the execution, whatever it returns', () => {
    expect(leadsTo('close', answer('done'))).toBe('ended');
    expect(leadsTo('close', answer('stop'))).toBe('ended');
    expect(state('ended').Type).toBe('Succeed');
  });
});

describe('a step that fails after all retries', () => {
  test.each([...WORK, 'promote-and-scale'])('%s: an unhandled error is passed to the function `crashed`', (id) => {
    expect(state(id).Catch).toEqual([{ ErrorEquals: ['States.ALL'], ResultPath: '$.error', Next: `${id}-crashed` }]);
    expect(state(`${id}-crashed`).Parameters?.Payload).toMatchObject({ 'error.$': '$.error' });
    expect(state(`${id}-crashed`).Parameters?.FunctionName).toBe('$' + '{Prefix}-crashed');
    expect(state(`${id}-crashed`).Next).toBe(`${id}-crashed-next`);
  });

  test.each(WORK)('%s: skip, retry and abort after a crash follow the step’s normal transitions', (id) => {
    for (const status of ['done', 'stop']) expect(afterCrash(id, answer(status))).toBe(leadsTo(id, answer(status)));
    expect(afterCrash(id, answer('again'))).toBe(`${id}-wait`);
    const next = id === 'read-approval' ? 'request-approval' : id;
    expect(state(`${id}-wait`)).toMatchObject({ SecondsPath: '$.result.answer.wait_s', Next: next });
  });

  test.each([...WORK, 'promote-and-scale'])(
    '%s: if the function `crashed` fails, the machine waits and retries',
    (id) => {
      expect(state(`${id}-crashed`).Catch?.[0]).toMatchObject({
        ErrorEquals: ['States.ALL'],
        Next: `${id}-crashed-wait`,
      });
      expect(afterCrash(id, { status: 'nonsense' })).toBe(`${id}-crashed-wait`);
      expect(afterCrash(id, null)).toBe(`${id}-crashed-wait`);
      expect(state(`${id}-crashed-wait`)).toMatchObject({ Type: 'Wait', Seconds: 30, Next: id });
      // By itself, where one more attempt costs the history three events instead of a round of the machine.
      expect(state(`${id}-crashed`).Retry).toEqual([
        { ErrorEquals: ['States.ALL'], IntervalSeconds: 2, BackoffRate: 2, MaxDelaySeconds: 300, MaxAttempts: 12 },
      ]);
    },
  );
});

describe('the approval', () => {
  const request = state('request-approval');

  test('the approval request waits on a task token for at most 30 s', () => {
    expect(request.Resource).toBe('arn:aws:states:::lambda:invoke.waitForTaskToken');
    expect(request.TimeoutSeconds).toBe(30);
    expect(request.Parameters?.Payload).toEqual({
      'operation.$': '$$.Execution.Input.operation',
      step: 'request-approval',
      'token.$': '$$.Task.Token',
    });
  });

  test('`read-approval` always follows the approval request, after a delay if the request failed', () => {
    expect(request.Next).toBe('read-approval');
    expect(request.Catch?.map((catcher) => [catcher.ErrorEquals, catcher.Next])).toEqual([
      [['States.Timeout'], 'read-approval'],
      [['States.ALL'], 'request-approval-failed'],
    ]);
    expect(state('request-approval-failed')).toMatchObject({ Type: 'Wait', Seconds: 30, Next: 'read-approval' });
  });

  test('the approval request retries once after a timeout, and with backoff after other errors', () => {
    expect(request.Retry).toEqual([
      { ErrorEquals: ['States.Timeout'], IntervalSeconds: 1, BackoffRate: 1, MaxAttempts: 1 },
      { ErrorEquals: ['States.ALL'], IntervalSeconds: 3, BackoffRate: 3, MaxAttempts: 4 },
    ]);
  });

  test('an undecided or repeated approval loops back to `request-approval`', () => {
    expect(leadsTo('read-approval', answer('again'))).toBe('request-approval');
    expect(leadsTo('read-approval', answer('ask'))).toBe('request-approval');
    expect(leadsTo('read-approval', answer('done'))).toBe('request-approval-branch-ended');
    // The step behind the group reads the decision again (core/approvals/gate.ts).
    expect(leadsTo('read-approval', answer('stop'))).toBe('request-approval-branch-ended');
  });
});

test('each step’s Task passes the operation and times out ten seconds after its function', () => {
  for (const id of WORK) {
    const spec = MAIN_FUNCTIONS.find((each) => each.name === `step-${id}`);
    expect(state(id).Parameters).toEqual({
      FunctionName: `\${Prefix}-step-${id}`,
      Payload: { 'operation.$': '$$.Execution.Input.operation', step: id },
    });
    expect(state(id).TimeoutSeconds).toBe((spec?.timeout_s ?? 0) + 10);
  }
});

test('a step has separate retry limits for Lambda service errors, timeouts and pending functions', () => {
  const retry = state('verify').Retry ?? [];
  expect(retry.map((retrier) => retrier.MaxAttempts)).toEqual([5, 1, 15, 2]);
  expect(retry[0]?.ErrorEquals).toContain('Lambda.TooManyRequestsException');
  expect(retry[1]?.ErrorEquals).toContain('States.Timeout');
  expect(retry[2]?.ErrorEquals).toContain('Lambda.CodeArtifactUserPendingException');
  expect(retry[3]?.ErrorEquals).toEqual(['States.ALL']);
});

describe('compiling other flows', () => {
  test('a flow without an approval treats `ask` as an unknown answer', () => {
    const states = new Map(allStates(compiled([step(prewarm)])));
    expect(choose(state('prewarm-next', states), answer('ask'))).toBe('prewarm-unknown');
  });

  test('an empty flow is refused', () => {
    expect(() => compiled([])).toThrow('at least one part');
  });

  test('a flow in which a step appears twice is refused', () => {
    expect(() => compiled([step(verify), step(verify)])).toThrow('same name');
  });
});
