import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type GoalObservation, observeGoal } from '../../../lambdas/steps/goal-state.ts';
import { eventAt, getShop, HOME_CLUSTER, STANDBY_CLUSTER } from '../../core/fixture.ts';
import { textContaining } from '../../core/text-containing.ts';
import { clientError, type FakeAwsAnswer, fakeAws, listCallNames, timeoutError } from '../aws.ts';
import { fakeNetwork, stubNetwork } from '../web.ts';
import { stepDone } from './fixture.ts';
import { buildObserveContext } from './observe-context.ts';

const IP = { home: '192.0.2.1', standby: '203.0.113.1' };
/** Routes the users of both applications there. */
const led = (where: 'home' | 'standby' | Error): void => {
  fakeNetwork.resolve = (_, name) => {
    if (name.endsWith('.example.com')) return where instanceof Error ? where : [IP[where]];
    return [name.includes('-usw2.') ? IP.standby : IP.home];
  };
};
beforeEach(() => {
  led('standby');
  stubNetwork();
});
afterEach(() => vi.restoreAllMocks());

describe('the final check of the goal state', () => {
  const listener = { arn: 'arn:l', activeTargetGroupArn: 'arn:active' };
  const worker = {
    kind: 'eventbridge-rule',
    name: 'nightly',
    home: { name: 'n1', bus: 'default' },
    standby: { name: 'n2', bus: 'default' },
  } as const;
  const app = {
    ...getShop(),
    listener,
    workers: [worker],
    traffic: { ...getShop().traffic, names: ['www.shop.example.com'] },
  };
  const done = ['promote-database', 'scale-out', 'switch-listener'] as const;
  const everything = [
    ...done.map((step) => stepDone(step, 90)),
    stepDone('switch-workers', 90, 'done', { stranded: [], idle: [] }),
    stepDone('switch-traffic', 90, 'done', { pinned: false }),
  ];
  const WELL: Readonly<Record<string, FakeAwsAnswer>> = {
    DescribeGlobalClusters: {
      GlobalClusters: [
        { Status: 'available', GlobalClusterMembers: [{ DBClusterArn: STANDBY_CLUSTER, IsWriter: true }] },
      ],
    },
    DescribeDBClusters: {
      DBClusters: [{ DBClusterArn: STANDBY_CLUSTER, Status: 'available', GlobalClusterIdentifier: 'shop' }],
    },
    DescribeDBInstances: {},
    GetMetricData: {},
    DescribeListeners: { Listeners: [{ DefaultActions: [{ Type: 'forward', TargetGroupArn: 'arn:active' }] }] },
    DescribeRule: { State: 'ENABLED' },
    HeadObject: {},
    DescribeServices: { services: [{ status: 'ACTIVE', desiredCount: 6, runningCount: 6 }] },
    DescribeScalableTargets: { ScalableTargets: [{ MinCapacity: 6, MaxCapacity: 24 }] },
    DescribeTargetHealth: {},
  };
  const look = async (
    answers: Readonly<Record<string, FakeAwsAnswer>> = {},
    events = everything,
  ): Promise<GoalObservation & { calls: string[] }> => {
    const calls = fakeAws({ ...WELL, ...answers });
    const seen = await observeGoal(buildObserveContext('verify', 200, { app, events }).context, 'each');
    return { ...seen, calls: listCallNames(calls) };
  };

  test('finds no regression when every resource is in its target state', async () => {
    expect(await look()).toMatchObject({
      regressions: [],
      uncheckedParts: [],
      scaleInCauses: {},
      services: [{ known: true }, { known: true }],
    });
  });
  test.each<[string, Readonly<Record<string, FakeAwsAnswer>>, RegExp]>([
    [
      'the writer',
      {
        DescribeGlobalClusters: {
          GlobalClusters: [
            {
              Status: 'available',
              GlobalClusterMembers: [{ DBClusterArn: HOME_CLUSTER, IsWriter: true }, { DBClusterArn: STANDBY_CLUSTER }],
            },
          ],
        },
      },
      /shop-use1/,
    ],
    [
      'the listener',
      {
        DescribeListeners: {
          Listeners: [{ DefaultActions: [{ Type: 'fixed-response', FixedResponseConfig: { StatusCode: '503' } }] }],
        },
      },
      /arn:l.*503/,
    ],
    ['a worker', { DescribeRule: { State: 'DISABLED' } }, /nightly.*DISABLED/],
    ['the flag', { HeadObject: clientError('NotFound') }, /s3:\/\/muster-flag-usw2\/shop\/standby-is-active/],
  ])('reports one regression when %s has reverted', async (_, answers, said) => {
    const { regressions, uncheckedParts: unobservedNotes } = await look(answers);
    expect(regressions).toEqual([expect.stringMatching(said)]);
    expect(unobservedNotes).toEqual([]);
  });
  test('a host name that points home again is reported by name', async () => {
    const well = fakeNetwork.resolve;
    fakeNetwork.resolve = (resolver, name, type) =>
      name === 'www.shop.example.com' ? [IP.home] : well(resolver, name, type);
    expect((await look()).regressions).toEqual([textContaining('shop.example.com, www.shop.example.com')]);
  });
  test.each<[string, string, Readonly<Record<string, FakeAwsAnswer>>]>([
    ['the writer', 'writer', { DescribeGlobalClusters: timeoutError() }],
    ['the writer, by its own cluster', 'writer', { DescribeDBClusters: timeoutError() }],
    ['the listener', 'listener', { DescribeListeners: timeoutError() }],
    ['a worker', 'nightly', { DescribeRule: timeoutError() }],
    ['the flag', 'flag', { HeadObject: timeoutError() }],
  ])('reports %s as unknown if it cannot be observed', async (_, said, answers) => {
    const { regressions, uncheckedParts: unobservedNotes } = await look(answers);
    expect([regressions, unobservedNotes]).toEqual([[], [expect.stringContaining(said)]]);
  });
  test('marks DNS as unchecked when no resolver answers', async () => {
    led(new Error('SERVFAIL'));
    const { regressions, uncheckedParts: unobservedNotes } = await look();
    expect([regressions, unobservedNotes]).toEqual([[], [expect.any(String)]]);
  });
  test('does not check resources whose steps were skipped or never ran', async () => {
    const skipped = [...done, 'switch-workers', 'switch-traffic'].map((step) =>
      stepDone(step as 'scale-out', 90, 'skipped'),
    );
    for (const events of [[], skipped]) {
      expect(await look({}, events)).toEqual({
        services: [],
        scaleInCauses: {},
        regressions: [],
        uncheckedParts: [],
        calls: [],
      });
    }
  });
  test('does not check a worker that switch-workers left disabled', async () => {
    const idle = [
      stepDone('switch-workers', 90, 'unconfirmed', { stranded: [], idle: [{ worker: 'nightly', why: 'barred' }] }),
    ];
    expect(await look({ DescribeRule: { State: 'DISABLED' } }, idle)).toMatchObject({ regressions: [], calls: [] });
  });
  test('accepts a missing S3 flag when the health check is forced unhealthy', async () => {
    const pinned = [stepDone('switch-traffic', 90, 'done', { pinned: true })];
    expect((await look({ HeadObject: clientError('NotFound') }, pinned)).regressions).toEqual([]);
  });
  test('looks up scaling activities since scale-out only when capacity is missing', async () => {
    expect((await look()).calls).not.toContain('us-west-2 DescribeScalingActivities');
    const activity = (seconds: number) => ({
      ScalingActivities: [
        {
          StartTime: new Date(Date.parse('2026-11-20T23:14:00.000Z') + seconds * 1000),
          Cause: 'scheduled action nightly',
        },
      ],
    });
    const less = { DescribeServices: { services: [{ status: 'ACTIVE', desiredCount: 1, runningCount: 1 }] } };
    const began = eventAt(
      { type: 'step-started', by: 'step:scale-out', data: { step: 'scale-out', region: 'us-west-2' } },
      80,
    );
    expect(
      (await look({ ...less, DescribeScalingActivities: activity(100) }, [began, ...everything])).scaleInCauses,
    ).toEqual({ web: 'scheduled action nightly', orders: 'scheduled action nightly' });
    expect(
      (await look({ ...less, DescribeScalingActivities: activity(79) }, [began, ...everything])).scaleInCauses,
    ).toEqual({});
    expect(
      (await look({ ...less, DescribeScalingActivities: timeoutError() }, [began, ...everything])).scaleInCauses,
    ).toEqual({});
  });
});
