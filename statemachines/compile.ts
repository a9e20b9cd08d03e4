import { KIND_TRAITS } from '../core/base/kinds.ts';
import type { StepDefinition } from '../core/engine/step-definition.ts';
import type { OperationDefinition } from '../core/operations/definition.ts';
import { type FlowNode, flattenSteps } from '../core/operations/flow.ts';
import { FUNCTIONS } from '../core/operations/functions.ts';
import { callbackTask, invokeTask, type State, type States, warmTask } from './tasks.ts';

export interface StateMachineDefinition {
  readonly Comment: string;
  readonly StartAt: string;
  readonly TimeoutSeconds: number;
  readonly States: States;
}

/**
 * The states that follow a part. `ask` is undefined in a machine that never asks people. Its answer `ask` is then
 * unknown.
 */
interface Exits {
  readonly done: string;
  readonly stop: string;
  readonly ask: string | undefined;
}

/**
 * Returns the state machine of an operation, in the Amazon States Language (https://states-language.net/spec.html).
 * After `stop` the machine runs the closing step. Both ways out succeed, because the ledger records how the operation
 * ended.
 */
export function compileStateMachine({
  kind,
  comment,
  timeout_s,
  flow,
  close,
}: OperationDefinition): StateMachineDefinition {
  const first = flow[0];
  if (first === undefined) throw new Error('a flow needs at least one part');
  const ask = flow.find(hasApproval);
  const done = KIND_TRAITS[kind].changes === 'rolled-back' ? close.id : 'ended';
  const exits = { done, stop: close.id, ask: ask && getEntryState(ask) };
  return {
    Comment: comment,
    StartAt: getEntryState(first),
    TimeoutSeconds: timeout_s,
    States: mergeStates([
      chainStates(flow, exits),
      stepStates(close, { done: 'ended', stop: 'ended', ask: undefined }),
      { ended: { Type: 'Succeed', Comment: 'The execution is over; how the operation ended is in the ledger.' } },
    ]),
  };
}

/** Returns whether a part asks people, alone or beside other work. */
const hasApproval = (part: FlowNode): boolean =>
  part.kind === 'approval' || (part.kind === 'together' && part.branches.some((branch) => branch.some(hasApproval)));

function getEntryState(part: FlowNode): string {
  switch (part.kind) {
    case 'step':
      return part.step.id;
    case 'approval':
      return part.request.id;
    case 'together':
      return part.name;
    case 'warm':
      return WARM_STATE;
  }
}

function chainStates(parts: readonly FlowNode[], exits: Exits): States {
  return mergeStates(
    parts.map((part, index) => {
      const next = parts[index + 1];
      return partStates(part, { ...exits, done: next === undefined ? exits.done : getEntryState(next) });
    }),
  );
}

function partStates(part: FlowNode, exits: Exits): States {
  switch (part.kind) {
    case 'step':
      return stepStates(part.step, exits);
    case 'approval':
      return approvalStates(part, exits);
    case 'together':
      return parallelStates(part, exits);
    case 'warm':
      return warmStates(part, exits);
  }
}

/**
 * `again` waits as long as the step asked for and calls it once more, unless `sleeper` does the waiting and comes before it.
 * Where it crashed, `crashed` says how long to wait, and a sleeper that wakes at once does not count.
 */
function stepStates({ id, comment }: StepDefinition, exits: Exits, waitingState?: string): States {
  const wait = `${id}-wait`;
  const again = waitingState ?? wait;
  return {
    [id]: invokeTask({
      comment,
      function: `step-${id}`,
      timeout_s: functionTimeout_s(`step-${id}`),
      step: id,
      next: `${id}-next`,
      caught: `${id}-crashed`,
    }),
    [`${id}-next`]: choiceState(`Goes where ${id} says.`, { ...exits, again, unknown: `${id}-unknown` }),
    [wait]: waitState(id, again === wait ? id : again),
    [`${id}-unknown`]: {
      Type: 'Pass',
      Comment: `${id} answered something that no state machine knows: a defect, treated as a crash.`,
      Result: { Error: 'Muster.UnknownAnswer', Cause: `${id} answered neither done, again, ask nor stop` },
      ResultPath: '$.error',
      Next: `${id}-crashed`,
    },
    ...crashStates(id, id, { ...exits, again: wait }),
  };
}

/**
 * The states behind a part that failed for good: the function `crashed` writes it to the ledger, where people decide.
 * Whatever is broken there, too, the operation goes on trying: it never ends because something crashed.
 */
function crashStates(name: string, blamedStep: string, exits: Exits & { readonly again: string }): States {
  return {
    [`${name}-crashed`]: invokeTask({
      comment: `Writes to the ledger that ${name} failed for good, and asks people.`,
      function: 'crashed',
      timeout_s: functionTimeout_s('crashed'),
      step: blamedStep,
      error: '$.error',
      next: `${name}-crashed-next`,
      caught: `${name}-crashed-wait`,
    }),
    [`${name}-crashed-next`]: choiceState(`Goes where people said after ${name} failed.`, {
      ...exits,
      unknown: `${name}-crashed-wait`,
    }),
    [`${name}-crashed-wait`]: {
      Type: 'Wait',
      Comment: `Even the record of the failure failed; tries ${name} again.`,
      Seconds: 30,
      Next: name,
    },
  };
}

