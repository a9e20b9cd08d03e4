import type { Act } from '../../../core/aws/acts.ts';
import type { Change } from '../../../core/aws/changes.ts';
import type { EventData } from '../../../core/engine/ledger/ledger.ts';
import type { Operation } from '../../../core/engine/operation.ts';
import type { StepId } from '../../../core/engine/runner/steps.ts';
import { applyPlanToApp } from '../../../core/plan/targets.ts';
import type { AwsCallFailure } from '../../../lambdas/base/errors.ts';
import type { Decision, StepChange } from '../../../lambdas/engine/runner/step.ts';
import { approvedOperation, config, later, planned, shop, termsWith, timed } from '../../core/fixture.ts';

export const silent: AwsCallFailure = { kind: 'silent', text: 'no answer' };
export const throttled: AwsCallFailure = { kind: 'throttled', text: 'ThrottlingException: Rate exceeded' };

export const ended = (
  step: StepId,
  seconds: number,
  outcome: EventData['step-done']['outcome'] = 'done',
  data?: unknown,
  detail = '',
) =>
  timed(
    {
      type: 'step-done',
      by: `step:${step}`,
      data: { step, outcome, detail, ...(data === undefined ? {} : { data }) },
    },
    seconds,
  );

export const acted = (step: StepId, act: Act, seconds: number, change?: Change, noReturn = false) =>
  timed(
    {
      type: 'step-acting',
      by: `step:${step}`,
      data: { step, act, ...(change === undefined ? {} : { change }), ...(noReturn ? { noReturn } : {}) },
    },
    seconds,
  );

/** What a step has done already, as its next round finds it in the ledger. */
export const remembered = <A>(step: StepId, decision: Decision<A>, seconds: number, noReturn = false) =>
  changesOf(decision).map((one) => acted(step, one.act, seconds, one.change, noReturn));

export function changesOf<A>(decision: Decision<A>): readonly StepChange<A>[] {
  return decision.do === 'change' ? decision.changes : [];
}

export const actsIn = <A>(decision: Decision<A>): readonly Act[] => changesOf(decision).map(({ act }) => act);

/** What a decision needs to know, `seconds` after the draft (the step began at second 100). */
export function contextOf(
  step: StepId,
  seconds: number,
  {
    events = [],
    app = shop(),
    from = planned('lost', { app }),
    by = 'ana',
  }: {
    events?: Parameters<typeof approvedOperation>[0];
    from?: ReturnType<typeof planned>;
    app?: ReturnType<typeof shop>;
    /** Whose request it is. */
    by?: string;
  } = {},
) {
  const asked = approvedOperation(events, from, termsWith(app));
  const operation: Operation = { ...asked, request: { ...asked.request, requester: by } };
  return {
    config: config(),
    app: applyPlanToApp(operation.plan, app),
    configuredApp: app,
    operation,
    state: operation.steps.get(step),
    now_ms: Date.parse(later(seconds)),
    elapsed_s: seconds - 100,
  };
}

/** People approved a switchover first, and a failover in its place at this second. */
export function forcedLater(seconds: number) {
  const { plan, facts } = planned('lost');
  const data = {
    round: 2,
    planHash: 'h2',
    deadline: later(seconds + 900),
    why: 'it is stuck',
    plan,
    facts,
    nonce: 'n',
  };
  return [
    timed({ type: 'approval-asked', by: 'step:promote-database', data }, seconds - 30),
    timed(
      {
        type: 'approval-decided',
        by: 'muster',
        data: { round: 2, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } },
      },
      seconds,
    ),
  ];
}
