import { describe, expect, test } from 'vitest';
import { preflight } from '../../../../core/steps/preflight/definition.ts';
import type { StepContext } from '../../../../lambdas/runner/step.ts';
import { decideEarlyTraffic, type EarlyTrafficObservation } from '../../../../lambdas/steps/early-traffic/step.ts';
import { toStepChange } from '../../../../lambdas/steps/switch-traffic/move.ts';
import { PUT_FLAG } from '../../../core/acts.ts';
import { buildPlanAndFacts, eventAt, HOME, listMembers, STANDBY_CLUSTER, timeAt } from '../../../core/fixture.ts';
import { buildStepContext, listDecidedActs, stepActing, stepDone } from '../fixture.ts';
import { switchChange } from '../switch-change.ts';

const plannedLost = buildPlanAndFacts('lost');
const lost = { ...plannedLost, facts: { ...plannedLost.facts, writesAcross: null } };
const silent = stepDone(preflight.id, 90, 'done', { home: 'silent', silentSince: timeAt(3) });
const scaled = stepDone('scale-out', 110);
const lead = toStepChange(switchChange(PUT_FLAG));
const led = stepActing('early-traffic', PUT_FLAG, 130);
const failingOver = {
  status: 'failing-over',
  members: listMembers('home'),
  failover: { status: 'failing-over', toArn: STANDBY_CLUSTER, dataLossAllowed: true },
};
const settled = { status: 'available', members: listMembers('home') };
const gaveUp = eventAt(
  {
    type: 'database-observed',
    by: 'step:promote-database',
    data: { step: 'promote-database', writer: HOME, movement: 'settled', says: 'it was given up' },
  },
  200,
);
const seen = (change: Partial<EarlyTrafficObservation>): EarlyTrafficObservation => ({
  membership: failingOver,
  pendingChanges: [],
  fault: undefined,
  ...change,
});
const decide = (of: EarlyTrafficObservation, events: readonly ReturnType<typeof eventAt>[], seconds = 150) =>
  decideEarlyTraffic(of, buildStepContext('early-traffic', seconds, { from: lost, events }) as StepContext);

describe('early-traffic during an Aurora failover', () => {
  test('moves users once the standby is scaled out and Aurora is failing over', () => {
    expect(listDecidedActs(decide(seen({ pendingChanges: [lead] }), [silent, scaled]))).toEqual([PUT_FLAG]);
    expect(decide(seen({ pendingChanges: [lead], membership: settled }), [silent, scaled]).do).toBe('wait');
    expect(decide(seen({ pendingChanges: [lead] }), [silent]).do).toBe('wait');
  });

  test('writes the S3 flag again when the first write had no effect', () => {
    expect(listDecidedActs(decide(seen({ pendingChanges: [lead] }), [silent, scaled, led]))).toEqual([PUT_FLAG]);
  });

  test('early-traffic finishes only after the database promotion has ended', () => {
    expect(decide(seen({}), [silent, scaled, led]).do).toBe('wait');
    expect(decide(seen({}), [silent, scaled, led, stepDone('promote-database', 140)])).toMatchObject({
      do: 'done',
      outcome: 'done',
      data: { led: true },
    });
  });

  test('distinguishes waiting for another step from waiting for Aurora', () => {
    const forStep = (of: Partial<EarlyTrafficObservation>, events: readonly ReturnType<typeof eventAt>[]): boolean =>
      'waitsForStep' in decide(seen(of), events);
    // Aurora is at work, and no event in the ledger ends that.
    expect(forStep({}, [silent, scaled, led])).toBe(false);
    expect(forStep({ membership: { ...failingOver, members: listMembers('standby') } }, [silent, scaled, led])).toBe(
      true,
    );
    expect(forStep({ membership: settled }, [silent, scaled, led])).toBe(true);
    expect(forStep({ pendingChanges: [lead] }, [silent])).toBe(true);
  });

  test('skips early traffic when the promotion has finished or home answered preflight', () => {
    expect(decide(seen({ pendingChanges: [lead] }), [silent, scaled, stepDone('promote-database', 140)])).toMatchObject(
      {
        outcome: 'not-needed',
        data: { led: false },
      },
    );
    const answered = stepDone(preflight.id, 90, 'done', { home: 'answered', silentSince: null });
    expect(decide(seen({ pendingChanges: [lead] }), [answered, scaled])).toMatchObject({ outcome: 'not-needed' });
  });

  test('early-traffic waits without failing when a DNS record cannot be moved', () => {
    expect(decide(seen({ fault: 'a failover pair' }), [silent, scaled])).toMatchObject({ do: 'wait' });
  });
});

