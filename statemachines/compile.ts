import { splitIntoChunks } from '../core/base/chunks.ts';
import { KIND_TRAITS } from '../core/base/kinds.ts';
import type { OperationDefinition } from '../core/flows/definition.ts';
import { type FlowNode, flattenSteps } from '../core/flows/flow.ts';
import { MAIN_FUNCTIONS } from '../core/flows/functions.ts';
import type { StepDefinition } from '../core/runner/step-definition.ts';
import {
  createCallbackTask,
  createInvokeTask,
  createTrialTasks,
  createWarmUpTask,
  type State,
  type States,
} from './tasks.ts';

export interface StateMachineDefinition {
  readonly Comment: string;
  readonly StartAt: string;
  readonly TimeoutSeconds: number;
  readonly States: States;
}

/**
 * The next state for each status that a step can return. `ask` is undefined in a state machine without an approval,
 * where that status is treated as unknown.
 */
interface NextStates {
  readonly done: string;
  readonly stop: string;
  readonly ask: string | undefined;
}

/**
 * Returns the state machine of an operation, in the Amazon States Language (https://states-language.net/spec.html). If
 * a step returns the status `stop`, the closing step runs. The execution succeeds either way, because the ledger
 * records the outcome.
 */
export function compileStateMachine({
  kind,
  comment,
  timeout_s,
  flow,
  close,
}: OperationDefinition): StateMachineDefinition {
  const firstPart = flow[0];
  if (firstPart === undefined) throw new Error('a flow needs at least one part');
  const approvalPart = flow.find(hasApproval);
  const stateAfterFlow = KIND_TRAITS[kind].changeOutcome === 'rolled-back' ? close.id : 'ended';
  const exits = { done: stateAfterFlow, stop: close.id, ask: approvalPart && getEntryStateName(approvalPart) };
  return {
    Comment: comment,
    StartAt: getEntryStateName(firstPart),
    TimeoutSeconds: timeout_s,
    States: mergeStates([
      compileChain(flow, exits),
      compileStep(close, { done: 'ended', stop: 'ended', ask: undefined }),
      { ended: { Type: 'Succeed', Comment: 'The execution is over; how the operation ended is in the ledger.' } },
    ]),
  };
}

const hasApproval = (part: FlowNode): boolean =>
  part.kind === 'approval' || (part.kind === 'together' && part.branches.some((branch) => branch.some(hasApproval)));

function getEntryStateName(part: FlowNode): string {
  switch (part.kind) {
    case 'step':
      return part.step.id;
    case 'approval':
      return part.request.id;
    case 'together':
      return part.name;
    case 'warm':
      return WARM_STATE_NAME;
  }
}

function compileChain(parts: readonly FlowNode[], exits: NextStates): States {
  return mergeStates(
    parts.map((part, index) => {
      const nextPart = parts[index + 1];
      return compilePart(part, { ...exits, done: nextPart === undefined ? exits.done : getEntryStateName(nextPart) });
    }),
  );
}

function compilePart(part: FlowNode, exits: NextStates): States {
  switch (part.kind) {
    case 'step':
      return compileStep(part.step, exits);
    case 'approval':
      return compileApproval(part, exits);
    case 'together':
      return compileParallel(part, exits);
    case 'warm':
      return compileWarmUp(part, exits);
  }
}

/**
 * Compiles a step's polling loop. After the status `again`, the machine waits as long as the step requested and calls
 * it again. If `stateOnAgain` is set, the machine goes there instead, and that state does the waiting. After a crash it
 * always waits as long as `crashed` requested, because `stateOnAgain` might return immediately.
 */
