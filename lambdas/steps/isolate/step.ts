import type { Experiment } from '@aws-sdk/client-fis';
import type { Result } from '../../../core/base/result.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import type { Note } from '../../../core/events/notes.ts';
import { isWriterBackInOldRegion } from '../../../core/operation/writer-reversal.ts';
import { formatClosedName } from '../../../core/plan/health/closed.ts';
import { getAvailabilityWording } from '../../../core/plan/untried-writes.ts';
import { isolate as definition, type IsolateData } from '../../../core/steps/isolate/definition.ts';
import { findExperimentId, findIsolationFailure } from '../../../core/steps/isolate/result.ts';
import { readAlarms } from '../../aws/alarms.ts';
import { readExperiment, startExperiment, stopExperiment } from '../../aws/experiments.ts';
import { getClientOptions } from '../../base/client-options.ts';
import { STANDARD_RETRY } from '../../base/clients.ts';
import { type AwsCallFailure, tryCall } from '../../base/errors.ts';
import { sleep, tryCallWithin } from '../../base/wait-budget.ts';
import type { Decision, Step, StepContext } from '../../runner/step.ts';
import { checkHealthOnce, sendTestWrite } from '../verify/requests.ts';

/** How long the step waits to start the experiment. The alarms need a few minutes of data after a move. */
const EXPERIMENT_START_TIMEOUT_S = 300;
/** Extra time for FIS to answer the start call, and for users to recover after the experiment ends. */
const GRACE_S = 120;
const POLL_INTERVAL_S = 5;

export interface IsolationObservation {
  /** Why two checks in a row failed. Undefined if one passed. */
  readonly usersProblem: string | undefined;
  /** Why the alarms prevent the experiment. Set only before it starts. */
  readonly alarmsProblem?: string | undefined;
  /** The experiment's state in FIS. Set only after it starts. */
  readonly experimentResult?: Result<Experiment | undefined, AwsCallFailure>;
}
type ExperimentAction = { readonly templateToStart: string } | { readonly experimentToStop: string };
type IsolationDecision = Decision<ExperimentAction, IsolateData>;

/** Runs the application's FIS experiment, and checks the users as `verify` does until FIS reports its end. */
export const isolate: Step<IsolationObservation, ExperimentAction, IsolateData> = {
  definition,
  // FIS has ten minutes to change the routes and to restore them.
  getTimeLimit_s: (app) => EXPERIMENT_START_TIMEOUT_S + GRACE_S + 60 * (app.drill?.isolate?.for_minutes ?? 0) + 600,
  atLimit: 'go-on',
  needsDecisionAtLimit: (operation) => findExperimentId(operation) !== undefined,
  pollInterval_s: POLL_INTERVAL_S,
  pollsWhilePaused: true,
  observe: async (context) => {
    const experimentId = findExperimentId(context.operation);
    const usersProblem =
      (await findUsersProblem(context)) && (await sleep(2_000).then(() => findUsersProblem(context)));
    if (experimentId === undefined) return { usersProblem, alarmsProblem: await findAlarmsProblem(context) };
    return { usersProblem, experimentResult: await tryCall(readExperiment(context.operation.plan.to, experimentId)) };
  },
  listEventsToRecord: (observation, context) => {
    const note = findIsolationNote(observation, context);
    return note === undefined || hasNote(context, note.kind) ? [] : [toNoteEvent(note)];
  },
  decide: (observation, context) => {
    const experimentId = findExperimentId(context.operation);
    return experimentId === undefined
      ? decideStart(observation, context)
      : decideExperiment(experimentId, observation, context);
  },
  perform: async (action, { ledger, operation }) => {
    const region = operation.plan.to;
    if ('experimentToStop' in action) return stopExperiment(region, action.experimentToStop);
    const experimentId = await startExperiment(region, action.templateToStart, operation.id);
    const commands = [`aws fis stop-experiment --region ${region} --id ${experimentId}`];
    await ledger.append(ledger.op(operation.id), () =>
      toNoteEvent({ kind: 'experiment-started', experiment: experimentId, commands }),
    );
  },
};

async function findUsersProblem(context: StepContext): Promise<string | undefined> {
  // Do not run behind an allow list, where Muster could not see users fail and stop the experiment.
  if (context.operation.facts.hasAllowList) return formatClosedName(context.app);
  const [health, write] = await Promise.all([checkHealthOnce(context), sendTestWrite(context)]);
  return health.fault ?? write.fault;
}

/** Requires every alarm to be OK, because a missing alarm or one without data could not stop the experiment. */
async function findAlarmsProblem({ app, operation }: StepContext): Promise<string | undefined> {
  const readCall = readAlarms(operation.plan.to, getClientOptions(app, STANDARD_RETRY), app.verify.alarms);
  const alarms = await tryCallWithin(5_000, 'CloudWatch', readCall);
  if (!alarms.ok) return `Muster cannot read the alarms (${alarms.failure.text})`;
  const getState = (name: string) => alarms.value.find(({ AlarmName }) => AlarmName === name)?.StateValue ?? 'missing';
  const notOkAlarm = app.verify.alarms.find((alarm) => getState(alarm) !== 'OK');
  return notOkAlarm && `the alarm ${notOkAlarm} is not OK (${getState(notOkAlarm)})`;
}

