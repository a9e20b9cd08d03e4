import { describe, expect, test } from 'vitest';
import type { Adjustment, FailedAdjustment } from '../../../../core/aws/changes.ts';
import type { MoveOperation, Operation } from '../../../../core/operation/operation.ts';
import { formatLocations } from '../../../../core/slack/messages/state.ts';
import { findUnmetEarlyTrafficCondition, hasAwsCancelledMove } from '../../../../core/steps/early-traffic/early.ts';
import { stepActing } from '../../../lambdas/steps/fixture.ts';
import { PUT_FLAG, parseResource } from '../../acts.ts';
import {
  approvedOperation,
  buildPlanAndFacts,
  eventAt,
  HOME,
  listMembers,
  STANDBY,
  STANDBY_CLUSTER,
  timeAt,
} from '../../fixture.ts';

const lost = buildPlanAndFacts('lost');
const scaled = eventAt(
  { type: 'step-done', by: 'step:scale-out', data: { step: 'scale-out', outcome: 'done', detail: 'up' } },
  120,
);
const operation = (change: Partial<Operation> = {}): Operation => ({
  ...approvedOperation([scaled], lost),
  facts: { ...lost.facts, writesAcross: null },
  ...change,
});
const silent = { home: 'silent', silentSince: timeAt(3) } as const;
const failingOver = {
  status: 'failing-over',
  members: listMembers('home'),
  failover: { status: 'failing-over', toArn: STANDBY_CLUSTER, dataLossAllowed: true },
};
const detaching = operation({
  plan: { ...lost.plan, database: { ...lost.plan.database, method: 'detach' } as Operation['plan']['database'] },
});
const facts = (change: Partial<Operation['facts']>) => operation({ facts: { ...operation().facts, ...change } });

describe('switching traffic before the database move finishes', () => {
  test('a planned move switches traffic early once Aurora is switching over, if that saves time', () => {
    const { plan, facts: seen } = buildPlanAndFacts('healthy');
    const moving = { ...operation(), plan, facts: { ...seen, writesAcross: null } };
    const over = { status: 'switching-over', members: listMembers('home') };
    const at = (status: string) => ({ ...over, failover: { status, toArn: STANDBY_CLUSTER, dataLossAllowed: false } });
    expect(findUnmetEarlyTrafficCondition(moving, undefined, at('switching-over'))).toBeUndefined();
    expect(findUnmetEarlyTrafficCondition(moving, undefined, at('pending'))).toBeDefined();
    expect(
      findUnmetEarlyTrafficCondition({ ...moving, steps: new Map() }, undefined, at('switching-over')),
    ).toBeDefined();
    const anywhere = { ...moving, facts: { ...seen, writesAcross: 'the global writer endpoint' } };
    expect(findUnmetEarlyTrafficCondition(anywhere, undefined, at('switching-over'))).toBeDefined();
  });
  test('traffic switches early when home is down, Aurora is failing over and the standby is scaled up', () => {
    expect(findUnmetEarlyTrafficCondition(operation(), silent, failingOver)).toBeUndefined();
  });

  test('traffic switches immediately when home is down and the standby shows a maintenance page', () => {
    const writes = { ...facts({ writesAcross: 'the global writer endpoint' }), steps: new Map() };
    expect(findUnmetEarlyTrafficCondition(writes, silent, undefined, true)).toBeUndefined();
    expect(findUnmetEarlyTrafficCondition(writes, undefined, undefined, true)).toBeDefined();
    expect(findUnmetEarlyTrafficCondition(facts({ verdict: 'impaired' }), silent, undefined, true)).toBeDefined();
  });

  test.each<readonly [string, string | undefined]>([
    [
      'home was not lost in the plan',
      findUnmetEarlyTrafficCondition(facts({ verdict: 'impaired' }), silent, failingOver),
    ],
    [
      'home answered after the approval',
      findUnmetEarlyTrafficCondition(operation(), { home: 'answered', silentSince: null }, failingOver),
    ],
    ['home was not checked after the approval', findUnmetEarlyTrafficCondition(operation(), undefined, failingOver)],
    [
      'home has answered since',
      findUnmetEarlyTrafficCondition(
        operation({ home: { ...operation().home, answeredAt: timeAt(60) } }),
        silent,
        failingOver,
      ),
    ],
    [
      'the standby may write to the old writer',
      findUnmetEarlyTrafficCondition(facts({ writesAcross: 'write forwarding' }), silent, failingOver),
    ],
    [
      'the standby has no capacity',
      findUnmetEarlyTrafficCondition({ ...operation(), steps: new Map() }, silent, failingOver),
    ],
    ['the database was not seen', findUnmetEarlyTrafficCondition(operation(), silent, undefined)],
    [
      'nothing is under way',
      findUnmetEarlyTrafficCondition(operation(), silent, { status: 'available', members: listMembers('home') }),
    ],
    [
      'what AWS took is still being verified',
      findUnmetEarlyTrafficCondition(operation(), silent, {
        ...failingOver,
        failover: { status: 'pending', dataLossAllowed: true },
      }),
    ],
    [
      'AWS is giving it up',
      findUnmetEarlyTrafficCondition(operation(), silent, {
        ...failingOver,
        failover: { status: 'cancelling', dataLossAllowed: true },
      }),
    ],
    [
      'it is a switchover, which loses nothing and may be given up',
      findUnmetEarlyTrafficCondition(operation(), silent, {
        ...failingOver,
        failover: { status: 'failing-over', dataLossAllowed: false },
      }),
    ],
    [
      'AWS does not say whether data may be lost',
      findUnmetEarlyTrafficCondition(operation(), silent, { ...failingOver, failover: { status: 'failing-over' } }),
    ],
    [
      'the standby to be detached is still a member',
      findUnmetEarlyTrafficCondition(detaching, silent, { status: 'available', members: listMembers('home') }),
    ],
  ])('traffic does not switch early if %s', (_, missing) => {
    expect(missing).toMatch(/.{10,}/);
  });

  test('a detach switches traffic early once the standby has left the global cluster', () => {
    const left = listMembers('home').filter(({ clusterArn }) => clusterArn !== STANDBY_CLUSTER);
    expect(findUnmetEarlyTrafficCondition(detaching, silent, { status: 'available', members: left })).toBeUndefined();
  });

  test('traffic does not switch early if the scale-out was skipped', () => {
    const steps = new Map(operation().steps);
    const scaleOut = steps.get('scale-out');
    if (scaleOut !== undefined) steps.set('scale-out', { ...scaleOut, outcome: 'skipped' });
    expect(findUnmetEarlyTrafficCondition(operation({ steps }), silent, failingOver)).toBeDefined();
  });
});

