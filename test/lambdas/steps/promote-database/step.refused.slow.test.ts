import { describe, expect, test } from 'vitest';
import type { Act } from '../../../../core/aws/acts.ts';
import { known } from '../../../../core/base/observed.ts';
import { handlePromotionRefusal } from '../../../../lambdas/steps/promote-database/refused.ts';
import { decidePromotion, promoteDatabase } from '../../../../lambdas/steps/promote-database/step.ts';
import { DETACH, FAILOVER } from '../../../core/acts.ts';
import { buildPlanAndFacts, eventAt, observedDatabase, timeAt } from '../../../core/fixture.ts';
import { listActingEvents, listChanges, listDecidedActs } from '../fixture.ts';
import {
  at,
  callAcceptedAt,
  type Events,
  FORCED_PROMOTE,
  resumed,
  WRITER_AT_HOME,
  WRITER_IN_STANDBY,
} from '../promotion.ts';
import { refused as noteRefusal } from '../promotion-events.ts';

describe('a failover that AWS refuses', () => {
  const refused = (code: string) => ({ kind: 'refused', code, text: `${code}: no` }) as const;
  const first = decidePromotion(WRITER_AT_HOME, at(100));
  const tried = [...listActingEvents('promote-database', first, 100), noteRefusal(FAILOVER, 101)];
  const [change] = listChanges(first);
  const action = change !== undefined && 'plan' in change.action ? change.action : { plan: {} as never };
  const answer = (code: string, seconds: number, events: Events = tried, from = FORCED_PROMOTE) =>
    handlePromotionRefusal(action, refused(code), at(seconds, events, from));

  test.each(['InvalidGlobalClusterStateFault', 'InvalidDBClusterStateFault'])(
    'retries a failover refused with %s for three minutes',
    (code) => {
      expect(answer(code, 101, [])?.do).toBe('retry');
      expect(answer(code, 279)?.do).toBe('retry');
      expect(answer(code, 281)).toMatchObject({
        do: 'ask',
        allowsAbortUntilRetry: true,
        plan: { database: { method: 'detach' } },
      });
      expect(answer(code, 400, [...tried, resumed(300)])?.do).toBe('retry');
    },
  );
  test.each(['InvalidGlobalClusterSomethingElse', 'InvalidClientTokenId', 'AccessDenied', 'DBClusterNotFoundFault'])(
    'does not retry a failover refused with %s',
    (code) => {
      expect(answer(code, 101)).toBeUndefined();
    },
  );
  describe('a pending request for a detach', () => {
    const CODE = 'InvalidDBClusterStateFault';
    const asks = answer(CODE, 281);
    if (asks?.do !== 'ask') throw new Error('no one was asked');
    const { plan, facts, why } = asks;
    const asking = [
      ...tried,
      eventAt(
        {
          type: 'approval-asked',
          by: 'x',
          data: { round: 2, planHash: 'h', deadline: timeAt(1_181), why, plan, facts, nonce: 'n' },
        },
        281,
      ),
    ];
    const decided = (decision: 'approved' | 'declined', seconds: number) =>
      eventAt(
        { type: 'approval-decided', by: 'x', data: { round: 2, decision, by: ['bo'], votes: { seq: 0, mac: '' } } },
        seconds,
      );
    const moving = known(observedDatabase({ status: 'failing-over', failover: { status: 'failing-over' } }));

    test('retries the failover twice a minute while the detach awaits approval', () => {
      const tries = Array.from({ length: 120 }, (_, second) =>
        decidePromotion(WRITER_AT_HOME, at(300 + second, asking)),
      );
      expect(tries.filter((one) => one.do === 'change')).toHaveLength(8);
      expect(answer(CODE, 311, asking)).toMatchObject({ do: 'retry', allowsAbortUntilRetry: true });
    });
    test('a failover accepted late gets ten minutes before the approved detach starts', () => {
      const taken = [...asking, callAcceptedAt(FAILOVER, 400)];
      const news =
        promoteDatabase.listEventsToRecord?.({ database: moving, homeFence: undefined }, at(401, taken) as never) ?? [];
      expect(news.at(-1)).toMatchObject({ data: { note: { kind: 'failover-accepted-late' } } });
      const approved = [...taken, decided('approved', 402)];
      expect(decidePromotion(moving, at(999, approved)).do).toBe('wait');
      expect(listDecidedActs(decidePromotion(moving, at(1_000, approved)))).toEqual([DETACH]);
      expect(decidePromotion(WRITER_IN_STANDBY, at(600, approved))).toMatchObject({
        do: 'done',
        data: { by: 'failover' },
      });
    });
    test('calls an approved detach immediately and retries the failover after a declined one', () => {
      expect(listDecidedActs(decidePromotion(WRITER_AT_HOME, at(402, [...asking, decided('approved', 401)])))).toEqual([
        DETACH,
      ]);
      expect(answer(CODE, 402, [...asking, decided('declined', 401)])?.do).toBe('retry');
      expect(answer(CODE, 582, [...asking, decided('declined', 401)])?.do).toBe('ask');
    });
  });
  test('a refused failover pauses without proposing a detach when home is healthy', () => {
    const chosen = buildPlanAndFacts('healthy', { choice: 'failover' });
    expect(answer('InvalidGlobalClusterStateFault', 281, tried, chosen)).toMatchObject({
      do: 'pause',
      why: expect.any(String),
    });
  });
  test('repeats a refused failover immediately when no move is in progress', () => {
    const note = (refusedAct: Act) =>
      eventAt(
        {
          type: 'step-noted',
          by: 'x',
          data: { step: 'promote-database', note: { kind: 'failover-waits-for-switchover' }, refused: refusedAct },
        },
        101,
      );
    expect(decidePromotion(WRITER_AT_HOME, at(103, listActingEvents('promote-database', first, 100))).do).toBe('wait');
    expect(listDecidedActs(decidePromotion(WRITER_AT_HOME, at(103, [...tried, note(FAILOVER)])))).toEqual([FAILOVER]);
  });
});
