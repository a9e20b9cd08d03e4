import { describe, expect, test } from 'vitest';
import { preflight } from '../../../core/steps/preflight/definition.ts';
import type { StepContext } from '../../../lambdas/engine/runner/step.ts';
import { decideEarlyTraffic, type EarlyTrafficObservation } from '../../../lambdas/steps/early-traffic/step.ts';
import { toStepChange } from '../../../lambdas/steps/switch-traffic/move.ts';
import { PUT_FLAG } from '../../core/acts.ts';
import { HOME, later, members, planned, STANDBY_CLUSTER, timed } from '../../core/fixture.ts';
import { acted, actsIn, contextOf, ended } from './fixture.ts';
import { switchChange } from './switch-change.ts';

const plannedLost = planned('lost');
const lost = { ...plannedLost, facts: { ...plannedLost.facts, writesAcross: null } };
const silent = ended(preflight.id, 90, 'done', { home: 'silent', silentSince: later(3) });
const scaled = ended('scale-out', 110);
const lead = toStepChange(switchChange(PUT_FLAG));
const led = acted('early-traffic', PUT_FLAG, 130);
const failingOver = {
  status: 'failing-over',
  members: members('home'),
  failover: { status: 'failing-over', toArn: STANDBY_CLUSTER, dataLossAllowed: true },
};
const settled = { status: 'available', members: members('home') };
const gaveUp = timed(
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
const decide = (of: EarlyTrafficObservation, events: readonly ReturnType<typeof timed>[], seconds = 150) =>
  decideEarlyTraffic(of, contextOf('early-traffic', seconds, { from: lost, events }) as StepContext);

describe('users are moved to the standby while Aurora works', () => {
  test('once its conditions hold, and not before', () => {
    expect(actsIn(decide(seen({ pendingChanges: [lead] }), [silent, scaled]))).toEqual([PUT_FLAG]);
    expect(decide(seen({ pendingChanges: [lead], membership: settled }), [silent, scaled]).do).toBe('wait');
    expect(decide(seen({ pendingChanges: [lead] }), [silent]).do).toBe('wait');
  });

  test('a change without effect is made again', () => {
    expect(actsIn(decide(seen({ pendingChanges: [lead] }), [silent, scaled, led]))).toEqual([PUT_FLAG]);
  });

  test('the step runs until Aurora has ended, and says that users were moved', () => {
    expect(decide(seen({}), [silent, scaled, led]).do).toBe('wait');
    expect(decide(seen({}), [silent, scaled, led, ended('promote-database', 140)])).toMatchObject({
      do: 'done',
      outcome: 'done',
      data: { led: true },
    });
  });

  test('each poll reads the ledger only while the step waits for another step', () => {
    const forStep = (of: Partial<EarlyTrafficObservation>, events: readonly ReturnType<typeof timed>[]): boolean =>
      'waitsForStep' in decide(seen(of), events);
    // Aurora is at work, and no event in the ledger ends that.
    expect(forStep({}, [silent, scaled, led])).toBe(false);
    expect(forStep({ membership: { ...failingOver, members: members('standby') } }, [silent, scaled, led])).toBe(true);
    expect(forStep({ membership: settled }, [silent, scaled, led])).toBe(true);
    expect(forStep({ pendingChanges: [lead] }, [silent])).toBe(true);
  });

  test('no user is moved if the writer was there first, or if home was not silent twice', () => {
    expect(decide(seen({ pendingChanges: [lead] }), [silent, scaled, ended('promote-database', 140)])).toMatchObject({
      outcome: 'not-needed',
      data: { led: false },
    });
    const answered = ended(preflight.id, 90, 'done', { home: 'answered', silentSince: null });
    expect(decide(seen({ pendingChanges: [lead] }), [answered, scaled])).toMatchObject({ outcome: 'not-needed' });
  });

  test('a record that cannot be moved delays nothing: switch-traffic moves it', () => {
    expect(decide(seen({ fault: 'a failover pair' }), [silent, scaled])).toMatchObject({ do: 'wait' });
  });
});

describe('a move that Aurora cancels', () => {
  test('fails the step, and names the location of writer and users', () => {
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
    ['if the writer has moved', { ...settled, members: members('standby') }, 230],
    ['while AWS shows an unknown state', { ...settled, failover: { status: 'checking' } }, 230],
  ])('is not believed %s', (_, membership, seconds) => {
    const events = [silent, scaled, led, gaveUp];
    expect(decide(seen({ membership }), events, seconds).do).toBe('wait');
  });

  const asked = { askedBy: 'step:promote-database', plan: lost.plan, decision: undefined };
  const decided = (outcome: string) => ({ ...asked, decision: { outcome, by: [], at: later(190) } });
  const promotion = (change: object) => ({ promotion: change });
  const calledAt = (seconds: number) => promotion({ acts: [{ noReturn: true, acceptedAt: later(seconds) }] });
  const whilePlanned = { plan: planned('healthy').plan };
  const homeLost = { ...whilePlanned, lostRegion: { region: HOME, since: later(150) } };
  test.each<readonly [string, object, { promotion?: object; [field: string]: unknown }, string]>([
    ['keeps users there while home is lost and people are asked to force it', asked, homeLost, 'wait'],
    ['keeps users there while home is lost and people are asked about the detach', asked, {}, 'wait'],
    ['keeps users there until the approved forced move is called', decided('approved'), {}, 'wait'],
    ['keeps users there until RDS shows that call', decided('approved'), calledAt(230), 'wait'],
    ['leads users back to a home that answers, although people are asked', asked, whilePlanned, 'done'],
    ['leads users back if people declined to force it', decided('declined'), {}, 'done'],
    ['leads users back if the forced move is paused', decided('approved'), promotion({ status: 'paused' }), 'done'],
    ['leads users back if it was the forced move', decided('approved'), calledAt(192), 'done'],
  ])('%s', (_, round, { promotion, ...change }, expected) => {
    const context = contextOf('early-traffic', 235, { from: lost, events: [silent, scaled, led, gaveUp] });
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

  test('changes nothing if no user was moved', () => {
    expect(decide(seen({ membership: settled }), [silent, scaled, gaveUp], 235).do).toBe('wait');
  });
});