function compileStep({ id, comment }: StepDefinition, exits: NextStates, stateOnAgain?: string): States {
  const waitStateName = `${id}-wait`;
  const againStateName = stateOnAgain ?? waitStateName;
  return {
    [id]: createInvokeTask({
      comment,
      functionName: `step-${id}`,
      timeout_s: getFunctionTimeout_s(`step-${id}`),
      stepId: id,
      nextState: `${id}-next`,
      stateOnError: `${id}-crashed`,
    }),
    [`${id}-next`]: createChoiceState(`Goes where ${id} says.`, {
      ...exits,
      again: againStateName,
      unknown: `${id}-unknown`,
    }),
    [waitStateName]: createWaitState(id, againStateName === waitStateName ? id : againStateName),
    [`${id}-unknown`]: {
      Type: 'Pass',
      Comment: `${id} answered something that no state machine knows: a defect, treated as a crash.`,
      Result: { Error: 'Muster.UnknownAnswer', Cause: `${id} answered neither done, again, ask nor stop` },
      ResultPath: '$.error',
      Next: `${id}-crashed`,
    },
    ...compileCrashHandling(id, id, { ...exits, again: waitStateName }),
  };
}

/**
 * Compiles the states that run once a step's retries are exhausted. The function `crashed` records the failure in the
 * ledger, and people decide what to do. If `crashed` fails too, the step is retried. A crash never ends an operation.
 */
function compileCrashHandling(
  stateName: string,
  blamedStepId: string,
  exits: NextStates & { readonly again: string },
): States {
  return {
    [`${stateName}-crashed`]: createInvokeTask({
      comment: `Writes to the ledger that ${stateName} failed for good, and asks people.`,
      functionName: 'crashed',
      timeout_s: getFunctionTimeout_s('crashed'),
      stepId: blamedStepId,
      errorPath: '$.error',
      nextState: `${stateName}-crashed-next`,
      stateOnError: `${stateName}-crashed-wait`,
    }),
    [`${stateName}-crashed-next`]: createChoiceState(`Goes where people said after ${stateName} failed.`, {
      ...exits,
      unknown: `${stateName}-crashed-wait`,
    }),
    [`${stateName}-crashed-wait`]: {
      Type: 'Wait',
      Comment: `Even the record of the failure failed; tries ${stateName} again.`,
      Seconds: 30,
      Next: stateName,
    },
  };
}

function compileApproval(part: Extract<FlowNode, { kind: 'approval' }>, exits: NextStates): States {
  const { request, read } = part;
  const [requestStateName, readStateName] = [request.id, read.id];
  return {
    [requestStateName]: createCallbackTask({
      comment: request.comment,
      functionName: `step-${requestStateName}`,
      timeout_s: 30,
      stepId: requestStateName,
      nextState: readStateName,
      stateOnError: `${requestStateName}-failed`,
    }),
    // Without this wait, an approval request that fails immediately would loop until the execution history is full.
    [`${requestStateName}-failed`]: {
      Type: 'Wait',
      Comment: `${requestStateName} failed; waits a moment, then reads the ledger.`,
      Seconds: 30,
      Next: readStateName,
    },
    // While undecided, loop back without a Wait state. The request state already waits up to 30 s for its task token.
    ...compileStep(read, { ...exits, ask: requestStateName }, requestStateName),
  };
}

/**
 * Inside a branch, `stop` and `ask` end the branch without an error, so that other branches are not cancelled in the
 * middle of a change. The step after the Parallel state reads the ledger, and stops or asks.
 */
function compileParallel(part: Extract<FlowNode, { kind: 'together' }>, exits: NextStates): States {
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
    [`${name}-wait`]: createWaitState(name, name),
    ...compileCrashHandling(name, blamedStep.id, { ...exits, again: `${name}-wait` }),
  };
}

const WARM_STATE_NAME = 'warm';

function compileWarmUpBranch(steps: readonly StepDefinition[]): object {
  const names = steps.map(({ id }) => `warm-${id}`);
  const endName = `${names.at(-1)}-ended`;
  const tasks = steps.map(({ id }, index) => [
    names[index],
    createWarmUpTask(`step-${id}`, id, getFunctionTimeout_s(`step-${id}`), names[index + 1] ?? endName),
  ]);
  const end = { Type: 'Succeed', Comment: `The function of ${steps.at(-1)?.id} has started, or will when it is due.` };
  return { StartAt: names[0], States: { ...Object.fromEntries(tasks), [endName]: end } };
}

