import { describe, expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import { listOperationsSinceMoveAway, summarizeFailback } from '../../../../core/steps/report/failback-summary.ts';
import { findRescueSnapshot } from '../../../../core/steps/report/rescue.ts';
import { findLastTimeKnownAsWriter } from '../../../../core/steps/rescue-snapshot/last-writer.ts';
import { stepDone } from '../../../lambdas/steps/fixture.ts';
import { FAILOVER } from '../../acts.ts';
import { approvedOperation, buildPlanAndFacts, timeAt } from '../../fixture.ts';

/** A forced promote that ended, and the failback that followed it. */
const away: Operation = {
  ...approvedOperation([], buildPlanAndFacts('lost')),
  id: 'promote-shop-1',
  noReturn: { act: FAILOVER, how: 'called', at: timeAt(80) },
  ended: {
    outcome: 'succeeded',
    why: 'so it went',
    at: timeAt(400),
    report: {
      rto_s: 300,
      rpo_s: 8,
      rpoHow: 'bounded',
      drift: [],
      noStandbySince: timeAt(300),
      fence: '',
      notes: [],
      toDo: [],
      outage: null,
    },
  },
};
const back: Operation = {
  ...away,
  id: 'failback-shop-1',
  plan: { ...away.plan, kind: 'failback', from: away.plan.to, to: away.plan.from, forced: false },
  notes: [{ step: 'await-sync', note: { kind: 'in-sync', since: timeAt(3_900) }, at: timeAt(3_900) }],
  ended: undefined,
};

test('a failback’s summary covers every operation since the promote', () => {
  const declined: Operation = { ...back, id: 'failback-shop-0', noReturn: undefined };
  expect(listOperationsSinceMoveAway([back, declined, away], back).map(({ id }) => id)).toEqual([
    'promote-shop-1',
    'failback-shop-0',
  ]);
  expect(listOperationsSinceMoveAway([back], back)).toEqual([]);
});

test('a failback’s summary gives the time without a standby, the data loss and the kept snapshot', () => {
  const kept: Operation = {
    ...away,
    home: {
      ...away.home,
      rescue: { state: 'kept', snapshot: 'muster-rescue-shop-use1', says: '', at: timeAt(900) },
    },
  };
  const told = summarizeFailback(back, [kept], undefined).join('\n');
  expect(told).toContain('Without a standby for 1 h');
  expect(told).toContain('at most the last 8 s of writes');
  expect(told).toContain('the snapshot muster-rescue-shop-use1 in us-east-1');
  expect(summarizeFailback(back, [away], undefined).join()).toContain(
    'No snapshot of what only the old writer had is kept so far',
  );
});

const movedBy = (operation: Operation, by: string | null): Operation => ({
  ...operation,
  steps: approvedOperation([stepDone('promote-database', 300, 'done', { by, copiedUntil: null, why: '' })]).steps,
});
const plannedAway: Operation = { ...away, plan: buildPlanAndFacts('healthy').plan };

test.each([
  ['switchover', true],
  ['failover', false],
  [null, false],
])('decides whether the summary calls a planned move by %s lossless: %s', (by, isLossless) => {
  const [, told = ''] = summarizeFailback(movedBy(back, by), [movedBy(plannedAway, by)], undefined);
  expect(told.includes('Lost in the failback: nothing')).toBe(isLossless);
  expect(told.includes('nothing, because it was planned')).toBe(isLossless);
});

test('expects a rescue snapshot when a planned move was manually turned into a failover', () => {
  const note = { step: 'promote-database', note: { kind: 'failover-observed' }, at: timeAt(200) } as const;
  const forced = { ...movedBy(plannedAway, null), notes: [note] };
  expect(findRescueSnapshot(forced, null)).toMatchObject({ operation: away.id, snapshot: null });
  expect(summarizeFailback(back, [forced], undefined).join()).toContain('is kept so far');
});

test('finds when home was last known to be the writer from earlier moves', () => {
  const { from } = away.plan;
  const moved = movedBy(away, 'failover');
  expect(findLastTimeKnownAsWriter([back, moved], from)).toBe(away.request.draftedAt);
  const plan = { ...away.plan, database: { ...away.plan.database, method: 'adopt' } };
  const adopted = { ...moved, request: { ...moved.request, choices: [{ plan }] } } as unknown as Operation;
  expect(findLastTimeKnownAsWriter([adopted], from)).toBeUndefined();
  expect(findLastTimeKnownAsWriter([adopted, { ...movedBy(back, 'switchover'), ended: away.ended }], from)).toBe(
    timeAt(300),
  );
});

describe('the snapshot of a deleted database', () => {
  const plan = { ...away.plan, database: { ...away.plan.database, method: 'detach', rebuild: { stale: null } } };
  const detached = { ...away, plan } as Operation;
  const data = { snapshot: 'stale-1', at: timeAt(600), since: null, shape: null };
  const failback = { ...back, steps: approvedOperation([stepDone('snapshot-stale', 700, 'done', data)]).steps };

  test('the summary calls only a final snapshot complete', () => {
    const final = stepDone('delete-stale', 900, 'done', { snapshot: 'stale-1-final', at: timeAt(800) });
    const { steps } = approvedOperation([stepDone('snapshot-stale', 700, 'done', data), final]);
    expect(summarizeFailback({ ...failback, steps }, [detached], undefined).at(-1)).toBe(
      'Kept: the snapshot stale-1-final in us-east-1, with all that the old database had',
    );
  });
  test('the summary warns of lost writes if no final snapshot was seen', () => {
    expect(summarizeFailback(failback, [detached], undefined).at(-1)).toMatch(
      /^Kept: the snapshot stale-1 in us-east-1\. .*no final snapshot.* any writes there after .*23:24.* may be lost$/,
    );
  });
});
