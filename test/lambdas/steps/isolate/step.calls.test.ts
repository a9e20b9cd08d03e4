import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Note } from '../../../../core/events/notes.ts';
import { findIsolationResult, wasIsolationStopped } from '../../../../core/steps/isolate/result.ts';
import type { StepContext } from '../../../../lambdas/runner/step.ts';
import { type IsolationObservation, isolate } from '../../../../lambdas/steps/isolate/step.ts';
import { withIsolation } from '../../../../sandbox/rehearsal/scenarios/isolation.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  buildTerms,
  buildTestConfig,
  eventAt,
  getShop,
  HOME,
  OPERATION_ID,
  STANDBY,
  timeAt,
} from '../../../core/fixture.ts';
import { textContaining } from '../../../core/text-containing.ts';
import { fakeAws, timeoutError } from '../../aws.ts';
import { createMemoryLedger } from '../../memory-ledger.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';
import { listChanges, silent, stepActing, stepDone } from '../fixture.ts';
import { buildObserveContext } from '../observe-context.ts';

const app = getShop(withIsolation('shop')(buildTestConfig()));
const real = buildPlanAndFacts('healthy', { app });
const drill = { ...real, plan: { ...real.plan, drill: { isLive: true as const } } };

const noted = (note: Note, step: 'isolate' | 'verify' = 'isolate') =>
  eventAt({ type: 'step-noted', by: `step:${step}`, data: { step, note } }, 110);
const PASS: Note = { kind: 'checks-pass', since: timeAt(110) };
const VERIFIED = [noted(PASS, 'verify'), stepDone('verify', 99)];
const CALLED = [
  ...VERIFIED,
  stepActing('isolate', { kind: 'start-experiment', template: 'EXT', region: STANDBY, cutFrom: HOME }, 101),
];
const STARTED = [...CALLED, noted({ kind: 'experiment-started', experiment: 'EXP1', commands: [] })];
const FAILED = [...STARTED, noted({ kind: 'isolation-failed', says: 'HTTP 503' })];

const BASE = buildObserveContext('isolate', 100, { app, from: drill }).context;
function at(seconds: number, events = STARTED): StepContext {
  const operation = approvedOperation(events, drill, buildTerms(app));
  return {
    ...BASE,
    operation,
    state: operation.steps.get('isolate'),
    now_ms: Date.parse(timeAt(seconds)),
    elapsed_s: seconds - 100,
    ledger: createMemoryLedger({ now: () => timeAt(seconds) }),
    environment: { ...BASE.environment, experimentTemplateIds: { shop: 'EXT' } },
  };
}
const fis = (status: string, usersProblem?: string) =>
  ({
    usersProblem,
    experimentResult: { ok: true, value: { state: { status }, endTime: new Date(timeAt(400)) } },
  }) as IsolationObservation;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  fakeNetwork.resolve = (_, name) => [name === app.traffic.home.target ? '192.0.2.1' : '203.0.113.1'];
  fakeNetwork.ask = () => ({ status: 200 });
  stubNetwork();
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  Object.assign(fakeNetwork, { resolve: () => undefined, ask: () => ({ status: 200 }) });
});

async function observe(events: typeof STARTED): Promise<IsolationObservation> {
  let observation: IsolationObservation | undefined;
  const observing = isolate.observe(at(200, events)).then((result) => {
    observation = result;
  });
  for (let turn = 0; turn < 20 && observation === undefined; turn += 1) await vi.advanceTimersByTimeAsync(500);
  await observing;
  return observation as IsolationObservation;
}
async function perform(observation: IsolationObservation, context: StepContext): Promise<void> {
  for (const { action } of listChanges(isolate.decide(observation, context))) await isolate.perform?.(action, context);
}

test('starts the FIS experiment in the standby and records the command to stop it', async () => {
  const calls = fakeAws({ StartExperiment: { experiment: { id: 'EXP1' } } });
  // Late, but nothing speaks against it.
  const context = at(400, VERIFIED);
  await perform({ usersProblem: undefined }, context);
  expect(calls).toEqual([
    { name: 'StartExperiment', region: STANDBY, input: { experimentTemplateId: 'EXT', clientToken: OPERATION_ID } },
  ]);
  const note = {
    kind: 'experiment-started',
    experiment: 'EXP1',
    commands: ['aws fis stop-experiment --region us-west-2 --id EXP1'],
  };
  expect(await context.ledger.read(context.ledger.op(OPERATION_ID))).toMatchObject([
    { event: { type: 'step-noted', data: { step: 'isolate', note } } },
  ]);
});

test('a failing health check stops the running FIS experiment', async () => {
  fakeNetwork.ask = ({ method }) => ({ status: method === 'GET' ? 503 : 200 });
  const calls = fakeAws({ GetExperiment: { experiment: { state: { status: 'running' } } }, StopExperiment: {} });
  await perform(await observe(STARTED), at(200));
  expect(calls).toEqual(
    ['GetExperiment', 'StopExperiment'].map((name) => ({ name, region: STANDBY, input: { id: 'EXP1' } })),
  );
});

