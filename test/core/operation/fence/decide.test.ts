import * as v from 'valibot';
import { describe, expect, test } from 'vitest';
import type { ListenerBlockState } from '../../../../core/aws/block-rules.ts';
import { DAEMON_STOP_HINT } from '../../../../core/aws/capacity.ts';
import type { ServiceObserved, WorkerObserved } from '../../../../core/aws/topology.ts';
import {
  type FenceObservation,
  type FenceState,
  FenceStateSchema,
  isFenceConfirmed,
} from '../../../../core/events/fence.ts';
import {
  ALL_FENCE_PARTS,
  decideFence,
  type FenceScope,
  isEverythingStopped,
  listLeftRunning,
} from '../../../../core/operation/fence/decide.ts';
import { withApiEntrance } from '../../../lambdas/entrances-fixture.ts';
import { buildPlanAndFacts, getShop, HOME, observedService, STANDBY } from '../../fixture.ts';
import { textContaining } from '../../text-containing.ts';

const app = getShop();
const FORCED: FenceScope = { plan: buildPlanAndFacts('lost', { app }).plan, app, parts: ALL_FENCE_PARTS };
const SILENT = { ok: false, failure: { kind: 'silent', text: 'no answer' } } as const;
const THROTTLED = { ok: false, failure: { kind: 'throttled', text: 'Rate exceeded' } } as const;
const answer = <T>(value: T) => ({ ok: true, value }) as const;

/** Behind the load balancer, and stopped. */
const web = (change: Partial<ServiceObserved> = {}) =>
  answer(observedService({ region: HOME, min: 0, desired: 0, running: 0, ...change }));
const orders = (change: Partial<ServiceObserved> = {}) => web({ name: 'orders', ...change });
const listener = (change: Partial<ListenerBlockState> = {}) =>
  answer({ arn: 'arn:listener', isBlocking: true, blocker: undefined, ...change });
const cron = (result: FenceObservation['workers'][number]['result'], name = 'nightly') => ({
  worker: {
    kind: 'eventbridge-rule',
    name,
    home: { name, bus: 'default' },
    standby: { name, bus: 'default' },
  } as const,
  result,
});
const inState = (state: WorkerObserved['state'], blocker?: string) =>
  answer({ state, awsState: state.toUpperCase(), ...(blocker === undefined ? {} : { blocker }) });

const OPEN = listener({ isBlocking: false });
const BARRED = listener({ isBlocking: false, blocker: 'priority 1 is taken' });
const OFF = cron(inState('disabled'), 'hourly');
const ON = cron(inState('enabled'));
const DRAINS = [web({ running: 3 }), orders()];
const DAEMON = { isDaemon: true, desired: 2, running: 2 } as const;

type Seen = Partial<FenceObservation>;
/** What is left out is seen stopped. */
const decide = (seen: Seen, scope: Partial<FenceScope> = {}) =>
  decideFence(
    { listeners: [listener()], services: [web(), orders()], workers: [OFF], ...seen },
    { ...FORCED, ...scope },
  );

test.each<[FenceState, string, Seen]>([
  ['fenced', 'everything is seen stopped', {}],
  ['fenced', 'nothing runs behind a listener that does not answer', { listeners: [SILENT] }],
  ['fenced', 'it has no services, and its listener is closed', { services: [] }],
  ['draining', 'it has no services, and its listener stays open', { services: [], listeners: [listener(), BARRED] }],
  ['unknown', 'it has no services, and its listener is not seen', { services: [], listeners: [THROTTLED] }],
  ['closed', 'only tasks behind the 503 drain', { services: DRAINS }],
  ['draining', 'tasks drain and no listener is named', { services: DRAINS, listeners: [] }],
  ['draining', 'tasks drain and one listener stays open', { services: DRAINS, listeners: [listener(), BARRED] }],
  ['draining', 'tasks and a cron are stopping', { services: DRAINS, workers: [OFF, cron(inState('changing'))] }],
  ['draining', 'a task without users drains', { services: [web(), orders({ running: 1 })] }],
  ['draining', 'a daemon runs behind the 503', { services: [web(DAEMON), orders()] }],
  ['draining', 'a cron is still changing', { workers: [OFF, cron(inState('changing'))] }],
  ['draining', 'only people can stop a cron', { workers: [OFF, cron(inState('enabled', 'another role'))] }],
  ['draining', 'a cron is being disabled', { workers: [OFF, ON] }],
  ['draining', 'a listener is being closed', { listeners: [OPEN] }],
  ['draining', 'scaling could start a task', { services: [web({ min: 1 }), orders()] }],
  ['unknown', 'one service is being stopped and one is silent', { services: [web({ desired: 2 }), SILENT] }],
  ['unknown', 'the service behind the 503 is silent', { services: [SILENT, orders()] }],
  ['unknown', 'one cron is silent', { workers: [OFF, cron(SILENT)] }],
  ['unknown', 'only an error comes back', { listeners: [], services: [THROTTLED, SILENT], workers: [] }],
  ['unknown', 'only a listener answers', { listeners: [OPEN], services: [SILENT, SILENT], workers: [] }],
  ['unknown', 'only a cron answers', { listeners: [], services: [SILENT, SILENT], workers: [ON] }],
  ['unreachable', 'nothing answers', { listeners: [SILENT], services: [SILENT, SILENT], workers: [cron(SILENT)] }],
  ['unreachable', 'it has only a listener, which is silent', { listeners: [SILENT], services: [], workers: [] }],
  ['unreachable', 'nothing was checked', { listeners: [], services: [], workers: [] }],
])('a region’s fence state is %s if %s', (fence, _, seen) => {
  expect(decide(seen).fence).toBe(fence);
  expect(v.is(FenceStateSchema, fence)).toBe(true);
  expect(isFenceConfirmed(fence)).toBe(['fenced', 'closed'].includes(fence));
});