describe('a move that Aurora cancels', () => {
  test('early-traffic fails when Aurora cancels the failover after users were moved', () => {
    const events = [silent, scaled, led, gaveUp];
    expect(decide(seen({ membership: settled }), events, 235)).toMatchObject({
      do: 'done',
      outcome: 'failed',
      detail: expect.stringContaining('us-east-1'),
      data: { led: false },
    });
  });

  test.each([
    ['in checks within half a minute, which may show an old state', settled, 229],
    ['if the writer has moved', { ...settled, members: listMembers('standby') }, 230],
    ['while AWS shows an unknown state', { ...settled, failover: { status: 'checking' } }, 230],
  ])('does not treat the failover as cancelled %s', (_, membership, seconds) => {
    const events = [silent, scaled, led, gaveUp];
    expect(decide(seen({ membership }), events, seconds).do).toBe('wait');
  });

  const asked = { askedBy: 'step:promote-database', plan: lost.plan, decision: undefined };
  const decided = (outcome: string) => ({ ...asked, decision: { outcome, by: [], at: timeAt(190) } });
  const promotion = (change: object) => ({ promotion: change });
  const calledAt = (seconds: number) => promotion({ acts: [{ noReturn: true, acceptedAt: timeAt(seconds) }] });
  const whilePlanned = { plan: buildPlanAndFacts('healthy').plan };
  const homeLost = { ...whilePlanned, lostRegion: { region: HOME, since: timeAt(150) } };
  test.each<readonly [string, object, { promotion?: object; [field: string]: unknown }, string]>([
    ['keeps users in the standby while a failover awaits approval', asked, homeLost, 'wait'],
    ['keeps users in the standby while a detach awaits approval', asked, {}, 'wait'],
    ['keeps users in the standby until the approved fallback is called', decided('approved'), {}, 'wait'],
    ['keeps users in the standby until RDS shows the fallback', decided('approved'), calledAt(230), 'wait'],
    ['sends users back to a reachable home despite a pending request', asked, whilePlanned, 'done'],
    ['sends users back if the fallback was declined', decided('declined'), {}, 'done'],
    ['leads users back if the forced move is paused', decided('approved'), promotion({ status: 'paused' }), 'done'],
    ['leads users back if it was the forced move', decided('approved'), calledAt(192), 'done'],
  ])('after Aurora cancels a move, early-traffic %s', (_, round, { promotion, ...change }, expected) => {
    const context = buildStepContext('early-traffic', 235, { from: lost, events: [silent, scaled, led, gaveUp] });
    const { rounds, steps } = context.operation;
    const operation = {
      ...context.operation,
      ...change,
      rounds: [...rounds, { ...rounds[0], round: 2, ...round }],
      steps: new Map<string, object>([...steps, ['promote-database', { status: 'running', acts: [], ...promotion }]]),
    };
    const decision = decideEarlyTraffic(seen({ membership: settled }), {
      ...context,
      operation,
    } as unknown as StepContext);
    expect(decision.do).toBe(expected);
  });

  test('a cancelled failover does not fail early-traffic when no users were moved', () => {
    expect(decide(seen({ membership: settled }), [silent, scaled, gaveUp], 235).do).toBe('wait');
  });
});