test('an unrelated firing alarm does not block the FIS experiment', async () => {
  const MetricAlarms = [
    { AlarmName: 'another', StateValue: 'ALARM' },
    ...app.verify.alarms.map((AlarmName) => ({ AlarmName, StateValue: 'OK' })),
  ];
  const calls = fakeAws({ DescribeAlarms: { MetricAlarms } });
  expect(await observe(VERIFIED)).toEqual({});
  expect(calls).toMatchObject([{ region: STANDBY, input: { AlarmNames: app.verify.alarms } }]);
});

test('gives up starting the experiment when an alarm keeps firing or FIS never answers', () => {
  const ringing = { usersProblem: undefined, alarmsProblem: 'the alarm rings' };
  expect(isolate.decide(ringing, at(400, VERIFIED))).toMatchObject({
    do: 'done',
    detail: textContaining('the alarm rings'),
  });
  expect([519, 520].map((seconds) => isolate.decide({ usersProblem: undefined }, at(seconds, CALLED)))).toMatchObject([
    { do: 'change' },
    { do: 'done', detail: textContaining('FIS did not answer') },
  ]);
});

test('keeps checking the application while FIS does not answer', async () => {
  fakeAws({ GetExperiment: timeoutError() });
  expect(isolate.decide(await observe(STARTED), at(200))).toEqual({
    do: 'wait',
    why: textContaining('EXP1', 'unknown', 'no answer'),
  });
  expect(fakeNetwork.sent.map(({ method }) => method)).toContain('POST');
});

test('the isolate step’s time limit is the experiment’s duration plus 17 minutes', () => {
  const withMinutes = (for_minutes: number) =>
    ({ ...app, drill: { ...app.drill, isolate: { subnets: [], for_minutes } } }) as typeof app;
  expect([5, 30].map((minutes) => isolate.getTimeLimit_s(withMinutes(minutes), BASE.operation) / 60)).toEqual([22, 47]);
  expect([VERIFIED, STARTED].map((events) => isolate.needsDecisionAtLimit?.(at(200, events).operation))).toEqual([
    false,
    true,
  ]);
  expect(isolate).toMatchObject({ atLimit: 'go-on', pollsWhilePaused: true, pollInterval_s: 5 });
});

test('records health check results only while the FIS experiment is running', () => {
  const notes = (observation: IsolationObservation) =>
    isolate.listEventsToRecord?.(observation, at(200)).map(({ data }) => data);
  expect(notes(fis('running'))).toEqual([{ step: 'isolate', note: { kind: 'checks-pass', since: timeAt(200) } }]);
  expect(notes(fis('running', 'HTTP 503'))).toEqual([
    { step: 'isolate', note: { kind: 'isolation-failed', says: 'HTTP 503' } },
  ]);
  expect(notes(fis('pending', 'HTTP 503'))).toEqual([]);
  expect(notes({ usersProblem: undefined, experimentResult: { ok: false, failure: silent } })).toEqual([]);
  expect(isolate.decide(fis('completed'), at(410))).toMatchObject({ data: { result: 'not-measured' } });
});

test('the isolate step ends unconfirmed when the writer was moved back by hand', () => {
  const data = { step: 'isolate', writer: HOME, movement: 'settled' };
  const back = [
    stepDone('promote-database', 80),
    ...STARTED,
    eventAt({ type: 'database-observed', by: 'muster', data } as never, 300),
  ];
  expect(isolate.decide(fis('running'), at(310, back)).do).toBe('wait');
  expect(isolate.decide(fis('stopped', 'HTTP 503'), at(410, back))).toEqual({
    do: 'done',
    outcome: 'unconfirmed',
    detail: textContaining('moved back'),
  });
});

test.each([
  ['passed', 'it went well', [...STARTED, stepDone('isolate', 410, 'done', { result: 'passed' }, 'it went well')]],
  ['stopped', 'an alarm', [...STARTED, stepDone('isolate', 410, 'unconfirmed', { result: 'stopped' }, 'an alarm')]],
  ['stopped', 'skipped', [...FAILED, stepDone('isolate', 410, 'skipped', undefined, 'skipped')]],
  ['not-measured', 'it did not run', VERIFIED],
])('a drill’s isolation result is `%s` with the detail "%s"', (result, detail, events) => {
  const { operation } = at(500, events);
  expect([findIsolationResult(operation), wasIsolationStopped(operation)]).toEqual([
    { result, detail },
    result === 'stopped',
  ]);
});

test('a real move has no isolation result', () => {
  const operation = approvedOperation([], real, buildTerms(app));
  expect([findIsolationResult(operation), wasIsolationStopped(operation)]).toEqual([undefined, false]);
});
