import { describe, expect, test } from 'vitest';
import { known } from '../../../../core/base/observed.ts';
import type { NewEvent } from '../../../../core/events/events.ts';
import { decidePromotion } from '../../../../lambdas/steps/promote-database/step.ts';
import { FAILOVER } from '../../../core/acts.ts';
import { eventAt, HOME, observedDatabase, STANDBY, STANDBY_CLUSTER, timeAt } from '../../../core/fixture.ts';
import { textContaining } from '../../../core/text-containing.ts';
import { listActingEvents, listDecidedActs } from '../fixture.ts';
import { at, callAcceptedAt, databaseObservedAt, resumed, WRITER_AT_HOME, WRITER_IN_STANDBY } from '../promotion.ts';

describe('a failover that AWS accepted', () => {
  const first = decidePromotion(WRITER_AT_HOME, at(100));
  const events = [
    ...listActingEvents('promote-database', first, 100),
    callAcceptedAt(FAILOVER, 101, { copiedUntil: timeAt(90) }),
  ];
  const moving = known(
    observedDatabase({ status: 'available', failover: { status: 'pending', toArn: STANDBY_CLUSTER } }),
  );
  const cancelling = known(observedDatabase({ failover: { status: 'cancelling' } }));

  test('waits for a pending failover while the global cluster reports `available`', () => {
    expect(decidePromotion(moving, at(130, events)).do).toBe('wait');
    expect(decidePromotion(moving, at(600, events)).do).toBe('wait');
  });
  test('pauses when an accepted failover shows no progress for two minutes', () => {
    expect(decidePromotion(WRITER_AT_HOME, at(220, events)).do).toBe('wait');
    expect(decidePromotion(WRITER_AT_HOME, at(221, events))).toMatchObject({ do: 'pause', cancelled: FAILOVER });
  });
  test.each([
    ['an unknown FailoverState', { failover: { status: 'checking', toArn: STANDBY_CLUSTER } }],
    ['another status of the global cluster', { status: 'modifying' }],
  ])('waits ten minutes before proposing a detach while AWS shows %s', (_, more) => {
    const odd = known(observedDatabase(more));
    const until = [...events, databaseObservedAt(HOME, 'moving', 105), databaseObservedAt(HOME, 'settled', 110)];
    for (const seconds of [112, 300, 700]) expect(decidePromotion(odd, at(seconds, until)).do).toBe('wait');
    expect(decidePromotion(odd, at(701, until))).toMatchObject({ do: 'ask', plan: { database: { method: 'detach' } } });
  });
  test('pauses with Retry and Abort when AWS cancels an accepted failover', () => {
    const until = [...events, databaseObservedAt(HOME, 'moving', 105), databaseObservedAt(HOME, 'cancelling', 130)];
    expect(decidePromotion(cancelling, at(140, until)).do).toBe('wait');
    const back = [...until, databaseObservedAt(HOME, 'settled', 150)];
    expect(decidePromotion(WRITER_AT_HOME, at(151, back)).do).toBe('wait');
    const said = decidePromotion(WRITER_AT_HOME, at(156, back));
    expect(said).toMatchObject({
      do: 'pause',
      cancelled: FAILOVER,
      why: textContaining('us-east-1', 'Retry', 'Abort'),
    });
  });
  test('repeats a cancelled failover only after Retry', () => {
    const given: NewEvent = {
      type: 'step-cancelled',
      by: 'step:promote-database',
      data: { step: 'promote-database', act: FAILOVER, why: 'AWS gave it up' },
    };
    const called = eventAt(
      {
        type: 'step-acting',
        by: 'step:promote-database',
        data: { step: 'promote-database', act: FAILOVER, noReturn: true },
      },
      100,
    );
    const open = [called, callAcceptedAt(FAILOVER, 101), eventAt(given, 160)];
    expect(at(160, [called]).operation.noReturn).toMatchObject({ how: 'called', act: FAILOVER });
    expect(at(160, open).operation.noReturn).toBeUndefined();
    expect(decidePromotion(WRITER_AT_HOME, at(161, open)).do).toBe('pause');
    expect(listDecidedActs(decidePromotion(WRITER_AT_HOME, at(200, [...open, resumed(190)])))).toEqual([FAILOVER]);
  });
  test('proposes a detach when a failover hangs for ten minutes', () => {
    const hanging = known(observedDatabase({ status: 'failing-over', failover: { status: 'failing-over' } }));
    expect(decidePromotion(hanging, at(700, events)).do).toBe('wait');
    expect(decidePromotion(hanging, at(701, events))).toMatchObject({
      do: 'ask',
      plan: { forced: true, database: { method: 'detach', fallback: null, callRegion: STANDBY } },
    });
  });
  test('pauses when a failover still hangs after the detach was declined twice', () => {
    const hanging = known(observedDatabase({ status: 'failing-over' }));
    const ask = decidePromotion(hanging, at(701, events));
    if (ask.do !== 'ask') throw new Error('no one was asked');
    const round = (number: number, seconds: number) => [
      eventAt(
        {
          type: 'approval-asked',
          by: 'step:promote-database',
          data: {
            round: number,
            planHash: 'h',
            deadline: timeAt(seconds + 900),
            why: '',
            plan: ask.plan,
            facts: ask.facts,
            nonce: 'n',
          },
        },
        seconds,
      ),
      eventAt(
        {
          type: 'approval-decided',
          by: 'muster',
          data: { round: number, decision: 'declined', by: ['bo'], votes: { seq: 0, mac: '' } },
        },
        seconds + 10,
      ),
    ];
    const asked = [...events, ...round(2, 701), ...round(3, 1_400)];
    expect(decidePromotion(hanging, at(1_600, asked)).do).toBe('wait');
    expect(decidePromotion(hanging, at(2_011, asked))).toMatchObject({
      do: 'pause',
      why: textContaining('10 minutes', 'Retry'),
    });
    expect(decidePromotion(hanging, at(2_100, [...asked, resumed(2_050)])).do).toBe('wait');
  });
  test('reports the data loss measured for the failover attempt that AWS accepted', () => {
    expect(decidePromotion(WRITER_IN_STANDBY, at(200, events))).toMatchObject({ data: { copiedUntil: timeAt(90) } });
  });
});
