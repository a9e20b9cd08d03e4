import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { Note } from '../../../../core/events/notes.ts';
import { findIsolationResult } from '../../../../core/steps/isolate/result.ts';
import type { StepContext } from '../../../../lambdas/runner/step.ts';
import { type IsolationObservation, isolate } from '../../../../lambdas/steps/isolate/step.ts';
import { withIsolation } from '../../../../sandbox/rehearsal/scenarios/isolation.ts';
import { buildPlanAndFacts, buildTestConfig, eventAt, getShop, HOME, STANDBY, timeAt } from '../../../core/fixture.ts';
import { textContaining } from '../../../core/text-containing.ts';
import { type FakeAwsAnswer, fakeAws, serverError } from '../../aws.ts';
import { fakeNetwork, stubNetwork } from '../../web.ts';
import { buildStepContext, listDecidedActs, silent, stepActing, stepDone } from '../fixture.ts';

const app = getShop(withIsolation('shop')(buildTestConfig()));
const real = buildPlanAndFacts('healthy', { app });
const drill = { ...real, plan: { ...real.plan, drill: { isLive: true as const } } };
const START = { kind: 'start-experiment', template: 'EXTshop', region: STANDBY, cutFrom: HOME } as const;
const STOP = { kind: 'stop-experiment', id: 'EXP1' };

const noted = (note: Note) => eventAt({ type: 'step-noted', by: 'step:isolate', data: { step: 'isolate', note } }, 110);
const VERIFIED = [stepDone('verify', 99)];
const CALLED = [...VERIFIED, stepActing('isolate', START, 101)];
const STARTED = [...CALLED, noted({ kind: 'experiment-started', experiment: 'EXP1', commands: [] })];
const CHECKED = [...STARTED, noted({ kind: 'checks-pass', since: timeAt(110) })];
const FAILED = [...CHECKED, noted({ kind: 'isolation-failed', says: 'HTTP 503' })];

const at = (seconds: number, events = VERIFIED, templates: object = { shop: 'EXTshop' }) =>
  ({
    ...buildStepContext('isolate', seconds, { app, from: drill, events }),
    environment: { experimentTemplateIds: templates },
  }) as unknown as StepContext;
const SERVED = { usersProblem: undefined };
const DOWN = { usersProblem: 'HTTP 503' };
const fis = (status: string, users: IsolationObservation = SERVED) =>
  ({
    ...users,
    experimentResult: { ok: true, value: { state: { status, reason: 'Its reason.' }, endTime: new Date(timeAt(400)) } },
  }) as IsolationObservation;

test('the isolate step applies only to an unforced live drill with isolation configured', () => {
  const applies = (change: object, of = app) => isolate.definition.describe({ ...drill.plan, ...change }, of).applies;
  expect(applies({})).toBe(true);
  const others = [{ drill: undefined }, { forced: true }, { kind: 'failback' }].map((change) => applies(change));
  expect([...others, applies({}, getShop())]).toEqual([false, false, false, false]);
});

describe('the start of the experiment', () => {
  const RINGING = { ...SERVED, alarmsProblem: 'the alarm rings' };
  const notMeasured = (text: string) => ({ do: 'done', outcome: 'unconfirmed', detail: textContaining(text) });

  test('skips the FIS experiment after five minutes of firing alarms or failing health checks', () => {
    expect(listDecidedActs(isolate.decide(SERVED, at(101)))).toEqual([START]);
    for (const observation of [RINGING, DOWN]) {
      expect(isolate.decide(observation, at(399)).do).toBe('wait');
      expect(isolate.decide(observation, at(400))).toEqual(notMeasured('Nothing was cut off'));
    }
  });

  test('the FIS experiment requires a verified move, a template and a reachable home', () => {
    expect(isolate.decide(SERVED, at(101, [stepDone('verify', 99, 'skipped')]))).toEqual(notMeasured('not verified'));
    expect(isolate.decide(SERVED, at(101, VERIFIED, {}))).toEqual(notMeasured('no experiment template'));
    const lost = eventAt({ type: 'region-observed', by: 'x', data: { region: HOME, isLost: true } }, 100);
    expect(isolate.decide(SERVED, at(101, [...VERIFIED, lost]))).toEqual({ do: 'wait', why: textContaining(HOME) });
  });

  test('repeats an unanswered StartExperiment call while health checks fail', () => {
    expect(listDecidedActs(isolate.decide(DOWN, at(410, CALLED)))).toEqual([START]);
    expect(isolate.decide(RINGING, at(410, CALLED)).do).toBe('wait');
    expect(isolate.decide(SERVED, at(520, CALLED))).toEqual(notMeasured('it ends by itself'));
  });
});