test.each<[boolean, string, Seen]>([
  [true, 'only a listener stays open', { services: [], listeners: [BARRED] }],
  [false, 'a task runs', { services: DRAINS }],
  [false, 'a cron is not seen', { workers: [cron(SILENT)] }],
])('isEverythingStopped returns %s if %s', (isStopped, _, seen) => {
  expect(isEverythingStopped({ listeners: [], services: [web()], workers: [OFF], ...seen })).toBe(isStopped);
});

test('a region’s fence state is `unknown` while an ECS service’s desired count is above 0', () => {
  expect(decide({ services: [web({ desired: 3, running: 3 }), orders()] }, { parts: ['users'] }).fence).toBe('unknown');
});

describe('the changes of a fence', () => {
  const before = { min: 2, desired: 3, max: 12, suspended: [] };
  const serving = { listeners: [OPEN], services: [web(), orders({ ...before, running: 3 })], workers: [OFF, ON] };

  test('a fence blocks listeners, then stops services, then disables workers', () => {
    const suspended = ['DynamicScalingInSuspended', 'DynamicScalingOutSuspended', 'ScheduledScalingSuspended'];
    const after = { min: 0, desired: 0, max: 12, suspended };
    const [ecs, rule] = [
      { kind: 'ecs', name: 'orders' },
      { kind: 'eventbridge-rule', name: 'nightly' },
    ];
    expect(decide(serving).changes).toEqual([
      {
        action: { part: 'users', listener: 'arn:listener' },
        act: { kind: 'close-listener', listener: 'arn:listener' },
        change: { resource: { kind: 'listener', name: 'arn:listener' }, region: HOME, before: 'open', after: 'closed' },
      },
      {
        action: { part: 'services', service: 'orders', capacity: after },
        act: {
          kind: 'set-capacity',
          service: ecs,
          region: HOME,
          capacity: { min: 0, desired: 0, max: 12, isSuspended: true },
        },
        change: { resource: ecs, region: HOME, before, after },
      },
      {
        action: { part: 'workers', worker: 'nightly' },
        act: { kind: 'disable-worker', worker: rule, region: HOME },
        change: { resource: rule, region: HOME, before: 'ENABLED', after: 'disabled' },
      },
    ]);
  });
  test('a failback fences the standby region', () => {
    const { changes } = decide(serving, { plan: { ...FORCED.plan, from: STANDBY, to: HOME } });
    expect(changes.map(({ change }) => change.region)).toEqual([STANDBY, STANDBY, STANDBY]);
  });
  test.each(ALL_FENCE_PARTS)('a fence can be limited to its `%s` part', (part) => {
    expect(decide(serving, { parts: [part] }).changes.map(({ action }) => action.part)).toEqual([part]);
  });
  test('a fence skips resources that are stopped, changing, off limits or unreadable', () => {
    const workers = [OFF, cron(inState('changing')), cron(inState('enabled', 'another role')), cron(SILENT)];
    const seen = { listeners: [listener(), BARRED, SILENT], services: [web(DAEMON), THROTTLED], workers };
    expect(decide(seen).changes).toEqual([]);
  });
});

test('a resource counts as running until it is observed stopped', () => {
  expect(decide({}).atWork).toEqual([]);
  expect(decide({ services: [SILENT, orders({ running: 1 })] }).atWork).toEqual(['orders:1']);
  const workers = [OFF, ON, cron(inState('changing'), 'weekly'), cron(SILENT, 'yearly')];
  const services = [web({ desired: 6, running: 3 }), orders({ desired: 1 })];
  expect(decide({ listeners: [listener(), OPEN, THROTTLED], services, workers }).atWork).toEqual([
    'web:3',
    'nightly',
    'weekly',
    'yearly',
    'arn:listener',
    'throttled',
  ]);
});

