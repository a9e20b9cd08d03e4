import type { Operation } from '../operation/operation.ts';
import type { Plan } from '../plan/plan.ts';
import { getOperationKindTitle } from '../wording/text.ts';

/** The sentences that differ between operations. No member has a default, so a new operation cannot inherit a false one. */
export interface Wording {
  /** The first line of the request dialog and of the approval dialog. */
  question(plan: Plan): string;
  /** The state of the application after a decline. */
  afterDecline(plan: Plan): string;
  /** The command that has to follow a success. Null if no command has to follow. */
  readonly afterSuccess: ((plan: Plan) => string) | null;
  /** Null for a move, whose report says where the writer and the users were observed. */
  readonly report: ReportWording | null;
}

/** The rows of a report, in plain text. */
export interface ReportWording {
  /** What the plan was to change. */
  scope(plan: Plan): { readonly database: string; readonly services: readonly string[]; readonly traffic: string };
  expectedLoss(operation: Operation): string;
  /** Describes what the operation changed. The text must be true for every outcome, so derive it from the steps. */
  result(
    operation: Operation,
    ended: NonNullable<Operation['ended']>,
  ): Readonly<Record<'writer' | 'traffic' | 'fence' | 'standby', string>>;
}

export const NOT_MOVED = 'not moved';
export const NOT_CHANGED = 'not changed';

export const MOVE_WORDING: Omit<Wording, 'afterSuccess'> = {
  question: (plan) =>
    `Move ${plan.application} from ${plan.from} to ${plan.to}? This is a ${getOperationKindTitle(plan)}.`,
  afterDecline: ({ application, from }) => `${application} stays in ${from}`,
  report: null,
};
