import type { ApplicationConfig } from '../base/config/schema.ts';
import type { OperationKind } from '../base/kinds.ts';
import type { LeftBehind } from '../base/left-behind.ts';
import { withManualAdvice } from '../base/manual-advice.ts';
import type { Mode } from '../base/mode.ts';
import type { Refusal } from '../base/refusals.ts';
import type { Result } from '../base/result.ts';
import type { PlanChoice } from '../events/events.ts';
import { describeSteps } from '../flows/describe.ts';
import type { Plan } from '../plan/plan.ts';
import { listRollbackAdvice } from '../slack/messages/partial-outage.ts';
import { stripBold } from '../wording/block-kit.ts';
import type { MoveEstimate, RefusalData } from './data.ts';
import { toMoveEstimate, toRefusalData } from './move.ts';

/** The answer of `muster plan --json`: the plans that people would approve now. */
export interface PlanData {
  readonly application: string;
  /** Absent unless muster.yaml sets `mode`. In a mode below `move`, Muster refuses the request even if `refusal` is null. */
  readonly mode?: Mode;
  /** When Muster observed the application. */
  readonly at: string;
  /** The kind of operation that is planned. Null if there is no plan, because another operation is under way. */
  readonly kind: OperationKind | null;
  /** Muster's proposal first, then the alternatives. Empty if the request would be refused. */
  readonly choices: readonly PlanChoiceData[];
  /** The names, databases and applications that do not move with it. Absent if readiness has found none. */
  readonly leftBehind?: readonly LeftBehind[];
  /** What to try before the move. Absent unless Muster sees only the application fail. */
  readonly advice?: string;
  /** Null if the request would be accepted. */
  readonly refusal: RefusalData | null;
}

interface PlanChoiceData {
  /** SHA-256 of `plan` as canonical JSON. Approvals are bound to it. */
  readonly planHash: string;
  readonly plan: Plan;
  readonly cost: MoveEstimate;
  readonly steps: readonly PlanStepData[];
}

interface PlanStepData {
  readonly step: string;
  readonly title: string;
  readonly region: string;
  /** AWS API calls that change something, as `service:Operation`. Empty if the step only reads. */
  readonly calls: readonly string[];
  readonly note: string;
  /** True if the step cannot be undone once AWS has accepted its first call. */
  readonly isNoReturn: boolean;
}

export function buildPlanData(
  application: string,
  app: ApplicationConfig,
  { at, kind, choices }: Pick<PlanData, 'at' | 'kind'> & { readonly choices: Result<readonly PlanChoice[], Refusal> },
): PlanData {
  const subject = { application, ...(app.mode && { mode: app.mode }), at, kind };
  if (!choices.ok)
    return { ...subject, choices: [], refusal: withManualAdvice(toRefusalData(choices.failure), application, app) };
  const choicesData = choices.value.map(({ plan, planHash, facts }) => ({
    planHash,
    plan,
    cost: withManualAdvice(toMoveEstimate(plan, facts), application, app),
    steps: listPlanStepData(plan, app, facts),
  }));
  const leftBehind = choices.value[0]?.facts.leftBehind;
  const [advice] = choices.value.flatMap(listRollbackAdvice).map(stripBold);
  return {
    ...subject,
    choices: choicesData,
    ...(advice && { advice }),
    ...(leftBehind && { leftBehind }),
    refusal: null,
  };
}

const listPlanStepData = (plan: Plan, app: ApplicationConfig, facts: PlanChoice['facts']): readonly PlanStepData[] =>
  describeSteps(plan, app, [facts]).flatMap(({ step, description }) =>
    description.applies
      ? [
          {
            step: step.id,
            title: step.title,
            region: description.region,
            calls: description.calls,
            note: description.note,
            isNoReturn: description.isIrreversible,
          },
        ]
      : [],
  );
