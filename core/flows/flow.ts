import type { StepDefinition } from '../runner/step-definition.ts';

/**
 * The parts of an operation's flow, as plain data. The state machine is compiled from it (statemachines/compile.ts).
 * Messages, functions, permissions and the runbook take their steps from it.
 */
export type FlowNode<Id extends string = string> =
  | { readonly kind: 'step'; readonly step: StepDefinition<Id> }
  | { readonly kind: 'approval'; readonly request: StepDefinition<Id>; readonly read: StepDefinition<Id> }
  /** Invokes the functions of upcoming steps once, to avoid cold starts while people wait. */
  | {
      readonly kind: 'warm';
      readonly steps: readonly StepDefinition[];
      readonly maxAtOnce?: number;
      /** If true, each function also tests its access with harmless calls, and a failure ends the operation. */
      readonly isTrial?: true;
    }
  | {
      readonly kind: 'together';
      readonly name: string;
      readonly comment: string;
      readonly branches: readonly (readonly FlowNode<Id>[])[];
    };

export function step<Id extends string>(definition: StepDefinition<Id>): FlowNode<Id> {
  return { kind: 'step', step: definition };
}

/** `request` posts the request and waits for its task token. Only `read` decides, from the ledger. */
export function approval<RequestId extends string, ReadId extends string>(
  request: StepDefinition<RequestId>,
  read: StepDefinition<ReadId>,
): FlowNode<RequestId | ReadId> {
  return { kind: 'approval', request, read };
}

/** Warms up the steps' Lambda functions. This is best effort, so the flow continues after a failure. */
export function warmUpLambdas<Id extends string>(...steps: readonly StepDefinition<Id>[]): FlowNode<Id> {
  return { kind: 'warm', steps };
}

/** Parts that run at the same time: each branch is a list of parts. */
export function parallel<Id extends string>(
  name: string,
  comment: string,
  ...branches: readonly (readonly FlowNode<Id>[])[]
): FlowNode<Id> {
  return { kind: 'together', name, comment, branches };
}

/** Returns the steps of a flow, in the order of their definition. */
export function flattenSteps<Id extends string>(nodes: readonly FlowNode<Id>[]): readonly StepDefinition<Id>[] {
  return nodes.flatMap((node): readonly StepDefinition<Id>[] => {
    if (node.kind === 'step') return [node.step];
    // A warm-up only refers to steps that are listed elsewhere.
    if (node.kind === 'warm') return [];
    return node.kind === 'approval'
      ? [node.request, node.read]
      : node.branches.flatMap((branch) => flattenSteps(branch));
  });
}
