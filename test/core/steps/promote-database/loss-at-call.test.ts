import { expect, test } from 'vitest';
import { known, unknown } from '../../../../core/base/observed.ts';
import type { FenceState } from '../../../../core/events/fence.ts';
import { toStoredApp } from '../../../../core/plan/terms.ts';
import { findWritesStoppedAt } from '../../../../core/steps/fence/writes-stopped.ts';
import { findExcessLossAtCall } from '../../../../core/steps/promote-database/loss-at-call.ts';
import { stepDone } from '../../../lambdas/steps/fixture.ts';
import {
  buildPromotionContext,
  databaseCalledAt,
  type History,
  SHOP,
} from '../../../lambdas/steps/promotion-events.ts';
import { FAILOVER } from '../../acts.ts';
import { buildPlanAndFacts, eventAt, HOME, timeAt } from '../../fixture.ts';

const by = 'muster';
const FENCED = stepDone('fence', 110, 'done', { fence: 'fenced' });
const UNFENCED = stepDone('fence', 110, 'unconfirmed', { fence: 'unknown' });
const TRIED = databaseCalledAt(FAILOVER, 120);
const seen = (fence: FenceState, at_s: number) =>
  eventAt({ type: 'fence-observed', by, data: { fence, detail: '' } }, at_s);

function buildMove(events: History, verdict: 'impaired' | 'lost' = 'impaired') {
  const { plan, facts } = buildPlanAndFacts(verdict, { choice: 'failover' });
  return buildPromotionContext({ plan: { ...plan, maxLoss_s: 300 }, facts }, events, 1_500).operation;
}

const users = { at: timeAt(400), canWrite: 'some', regions: [HOME], routedTo: [HOME], writer: HOME } as const;

test.each<[string, History, number | undefined]>([
  ['the step’s fence lasts', [FENCED, seen('closed', 200), seen('fenced', 300)], 110],
  ['the fence succeeds late', [UNFENCED, seen('draining', 800), seen('fenced', 900)], 900],
  ['the fence breaks', [FENCED, seen('draining', 800)], undefined],
  ['the fence breaks, and is restored', [FENCED, seen('draining', 800), seen('fenced', 900)], 900],
  ['a stopped home falls silent, and returns', [FENCED, seen('unreachable', 200), seen('fenced', 900)], 110],
  ['an unfenced home falls silent', [UNFENCED, seen('unreachable', 200)], undefined],
  ['a draining home falls silent', [UNFENCED, seen('closed', 150), seen('unreachable', 200)], undefined],
  ['users write in spite of the fence', [FENCED, eventAt({ type: 'users-observed', by, data: users }, 400)], undefined],
])('when home has stopped writing if %s', (_, events, at_s) => {
  expect(findWritesStoppedAt(buildMove(events))).toBe(at_s && timeAt(at_s));
});

const judge = (events: History, verdict?: 'lost') =>
  findExcessLossAtCall(buildMove(events, verdict), unknown('CloudWatch fails'), timeAt(1_500));
const replicatedUntil = (at_s: number) =>
  stepDone('preflight', at_s, 'done', { home: 'not-asked', silentSince: null, replicatedUntil: timeAt(at_s) });

test('the loss counts from the last proof of replication until a late fence', () => {
  const judgeFenceAt = (at_s: number) => judge([replicatedUntil(100), UNFENCED, TRIED, seen('fenced', at_s)]);
  expect([400, 401].map(judgeFenceAt)).toEqual([undefined, expect.stringContaining('up to 301 s')]);
});

test('a late fence does not erase the writes of a lost home that has returned', () => {
  expect(judge([UNFENCED, TRIED, seen('unknown', 200), seen('fenced', 900)], 'lost')).toContain('may be lost');
});

test('a replica’s lag of 0 proves nothing while home is silent', () => {
  const lag = known({ lag_ms: 0, newest_ms: 0, age_s: 70 });
  const silence = eventAt({ type: 'home-observed', by, data: { verdict: 'lost', says: '' } }, 200);
  const judgeAfter = (events: History) =>
    findExcessLossAtCall(buildMove([UNFENCED, TRIED, ...events]), lag, timeAt(900));

  expect([[], [silence]].map(judgeAfter)).toEqual([undefined, expect.stringContaining('may be lost')]);
});

test('stopped workers stay stopped only while the reconciler watches them', () => {
  const move = buildMove([FENCED, TRIED, seen('fenced', 200)]);
  const { terms } = move.request;
  const request = { ...move.request, terms: { ...terms, app: toStoredApp({ ...SHOP, workers: [{} as never] }) } };
  const noReturn = { how: 'called', act: FAILOVER, at: timeAt(120) } as const;

  expect(findWritesStoppedAt({ ...move, request, noReturn })).toBe(timeAt(200));
  expect(findWritesStoppedAt({ ...move, request, noReturn: undefined })).toBeUndefined();
});
