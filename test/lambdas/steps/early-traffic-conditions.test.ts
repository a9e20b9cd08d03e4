import { afterEach, describe, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { findEarlyTrafficBlocker, getEarlyTrafficState } from '../../../core/steps/early-traffic/early.ts';
import { earlyTraffic } from '../../../lambdas/steps/early-traffic/step.ts';
import { FAILOVER, PUT_FLAG, resource } from '../../core/acts.ts';
import {
  approvedOperation,
  config,
  HOME,
  HOME_CLUSTER,
  later,
  planned,
  STANDBY,
  STANDBY_CLUSTER,
  shop,
  termsWith,
  timed,
} from '../../core/fixture.ts';
import { type Answer, fakeAws, namesOf, no, silence } from '../aws.ts';
import { acted, ended } from './fixture.ts';
import { looking } from './observe/context.ts';

type Events = readonly ReturnType<typeof timed>[];
const plain = shop();
const { plan, facts } = planned('lost');
const lost = { plan, facts: { ...facts, writesAcross: null } };
const { context: base } = looking('early-traffic', 150);
const SILENT_HOME = { home: 'silent', silentSince: later(3) } as const;
const silent = ended('preflight', 90, 'done', SILENT_HOME);
const called = acted('promote-database', FAILOVER, 101);
const ready = [silent, called, ended('scale-out', 110)];
const led = acted('early-traffic', PUT_FLAG, 140);
const withOwnStep = (point: string) =>
  shop(config((raw) => Object.assign(raw.applications.shop, { steps: { [point]: { title: 'Pods', ask: 'Up?' } } })));
const [withCapacityStep, withReadyStep] = [withOwnStep('capacity'), withOwnStep('ready')];
const withListener = (page: boolean, app = plain): ApplicationConfig => ({
  ...app,
  listener: { arn: 'listener', activeTargetGroupArn: 'web', ...(page && { page }) },
});

const globalCluster = (clusters: readonly string[], FailoverState?: object) => {
  const GlobalClusterMembers = clusters.map((arn) => ({ DBClusterArn: arn, IsWriter: arn === HOME_CLUSTER }));
  return { DescribeGlobalClusters: { GlobalClusters: [{ Status: 'available', GlobalClusterMembers, FailoverState }] } };
};
const BOTH = [HOME_CLUSTER, STANDBY_CLUSTER];
const failingOver = (IsDataLossAllowed = true) => globalCluster(BOTH, { Status: 'failing-over', IsDataLossAllowed });
const answersWith = (Type: string) => ({
  Listeners: [{ DefaultActions: [{ Type, FixedResponseConfig: { StatusCode: '503' } }] }],
});

async function look(events: Events, answers: Readonly<Record<string, Answer>>, app = plain, from = lost) {
  const calls = fakeAws({ HeadObject: no('NotFound'), GetMetricData: {}, ...answers });
  const operation = approvedOperation(events, from, termsWith(app));
  const context = { ...base, app, operation, state: operation.steps.get('early-traffic') };
  const decision = earlyTraffic.decide(await earlyTraffic.observe(context), context);
  return { calls: namesOf(calls), decision };
}
afterEach(() => vi.restoreAllMocks());

describe('a maintenance page', () => {
  test.each([
    ['that the standby shows gets users before the database is called', answersWith('fixed-response'), 'change'],
    ['that was replaced by the application gets none', answersWith('forward'), 'wait'],
    ['that cannot be seen gets none', silence(), 'wait'],
  ])('%s', async (_, DescribeListeners, verb) => {
    const { calls, decision } = await look([silent], { DescribeListeners }, withListener(true));
    expect([calls[0], decision.do]).toEqual([`${STANDBY} DescribeListeners`, verb]);
  });
  test.each([
    ['unless muster.yaml names one', withListener(false), [silent]],
    ['once users are there', withListener(true), [silent, led]],
  ])('is not looked for %s', async (_, app, events) => {
    const { calls } = await look(events, { DescribeListeners: answersWith('fixed-response') }, app);
    expect(calls).not.toContain(`${STANDBY} DescribeListeners`);
  });
  test('lets users move before the team’s step `ready`, which they otherwise wait for', async () => {
    const page = { DescribeListeners: answersWith('fixed-response') };
    expect((await look(ready, page, withListener(true, withReadyStep))).decision.do).toBe('change');
    const { decision } = await look(ready, failingOver(), withReadyStep);
    expect(decision).toMatchObject({ outcome: 'not-needed', data: { led: false } });
    const operation = approvedOperation(ready, lost, termsWith(withReadyStep));
    expect(findEarlyTrafficBlocker(operation, SILENT_HOME)).toContain('Pods');
  });
});

describe('users follow the database', () => {
  const detach = { ...lost, plan: { ...plan, database: { ...plan.database, method: 'detach' } } } as typeof lost;
  test.each([
    ['in a failover that may lose data', lost, failingOver(), 'change'],
    ['not in one that AWS may give up', lost, failingOver(false), 'wait'],
    ['not in a failover whose target has left the global cluster', lost, globalCluster([HOME_CLUSTER]), 'wait'],
    ['in a detach once the standby has left', detach, globalCluster([HOME_CLUSTER]), 'change'],
    ['not in a detach before that', detach, globalCluster(BOTH), 'wait'],
    ['not while RDS is silent', detach, { DescribeGlobalClusters: silence() }, 'wait'],
  ])('%s', async (_, from, answers, verb) => {
    expect((await look(ready, answers, plain, from)).decision.do).toBe(verb);
  });
  test.each([
    ['runs', [], { do: 'wait', waitsForStep: true }],
    ['was skipped', [ended('own-capacity', 120, 'skipped')], { do: 'wait' }],
    ['is done', [ended('own-capacity', 120)], { do: 'change' }],
  ])('only with the team’s own capacity: its step %s', async (_, events, expected) => {
    expect((await look([...ready, ...events], failingOver(), withCapacityStep)).decision).toMatchObject(expected);
  });
  test('in a move that Muster saw and did not call', async () => {
    const data = { step: 'promote-database', writer: HOME, movement: 'moving', says: '' } as const;
    const moving = timed({ type: 'database-observed', by: 'step:promote-database', data }, 101);
    expect((await look([silent, moving, ended('scale-out', 110)], failingOver())).decision.do).toBe('change');
  });
  test('without a change if the flag stands already', async () => {
    const { decision } = await look(ready, { ...failingOver(), HeadObject: {} });
    expect(decision).toEqual({ do: 'wait', why: 'users are sent there already' });
  });
  test('and the step then waits for the result of promote-database', async () => {
    const { decision } = await look([...ready, led], { ...globalCluster(BOTH), HeadObject: {} });
    expect(decision).toMatchObject({ do: 'wait', waitsForStep: true });
  });
  test('not through a switch that cannot be moved, and people read why', async () => {
    const { blog } = base.config.applications;
    if (blog === undefined) throw new Error('muster.yaml has no application blog');
    const app = { ...plain, traffic: blog.traffic };
    const { decision } = await look(ready, { ...failingOver(), ListResourceRecordSets: silence() }, app);
    expect(decision).toEqual({ do: 'wait', why: expect.stringContaining('Route 53 does not answer') });
  });
});

describe('a sign of life at home', () => {
  test.each([
    [2, undefined],
    [3, undefined],
    [4, `${HOME} has answered meanwhile`],
  ])('at second %i counts only after the silence began, at second 3', (seconds, blocker) => {
    const operation = approvedOperation(ready, lost);
    const home = { ...operation.home, answeredAt: later(seconds) };
    expect(findEarlyTrafficBlocker({ ...operation, home }, SILENT_HOME)).toBe(blocker);
  });
  test('does not end the step once users were moved: it has to see whether Aurora gives up', async () => {
    const data = { verdict: 'healthy', says: '' } as const;
    const answered = timed({ type: 'home-observed', by: 'reconciler', data }, 145);
    const { calls, decision } = await look([...ready, led, answered], { ...failingOver(), HeadObject: {} });
    expect(decision.do).toBe('wait');
    expect(calls).not.toContain(`${STANDBY} GetMetricData`);
  });
});

describe('users who were moved early', () => {
  const moved = (name: string) =>
    acted('early-traffic', PUT_FLAG, 130, { resource: resource(name), region: STANDBY, before: '', after: '' });
  const adjustments = (names: readonly string[]) => ({
    done: names.map((name) => ({ resource: resource(name), region: STANDBY, value: 'absent' })),
    left: [],
  });
  const undone = (...names: string[]) => timed({ type: 'operation-undone', by: 'x', data: adjustments(names) }, 300);
  const restored = (...names: string[]) => timed({ type: 'home-restored', by: 'x', data: adjustments(names) }, 310);
  const both = [moved('record a'), moved('record b')];
  test.each<readonly [string, Events, ReturnType<typeof getEarlyTrafficState>]>([
    ['are away while one change stands', [...both, undone('record a')], 'away'],
    ['are away after a change that the ledger does not describe', [led, undone('record a')], 'away'],
    ['are home once all is undone, by whoever', [...both, undone('record a'), restored('record b')], 'home-again'],
    ['are left to switch-traffic once it has begun', [...both, acted('switch-traffic', PUT_FLAG, 200)], undefined],
  ])('%s', (_, events, state) => {
    expect(getEarlyTrafficState(approvedOperation(events, lost))).toBe(state);
  });
});