const toNoteEvent = (note: Note): NewEvent => ({
  type: 'step-noted',
  by: 'step:isolate',
  data: { step: 'isolate', note },
});
const hasNote = ({ operation }: StepContext, kind: Note['kind']): boolean =>
  operation.notes.some(({ step, note }) => step === 'isolate' && note.kind === kind);

function findIsolationNote(
  { usersProblem, experimentResult }: IsolationObservation,
  { now_ms, state }: StepContext,
): Note | undefined {
  const status = experimentResult?.ok ? experimentResult.value?.state?.status : undefined;
  // Record results once the start was called, because even an unanswered call may have isolated the standby.
  if (!state?.acts.length || status === 'pending' || status === 'cancelled') return undefined;
  if (usersProblem !== undefined) return { kind: 'isolation-failed', says: usersProblem };
  return status === 'running' ? { kind: 'checks-pass', since: new Date(now_ms).toISOString() } : undefined;
}

/**
 * Decides whether to start the experiment. Repeats an unanswered start even while users fail, because the repeated call
 * returns the experiment's id, which is needed to stop it.
 */
function decideStart({ usersProblem, alarmsProblem }: IsolationObservation, context: StepContext): IsolationDecision {
  const { operation, environment, elapsed_s, state } = context;
  const { application, lostRegion, plan, steps } = operation;
  const wasStartCalled = (state?.acts.length ?? 0) > 0;
  const consequenceText = wasStartCalled ? 'If FIS started an experiment, it ends by itself' : 'Nothing was cut off';
  const giveUp = (why: string) =>
    ({ do: 'done', outcome: 'unconfirmed', detail: `${why}. ${consequenceText}` }) as const;
  const templateId = environment.experimentTemplateIds?.[application];
  if (templateId === undefined) return giveUp(`the stack has no experiment template for ${application}`);
  if (steps.get('verify')?.outcome !== 'done') return giveUp('the move was not verified');
  const outageReason = usersProblem ?? (lostRegion && `${lostRegion.region} does not answer`);
  const blocker = alarmsProblem ?? (wasStartCalled ? undefined : outageReason);
  if (
    elapsed_s >= EXPERIMENT_START_TIMEOUT_S + (wasStartCalled ? GRACE_S : 0) &&
    (wasStartCalled || blocker !== undefined)
  )
    return giveUp(blocker ?? 'FIS did not answer the start');
  if (blocker !== undefined) return { do: 'wait', why: `the experiment does not start while ${blocker}` };
  const act = { kind: 'start-experiment', template: templateId, region: plan.to, cutFrom: plan.from } as const;
  return { do: 'change', changes: [{ action: { templateToStart: templateId }, act }] };
}

function decideExperiment(
  experimentId: string,
  observation: IsolationObservation,
  context: StepContext,
): IsolationDecision {
  const { usersProblem, experimentResult } = observation;
  const { state, endTime } = (experimentResult?.ok && experimentResult.value) || {};
  const {
    status = 'in an unknown state',
    reason = experimentResult?.ok === false ? experimentResult.failure.text : '',
  } = state ?? {};
  const summary = `the experiment ${experimentId} is ${status} (FIS: ${reason.replace(/\.$/, '') || 'no reason'})`;
  const failureText = findIsolationFailure(context.operation) ?? usersProblem;

  if (!['completed', 'stopped', 'failed', 'cancelled'].includes(status)) {
    if (failureText === undefined || status === 'stopping') return { do: 'wait', why: summary };
    return {
      do: 'change',
      changes: [{ action: { experimentToStop: experimentId }, act: { kind: 'stop-experiment', id: experimentId } }],
    };
  }

  const isWithinGrace = context.now_ms - (endTime?.getTime() ?? 0) < GRACE_S * 1000;
  if (isWriterBackInOldRegion(context.operation))
    return { do: 'done', outcome: 'unconfirmed', detail: `the writer was moved back, and ${summary}` };
  if (usersProblem !== undefined) {
    const why = `users still fail, although ${summary}: ${usersProblem}`;
    return isWithinGrace ? { do: 'wait', why } : { do: 'pause', why };
  }

  const finish = (result: IsolateData['result'], detail: string) =>
    ({ do: 'done', outcome: result === 'passed' ? 'done' : 'unconfirmed', detail, data: { result } }) as const;
  if (failureText !== undefined)
    return finish('stopped', `users failed, and ${summary}. They met this: ${failureText}`);
  if (status !== 'completed') return finish(status === 'stopped' ? 'stopped' : 'not-measured', summary);
  return hasNote(context, 'checks-pass') && isWithinGrace
    ? finish('passed', `${getAvailabilityWording(context.app).usersWere.toLowerCase()}, and ${summary}`)
    : finish('not-measured', `Muster did not follow all of it, and ${summary}`);
}
