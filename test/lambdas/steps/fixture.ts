import type { Act } from '../../../core/aws/acts.ts';
import type { Change } from '../../../core/aws/changes.ts';
import type { StepId } from '../../../core/base/step-rules.ts';
import type { EventData } from '../../../core/events/events.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { applyPlanToApp } from '../../../core/plan/targets.ts';
import type { AwsCallFailure } from '../../../lambdas/base/errors.ts';
import type { Decision, StepChange } from '../../../lambdas/runner/step.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTerms,
  buildTestConfig,
  eventAt,
  getShop,
  timeAt,
} from '../../core/fixture.ts';

export const silent: AwsCallFailure = { kind: 'silent', text: 'no answer' };
export const throttled: AwsCallFailure = { kind: 'throttled', text: 'ThrottlingException: Rate exceeded' };

/** Builds the event that ends a step. */
export const stepDone = (
  step: StepId,
  seconds: number,
  outcome: EventData['step-done']['outcome'] = 'done',
  data?: unknown,
  detail = '',
) =>
  eventAt(
    {
      type: 'step-done',
      by: `step:${step}`,
      data: { step, outcome, detail, ...(data === undefined ? {} : { data }) },
    },
    seconds,
  );

/** Builds the event that a step records before it changes something in AWS. */
export const stepActing = (step: StepId, act: Act, seconds: number, change?: Change, noReturn = false) =>
  eventAt(
    {
      type: 'step-acting',
      by: `step:${step}`,
      data: { step, act, ...(change === undefined ? {} : { change }), ...(noReturn ? { noReturn } : {}) },
    },
    seconds,
  );

/** Lists the events that the runner records for a decision's changes, as the step's next poll finds them. */
export const listActingEvents = <A>(step: StepId, decision: Decision<A>, seconds: number, noReturn = false) =>
  listChanges(decision).map((one) => stepActing(step, one.act, seconds, one.change, noReturn));

/** Lists the changes that a decision asks for. A decision to wait, pause or end has none. */
export function listChanges<A>(decision: Decision<A>): readonly StepChange<A>[] {
  return decision.do === 'change' ? decision.changes : [];
}

/** Lists the acts of a decision's changes. */
export const listDecidedActs = <A>(decision: Decision<A>): readonly Act[] =>
  listChanges(decision).map(({ act }) => act);

/**
 * Builds the context of a step's `decide`, so many seconds after the draft. `elapsed_s` counts from second 100, but
 * `state` comes only from `events`.
 */
export function buildStepContext(
  step: StepId,
  seconds: number,
  {
    events = [],
    app = getShop(),
    from = buildPlanAndFacts('lost', { app }),
    by = 'ana',
  }: {
    events?: Parameters<typeof approvedOperation>[0];
    from?: ReturnType<typeof buildPlanAndFacts>;
    app?: ReturnType<typeof getShop>;
    /** The requester. */
    by?: string;
  } = {},
) {
  const asked = approvedOperation(events, from, buildTerms(app));
  const operation: Operation = { ...asked, request: { ...asked.request, requester: by } };
  return {
    config: buildTestConfig(),
    app: applyPlanToApp(operation.plan, app),
    configuredApp: app,
    operation,
    state: operation.steps.get(step),
    now_ms: Date.parse(timeAt(seconds)),
    elapsed_s: seconds - 100,
  };
}

/** Lists the events of a second approval round, in which ana and bo approve a forced failover at this second. */
export function forcedLater(seconds: number) {
  const { plan, facts } = buildPlanAndFacts('lost');
  const data = {
    round: 2,
    planHash: 'h2',
    deadline: timeAt(seconds + 900),
    why: 'it is stuck',
    plan,
    facts,
    nonce: 'n',
  };
  return [
    eventAt({ type: 'approval-asked', by: 'step:promote-database', data }, seconds - 30),
    eventAt(
      {
        type: 'approval-decided',
        by: 'muster',
        data: { round: 2, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
      },
      seconds,
    ),
  ];
}