function compileTrialBranch(steps: readonly StepDefinition[]): object {
  const names = steps.map(({ id }) => `warm-${id}`);
  const endName = `${names.at(-1)}-ended`;
  const tasks = steps.map(({ id }, index) =>
    createTrialTasks(id, getFunctionTimeout_s, names[index + 1] ?? endName, endName),
  );
  const end: State = { Type: 'Succeed', Comment: 'These steps can run, or the ledger says which cannot.' };
  return { StartAt: names[0], States: mergeStates([...tasks, { [endName]: end }]) };
}

/** Invokes each step's function once to avoid a later cold start. A failed warm-up is ignored, unless `isTrial` is set. */
function compileWarmUp(
  { steps, maxAtOnce = steps.length, isTrial }: Extract<FlowNode, { kind: 'warm' }>,
  exits: NextStates,
): States {
  return {
    [WARM_STATE_NAME]: {
      Type: 'Parallel',
      Comment: 'Starts the functions of steps before they are needed.',
      Branches: splitIntoChunks(steps, Math.ceil(steps.length / maxAtOnce)).map(
        isTrial ? compileTrialBranch : compileWarmUpBranch,
      ),
      ResultPath: null,
      Catch: [{ ErrorEquals: ['States.ALL'], ResultPath: null, Next: isTrial ? exits.stop : exits.done }],
      Next: exits.done,
    },
  };
}

function compileBranch(parts: readonly FlowNode[]): { StartAt: string; States: States } {
  const firstPart = parts[0];
  if (firstPart === undefined) throw new Error('a branch needs at least one part');
  const endStateName = `${getEntryStateName(firstPart)}-branch-ended`;
  return {
    StartAt: getEntryStateName(firstPart),
    States: mergeStates([
      compileChain(parts, { done: endStateName, stop: endStateName, ask: endStateName }),
      { [endStateName]: { Type: 'Succeed', Comment: 'This branch is over; the next step reads the ledger.' } },
    ]),
  };
}

function createWaitState(name: string, nextState: string): State {
  return {
    Type: 'Wait',
    Comment: `As long as the answer asked for, then ${name} again.`,
    SecondsPath: '$.result.answer.wait_s',
    Next: nextState,
  };
}

/**
 * Tests `IsPresent` before reading a path, because a missing path fails the execution with the uncatchable
 * States.Runtime (https://docs.aws.amazon.com/step-functions/latest/dg/concepts-error-handling.html).
 */
function createChoiceState(
  comment: string,
  exits: NextStates & { readonly again: string; readonly unknown: string },
): State {
  const statusPath = '$.result.answer.status';
  const waitSecondsPath = '$.result.answer.wait_s';
  return {
    Type: 'Choice',
    Comment: comment,
    Choices: [
      { Not: { Variable: statusPath, IsPresent: true }, Next: exits.unknown },
      { Variable: statusPath, StringEquals: 'done', Next: exits.done },
      {
        And: [
          { Variable: statusPath, StringEquals: 'again' },
          { Variable: waitSecondsPath, IsPresent: true },
          { Variable: waitSecondsPath, NumericGreaterThanEquals: 1 },
          { Variable: waitSecondsPath, NumericLessThanEquals: 3600 },
        ],
        Next: exits.again,
      },
      ...(exits.ask === undefined ? [] : [{ Variable: statusPath, StringEquals: 'ask', Next: exits.ask }]),
      { Variable: statusPath, StringEquals: 'stop', Next: exits.stop },
    ],
    Default: exits.unknown,
  };
}

function getFunctionTimeout_s(name: string): number {
  const spec = MAIN_FUNCTIONS.find((candidate) => candidate.name === name);
  if (spec === undefined) throw new Error(`core/flows/functions.ts has no function ${name}`);
  return spec.timeout_s;
}

function mergeStates(groups: readonly States[]): States {
  const entries = groups.flatMap((group) => Object.entries(group));
  const names = new Set(entries.map(([name]) => name));
  if (names.size !== entries.length) throw new Error('two states have the same name');
  return Object.fromEntries(entries);
}
