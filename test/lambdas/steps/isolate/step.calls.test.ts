import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Note } from '../../../../core/engine/runner/notes.ts';
import { findIsolationResult, wasIsolationStopped } from '../../../../core/steps/isolate/result.ts';
import type { StepContext } from '../../../../lambdas/engine/runner/step.ts';
import { type IsolationObservation, isolate } from '../../../../lambdas/steps/isolate/step.ts';
import { withIsolation } from '../../../../sandbox/rehearsal/scenarios/isolation.ts';
import {
  approvedOperation,
  config,
  HOME,
  ID,
  later,
  planned,
  STANDBY,
  shop,
  termsWith,
  timed,
} from '../../../core/fixture.ts';
import { naming } from '../../../core/naming.ts';
import { fakeAws, silence } from '../../aws.ts';
import { memoryLedger } from '../../memory-ledger.ts';
import { connect, net } from '../../web.ts';
import { acted, changesOf, ended, silent } from '../fixture.ts';
import { looking } from '../observe-context.ts';

const app = shop(withIsolation('shop')(config()));
const real = planned('healthy', { app });
const drill = { ...real, plan: { ...real.plan, drill: { isLive: true as const } } };

const noted = (note: Note, step: 'isolate' | 'verify' = 'isolate') =>
  timed({ type: 'step-noted', by: `step:${step}`, data: { step, note } }, 110);
const PASS: Note = { kind: 'checks-pass', since: later(110) };
const VERIFIED = [noted(PASS, 'verify'), ended('verify', 99)];
const CALLED = [
  ...VERIFIED,
  acted('isolate', { kind: 'start-experiment', template: 'EXT', region: STANDBY, cutFrom: HOME }, 101),
];
const STARTED = [...CALLED, noted({ kind: 'experiment-started', experiment: 'EXP1', commands: [] })];
const FAILED = [...STARTED, noted({ kind: 'isolation-failed', says: 'HTTP 503' })];

const BASE = looking('isolate', 100, { app, from: drill }).context;
function at(seconds: number, events = STARTED): StepContext {
  const operation = approvedOperation(events, drill, termsWith(app));
  return {
    ...BASE,
    operation,
    state: operation.steps.get('isolate'),
    now_ms: Date.parse(later(seconds)),
    elapsed_s: seconds - 100,
    ledger: memoryLedger({ now: () => later(seconds) }),
    environment: { ...BASE.environment, experimentTemplateIds: { shop: 'EXT' } },
  };
}
const fis = (status: string, usersProblem?: string) =>
  ({
    usersProblem,
    experimentResult: { ok: true, value: { state: { status }, endTime: new Date(later(400)) } },
  }) as IsolationObservation;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  net.resolve = (_, name) => [name === app.traffic.home.target ? '192.0.2.1' : '203.0.113.1'];
  net.ask = () => ({ status: 200 });
  connect();
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  Object.assign(net, { resolve: () => undefined, ask: () => ({ status: 200 }) });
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
  for (const { action } of changesOf(isolate.decide(observation, context))) await isolate.perform?.(action, context);
}

test('starts the FIS experiment in the standby and records the command to stop it', async () => {
  const calls = fakeAws({ StartExperiment: { experiment: { id: 'EXP1' } } });
  // Late, but nothing speaks against it.
  const context = at(400, VERIFIED);
  await perform({ usersProblem: undefined }, context);
  expect(calls).toEqual([
    { name: 'StartExperiment', region: STANDBY, input: { experimentTemplateId: 'EXT', clientToken: ID } },
  ]);
  const note = {
    kind: 'experiment-started',
    experiment: 'EXP1',
    commands: ['aws fis stop-experiment --region us-west-2 --id EXP1'],
  };
  expect(await context.ledger.read(context.ledger.op(ID))).toMatchObject([
    { event: { type: 'step-noted', data: { step: 'isolate', note } } },
  ]);
});

test('a failing health check stops the running FIS experiment', async () => {
  net.ask = ({ method }) => ({ status: method === 'GET' ? 503 : 200 });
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
  expect(isolate.decide(ringing, at(400, VERIFIED))).toMatchObject({ do: 'done', detail: naming('the alarm rings') });
  expect([519, 520].map((seconds) => isolate.decide({ usersProblem: undefined }, at(seconds, CALLED)))).toMatchObject([
    { do: 'change' },
    { do: 'done', detail: naming('FIS did not answer') },
  ]);
});

test('keeps checking the application while FIS does not answer', async () => {
  fakeAws({ GetExperiment: silence() });
  expect(isolate.decide(await observe(STARTED), at(200))).toEqual({
    do: 'wait',
    why: naming('EXP1', 'unknown', 'no answer'),
  });
  expect(net.sent.map(({ method }) => method)).toContain('POST');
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
  expect(notes(fis('running'))).toEqual([{ step: 'isolate', note: { kind: 'checks-pass', since: later(200) } }]);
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
    ended('promote-database', 80),
    ...STARTED,
    timed({ type: 'database-observed', by: 'muster', data } as never, 300),
  ];
  expect(isolate.decide(fis('running'), at(310, back)).do).toBe('wait');
  expect(isolate.decide(fis('stopped', 'HTTP 503'), at(410, back))).toEqual({
    do: 'done',
    outcome: 'unconfirmed',
    detail: naming('moved back'),
  });
});

test.each([
  ['passed', 'it went well', [...STARTED, ended('isolate', 410, 'done', { result: 'passed' }, 'it went well')]],
  ['stopped', 'an alarm', [...STARTED, ended('isolate', 410, 'unconfirmed', { result: 'stopped' }, 'an alarm')]],
  ['stopped', 'skipped', [...FAILED, ended('isolate', 410, 'skipped', undefined, 'skipped')]],
  ['not-measured', 'it did not run', VERIFIED],
])('a drill’s isolation result is `%s` with the detail "%s"', (result, detail, events) => {
  const { operation } = at(500, events);
  expect([findIsolationResult(operation), wasIsolationStopped(operation)]).toEqual([
    { result, detail },
    result === 'stopped',
  ]);
});

test('a real move has no isolation result', () => {
  const operation = approvedOperation([], real, termsWith(app));
  expect([findIsolationResult(operation), wasIsolationStopped(operation)]).toEqual([undefined, false]);
});