describe('the experiment', () => {
  test.each(['pending', 'initiating', 'running', 'stopping', 'a-new-status'])(
    'keeps waiting while the FIS experiment is `%s`',
    (status) => {
      expect(isolate.decide(fis(status), at(900, CHECKED)).do).toBe('wait');
    },
  );

  test('stops the FIS experiment once a health check has failed', () => {
    const unseen = { ...DOWN, experimentResult: { ok: false, failure: silent } } as const;
    expect(listDecidedActs(isolate.decide(unseen, at(200, STARTED)))).toEqual([STOP]);
    expect(listDecidedActs(isolate.decide(fis('running'), at(200, FAILED)))).toEqual([STOP]);
    expect(isolate.decide(fis('stopping', DOWN), at(200, FAILED)).do).toBe('wait');
  });

  test.each([
    ['completed', 'checks passed', 'passed', CHECKED],
    ['completed', 'no check ran', 'not-measured', STARTED],
    ['completed', 'users failed', 'stopped', FAILED],
    ['stopped', 'checks passed', 'stopped', CHECKED],
    ['cancelled', 'no check ran', 'not-measured', STARTED],
    ['failed', 'checks passed', 'not-measured', CHECKED],
  ])('an experiment that is `%s` after %s has the result `%s`', (status, _, result, events) => {
    const outcome = result === 'passed' ? 'done' : 'unconfirmed';
    const detail = expect.stringMatching(/EXP1.*Its reason/);
    expect(isolate.decide(fis(status), at(410, events))).toEqual({ do: 'done', outcome, detail, data: { result } });
  });

  test('the result is `not-measured` when the step missed the experiment’s end', () => {
    expect(isolate.decide(fis('completed'), at(520, CHECKED))).toMatchObject({ data: { result: 'not-measured' } });
  });

  test('records a failed health check only after StartExperiment was called', () => {
    const count = (events: typeof CALLED) => isolate.listEventsToRecord?.(DOWN, at(200, events)).length;
    expect([count(CALLED), count(VERIFIED)]).toEqual([1, 0]);
  });

  test('pauses when health checks still fail two minutes after the experiment ends', () => {
    const decide = (seconds: number) => isolate.decide(fis('stopped', DOWN), at(seconds, FAILED)).do;
    expect([decide(519), decide(520)]).toEqual(['wait', 'pause']);
  });

  test('skipping the step after failed health checks keeps the result `stopped`', () => {
    const skip = (events: typeof FAILED) =>
      findIsolationResult(at(900, [...events, stepDone('isolate', 800, 'skipped')]).operation);
    expect([skip(FAILED)?.result, skip(CHECKED)?.result]).toEqual(['stopped', 'not-measured']);
  });

  test('records only the first passing and first failing health check of an experiment', () => {
    const kinds = (observation: IsolationObservation, events: typeof STARTED) =>
      isolate.listEventsToRecord?.(observation, at(200, events)).map(({ data }) => 'note' in data && data.note.kind);
    expect([kinds(fis('running'), STARTED), kinds(fis('running', DOWN), CHECKED)]).toEqual([
      ['checks-pass'],
      ['isolation-failed'],
    ]);
    expect([
      kinds(fis('initiating'), STARTED),
      kinds(fis('running'), CHECKED),
      kinds(fis('running', DOWN), FAILED),
      kinds(fis('cancelled', DOWN), STARTED),
    ]).toEqual([[], [], [], []]);
  });
});

describe('the isolate step’s observation', () => {
  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    fakeNetwork.resolve = (_, name) => [name.includes('use1') ? '192.0.2.1' : '203.0.113.1'];
    stubNetwork();
  });
  afterEach(() => {
    vi.useRealTimers();
    vi.restoreAllMocks();
  });
  const alarm = (StateValue: string) => ({ MetricAlarms: [{ AlarmName: 'shop-no-healthy-targets', StateValue }] });

  async function observe(alarms: FakeAwsAnswer, failedWrites = 0): Promise<IsolationObservation> {
    let writes = 0;
    fakeNetwork.ask = ({ method }) => ({ status: method === 'POST' && writes++ < failedWrites ? 503 : 200, body: '' });
    fakeAws({ DescribeAlarms: alarms });
    let observation: IsolationObservation | undefined;
    void isolate.observe(at(101)).then((result) => {
      observation = result;
    });
    while (observation === undefined) await vi.advanceTimersByTimeAsync(100);
    return observation;
  }

  test.each([
    ['ALARM', alarm('ALARM')],
    ['INSUFFICIENT_DATA', alarm('INSUFFICIENT_DATA')],
    ['missing', {}],
    ['cannot read', serverError()],
  ])('an alarm that is not OK blocks the FIS experiment (%s)', async (text, answer) => {
    expect((await observe(answer)).alarmsProblem).toContain(text);
  });

  test('reports an outage only after two consecutive failed checks', async () => {
    expect(await observe(alarm('OK'), 1)).toEqual({});
    expect(await observe(alarm('OK'), 2)).toEqual({ usersProblem: textContaining('HTTP 503') });
  });
});