describe('the location of users who were moved early', () => {
  const change = {
    resource: parseResource('flag s3://flags/shop'),
    region: STANDBY,
    before: 'absent',
    after: 'present',
  };
  const led = stepActing('early-traffic', PUT_FLAG, 130, change);
  const undone = (done: readonly Adjustment[], left: readonly FailedAdjustment[]) =>
    eventAt({ type: 'operation-undone', by: 'step:close', data: { done, left } }, 300);
  const back = { resource: change.resource, region: STANDBY, value: 'absent' };
  test('reports users in the standby after an early traffic switch until the S3 flag is removed', () => {
    const where = (...events: Parameters<typeof approvedOperation>[0] & object) =>
      formatLocations(approvedOperation([scaled, ...events], lost) as MoveOperation).traffic;
    expect(where()).toMatch(/^us-east-1/);
    expect(where(led)).toMatch(/^us-west-2/);
    expect(where(led, undone([], [{ ...back, why: { code: 'silent', says: 'no answer' } }]))).toMatch(/^us-west-2/);
    expect(where(led, undone([back], []))).toMatch(/^us-east-1/);
  });
});

describe('a move that Aurora cancels', () => {
  const back = { status: 'available', members: listMembers('home') };
  const seen = (movement: 'settled' | 'moving', writer: string, seconds: number): Operation =>
    operation({
      database: {
        step: 'promote-database',
        movement,
        writer,
        says: '',
        at: timeAt(seconds),
        previousMovement: 'cancelling',
      },
    });
  const now_ms = Date.parse(timeAt(210));

  test('detects that Aurora cancelled a move after two checks some seconds apart', () => {
    expect(hasAwsCancelledMove(seen('settled', HOME, 200), back, now_ms)).toBe(true);
    expect(hasAwsCancelledMove(seen('settled', HOME, 208), back, now_ms)).toBe(false);
  });

  test.each([
    ['it is under way', seen('moving', HOME, 200), back],
    ['the writer has moved', seen('settled', STANDBY, 200), back],
    ['no earlier check exists', operation(), back],
    ['the second check sees nothing', seen('settled', HOME, 200), undefined],
    ['the second check sees another status', seen('settled', HOME, 200), { ...back, status: 'failing-over' }],
    ['the second check sees another writer', seen('settled', HOME, 200), { ...back, members: listMembers('standby') }],
  ])('does not treat a database move as cancelled if %s', (_, of, look) => {
    expect(hasAwsCancelledMove(of, look, now_ms)).toBe(false);
  });
});