function approvalStates(part: Extract<FlowNode, { kind: 'approval' }>, exits: Exits): States {
  const { request, read } = part;
  const [ask, next] = [request.id, read.id];
  return {
    [ask]: callbackTask({
      comment: request.comment,
      function: `step-${ask}`,
      timeout_s: 30,
      step: ask,
      next,
      failed: `${ask}-failed`,
    }),
    // Without it, a request that fails at once would be posted in a tight loop until the history is full.
    [`${ask}-failed`]: {
      Type: 'Wait',
      Comment: `${ask} failed; waits a moment, then reads the ledger.`,
      Seconds: 30,
      Next: next,
    },
    // Not decided yet: the request itself sleeps up to 30 s on its token, so no wait of our own.
    ...stepStates(read, { ...exits, ask }, ask),
  };
}

/**
 * In a branch `stop` and `ask` end the branch without an error, so that the other branch is not cancelled half way
 * through a change; the step after it reads the ledger itself and stops or asks.
 */
function parallelStates(part: Extract<FlowNode, { kind: 'together' }>, exits: Exits): States {
  const { name, branches } = part;
  const [blamedStep] = flattenSteps(branches[0] ?? []);
  if (blamedStep === undefined) throw new Error(`${name}: its first branch has no step`);
  return {
    [name]: {
      Type: 'Parallel',
      Comment: part.comment,
      Branches: branches.map(compileBranch),
      ResultPath: null,
      Catch: [{ ErrorEquals: ['States.ALL'], ResultPath: '$.error', Next: `${name}-crashed` }],
      Next: exits.done,
    },
    [`${name}-wait`]: waitState(name, name),
    ...crashStates(name, blamedStep.id, { ...exits, again: `${name}-wait` }),
  };
}

const WARM_STATE = 'warm';

/** One call each, at once; a function that does not start is called again when its step is due. */
function warmStates({ steps }: Extract<FlowNode, { kind: 'warm' }>, exits: Exits): States {
  return {
    [WARM_STATE]: {
      Type: 'Parallel',
      Comment: 'Starts the functions of the coming steps while people read.',
      Branches: steps.map(({ id }) => ({
        StartAt: `warm-${id}`,
        States: {
          [`warm-${id}`]: warmTask(`step-${id}`, id, functionTimeout_s(`step-${id}`), `warm-${id}-ended`),
          [`warm-${id}-ended`]: {
            Type: 'Succeed',
            Comment: `The function of ${id} has started, or will when it is due.`,
          },
        },
      })),
      ResultPath: null,
      Catch: [{ ErrorEquals: ['States.ALL'], ResultPath: null, Next: exits.done }],
      Next: exits.done,
    },
  };
}

function compileBranch(parts: readonly FlowNode[]): { StartAt: string; States: States } {
  const first = parts[0];
  if (first === undefined) throw new Error('a branch needs at least one part');
  const end = `${getEntryState(first)}-branch-ended`;
  return {
    StartAt: getEntryState(first),
    States: mergeStates([
      chainStates(parts, { done: end, stop: end, ask: end }),
      { [end]: { Type: 'Succeed', Comment: 'This branch is over; the next step reads the ledger.' } },
    ]),
  };
}

function waitState(name: string, next: string): State {
  return {
    Type: 'Wait',
    Comment: `As long as the answer asked for, then ${name} again.`,
    SecondsPath: '$.result.answer.wait_s',
    Next: next,
  };
}

/**
 * A path that is missing ends an execution with States.Runtime, which nothing can catch
 * (https://docs.aws.amazon.com/step-functions/latest/dg/concepts-error-handling.html): so presence is asked first.
 */
function choiceState(comment: string, targets: Exits & { readonly again: string; readonly unknown: string }): State {
  const status = '$.result.answer.status';
  const wait_s = '$.result.answer.wait_s';
  return {
    Type: 'Choice',
    Comment: comment,
    Choices: [
      { Not: { Variable: status, IsPresent: true }, Next: targets.unknown },
      { Variable: status, StringEquals: 'done', Next: targets.done },
      {
        And: [
          { Variable: status, StringEquals: 'again' },
          { Variable: wait_s, IsPresent: true },
          { Variable: wait_s, NumericGreaterThanEquals: 1 },
          { Variable: wait_s, NumericLessThanEquals: 3600 },
        ],
        Next: targets.again,
      },
      ...(targets.ask === undefined ? [] : [{ Variable: status, StringEquals: 'ask', Next: targets.ask }]),
      { Variable: status, StringEquals: 'stop', Next: targets.stop },
    ],
    Default: targets.unknown,
  };
}

function functionTimeout_s(name: string): number {
  const spec = FUNCTIONS.find((candidate) => candidate.name === name);
  if (spec === undefined) throw new Error(`core/operations/functions.ts has no function ${name}`);
  return spec.timeout_s;
}

function mergeStates(groups: readonly States[]): States {
  const all = groups.flatMap((group) => Object.entries(group));
  const names = new Set(all.map(([name]) => name));
  if (names.size !== all.length) throw new Error('two states have the same name');
  return Object.fromEntries(all);
}