describe('the fence’s summary', () => {
  const { plan: switchover } = buildPlanAndFacts('healthy', { app });
  const ofReplica = { ...switchover, database: { ...switchover.database, kind: 'rds-replica' } } as typeof switchover;

  test.each([
    ['nothing', 'a forced move', FORCED.plan],
    ['nothing', 'a planned move of a read replica', ofReplica],
    ['no worker', 'a switchover', switchover],
  ])('the fence summary says that %s runs any more after %s', (what, _, plan) => {
    expect(decide({ listeners: [] }, { plan }).detail).toBe(`${what} listed in muster.yaml runs in ${HOME} any more`);
  });
  test('the fence summary names other workloads that were not stopped', () => {
    const neighbours = ['the CronJob report'];
    expect(decide({ services: [web({ neighbours }), orders({ neighbours })] })).toMatchObject({
      fence: 'fenced',
      detail: expect.stringContaining('; NOT stopped, and may write: the CronJob report;'),
    });
  });
  test.each<[string, Seen, string[]]>([
    ['that the 503 is confirmed', {}, ['503', 'confirmed']],
    ['what drains behind the 503', { services: DRAINS }, [`users of ${HOME} get a 503`, 'draining: web 3']],
    ['that a silent region may run again', { listeners: [], services: [SILENT], workers: [] }, [`${HOME} does not`]],
    ['of the 503 before silent services', { services: [SILENT, SILENT] }, [`services of ${HOME}`, '503', 'confirmed']],
    ['that a part is not known', { services: [web(), SILENT] }, [HOME, 'not known', '503']],
    ['that the rule is missing', { listeners: [listener(), OPEN] }, ['not turned away', 'not there yet']],
    ['why no rule is possible', { listeners: [BARRED, THROTTLED] }, ['not turned away', 'priority 1', 'Rate exceeded']],
    ['that a daemon needs them', { services: [web(), orders(DAEMON)] }, [`orders 2 (${DAEMON_STOP_HINT})`]],
  ])('the fence summary tells %s', (_, seen, facts) => {
    expect(decide(seen).detail).toEqual(textContaining(...facts));
  });
  test('the fence summary lists the resources that are still running', () => {
    const workers = [OFF, ON, cron(inState('enabled', 'another role'), 'weekly'), cron(SILENT, 'yearly')];
    expect(decide({ listeners: [], services: DRAINS, workers }).detail).toBe(
      `${HOME} answers and is being stopped; still at work: web 3, nightly, weekly (another role), yearly`,
    );
    expect(decide({ listeners: [OPEN] }).detail).not.toContain('at work');
  });
});

test('a planned move reports unresponsive services without calling their region down', () => {
  const scope = { ...FORCED, plan: buildPlanAndFacts('healthy', { app }).plan };
  const { detail } = decideFence({ listeners: [], services: [SILENT], workers: [] }, scope);
  expect(detail).toBe(`the services of ${HOME} do not answer, and their tasks may still run`);
});

test.each<[FenceState, string[]]>([
  ['draining', ['app/web/1/http', 'app/web/1/https']],
  ['closed', ['app/web/1/https', 'app/api/2/https']],
])('two entrances with draining tasks are %s behind the listeners %j', (fence, listeners) => {
  expect(decide({ services: DRAINS }, { app: { ...withApiEntrance(app), fence: { listeners } } }).fence).toBe(fence);
});

test.each<[string, Seen, boolean, readonly string[]]>([
  ['a service whose stop has failed', { services: [web({ desired: 2, running: 2 }), orders()] }, true, ['web']],
  ['a worker whose stop has failed', { workers: [ON] }, true, ['nightly']],
  ['a daemon', { services: [web(), orders(DAEMON)] }, false, ['orders']],
  ['a worker with a blocker', { workers: [cron(inState('enabled', 'wrong role'))] }, false, ['nightly']],
  [
    'nothing whose stop has worked',
    { services: [web({ desired: 2, running: 2 }), orders()], workers: [ON] },
    false,
    [],
  ],
  ['no draining service, if only the listener fails', { listeners: [OPEN], services: DRAINS }, true, []],
  ['no disabled worker with a blocker', { workers: [cron(inState('disabled', 'wrong role'))] }, false, []],
])('the fence leaves running %s', (_, seen, doCallsFail, names) => {
  const observation = { listeners: [listener()], services: [web(), orders()], workers: [OFF], ...seen };
  expect(listLeftRunning(observation, doCallsFail ? decide(seen).changes : [])).toEqual(names);
});
