import type { OperationKind } from '../base/kinds.ts';
import type { StepDefinition } from '../runner/step-definition.ts';
import type { FlowNode } from './flow.ts';
import type { Wording } from './wording.ts';

/** The flow of an operation kind. Each has its own file, from which the state machine is compiled. */
export interface OperationDefinition<Id extends string = string> {
  readonly kind: OperationKind;
  /** The comment of its state machine. */
  readonly comment: string;
  /** The execution's timeout, so that none runs forever. It must exceed the sum of the steps' time limits. */
  readonly timeout_s: number;
  readonly flow: readonly FlowNode<Id>[];
  /** The final step of an operation that stops early or always rolls back. It reads the outcome from the ledger. */
  readonly close: StepDefinition<Id>;
  readonly wording: Wording;
}

/**
 * Defines an operation and keeps its step ids as literal types, so that the compiler checks tables of steps for
 * completeness.
 */
export const defineOperation = <Id extends string, CloseId extends string>(
  definition: Omit<OperationDefinition<Id>, 'close'> & { readonly close: StepDefinition<CloseId> },
): OperationDefinition<Id | CloseId> => definition;
