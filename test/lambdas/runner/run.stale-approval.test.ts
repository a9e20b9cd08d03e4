import { afterEach, describe, expect, test } from 'vitest';
import { MUSTER_IDENTITY } from '../../../core/operation/armed.ts';
import { hashPlan } from '../../../core/plan/plan.ts';
import { createTerms } from '../../../core/plan/terms.ts';
import type { Step } from '../../../lambdas/runner/step.ts';
import { PUT_FLAG } from '../../core/acts.ts';
import {
  buildPlanAndFacts,
  buildTestConfig,
  castVote,
  eventAt,
  hashText,
  listRequestEvents,
  timeAt,
} from '../../core/fixture.ts';
import { listActingEvents } from '../steps/fixture.ts';
import { began, changes, clearPerformed, from, performed, run, step } from './one-change.ts';
import { setUpLedger } from './set-up-ledger.ts';

afterEach(clearPerformed);

describe('stale approvals', () => {
  const { plan, facts } = from;
  const renewing = (decision = changes, ends?: Error): Step<null, string> => ({
    ...step(decision, ends),
    getTimeLimit_s: () => 9_000,
    replan: async () => ({ ok: true, value: { plan, facts } }),
  });
  const asked = (more: object) => ({
    round: 2,
    planHash: hashPlan(plan, hashText),
    deadline: timeAt(9_000),
    why: 'old',
    ...more,
    nonce: 'n',
  });
  const renewal = eventAt({ type: 'approval-asked', by: 'step:scale-out', data: asked({ isRenewal: true }) }, 1_850);

  test('a stale approval must be renewed before an irreversible call', async () => {
    const { world, listNewEventTypes, outcome } = setUpLedger([began], 1_900);
    expect(await run(renewing(), world)).toMatchObject({ status: 'again' });
    expect([listNewEventTypes(), performed]).toEqual([['approval-asked'], []]);
    expect(outcome()).toMatchObject({ round: 2, isRenewal: true, why: expect.stringContaining('31 minutes') });
  });
  test('a stale approval does not delay a reversible change', async () => {
    const { world } = setUpLedger([began], 1_900);
    await run(renewing({ do: 'change', changes: [{ action: 'x', act: PUT_FLAG }] }), world);
    expect(performed).toEqual(['x']);
  });
  test('renewing a stale approval waits until the last attempt has had time to take effect', async () => {
    const { world, listNewEventTypes } = setUpLedger(
      [began, ...listActingEvents('scale-out', changes, 101, true)],
      1_810,
    );
    await run(renewing(), world);
    expect([listNewEventTypes(), performed]).toEqual([[], []]);
  });
  test('a stale approval allows an abort again if the attempted call had no effect', async () => {
    const before = [began, ...listActingEvents('scale-out', changes, 101, true)];
    const { world, listNewEventTypes, aborts } = setUpLedger(before, 1_900);
    await run(renewing(), world);
    expect(listNewEventTypes()).toEqual(['step-noted', 'step-refused', 'approval-asked']);
    expect(aborts()).toEqual(['no-return', 'no-return-withdrawn']);
  });
  test.each(['declined', 'expired'] as const)(
    'a step pauses instead of asking again after an approval renewal is %s',
    async (decision) => {
      const said = eventAt(
        { type: 'approval-decided', by: 'muster', data: { round: 2, decision, by: [], votes: { seq: 0, mac: '' } } },
        1_880,
      );
      const { world, listNewEventTypes } = setUpLedger([began, renewal, said], 1_900);
      await run(renewing(), world);
      expect([listNewEventTypes(), performed]).toEqual([['step-paused'], []]);
    },
  );
  test('Retry requests an expired approval renewal again', async () => {
    const said = eventAt(
      {
        type: 'approval-decided',
        by: 'muster',
        data: { round: 2, decision: 'expired', by: [], votes: { seq: 0, mac: '' } },
      },
      1_880,
    );
    const retried = eventAt(
      { type: 'step-resumed', by: 'bo', data: { step: 'scale-out', choice: 'retry', by: 'bo' } },
      1_890,
    );
    const { world, listNewEventTypes } = setUpLedger([began, renewal, said, retried], 1_900);
    await run(renewing(), world);
    expect(listNewEventTypes()).toEqual(['approval-asked']);
  });
});

describe('an automatic approval that is no longer valid', () => {
  const armedConfig = buildTestConfig((raw) => {
    const app = raw.applications.shop;
    Object.assign(app, { armed: { veto_s: 30 }, traffic: { ...(app['traffic'] as object), homeCheckId: 'home' } });
  });
  const terms = createTerms(armedConfig, 'promote', 'shop');
  const { plan, facts } = buildPlanAndFacts('lost', { terms });
  const announced = eventAt({ type: 'armed-announced', by: 'muster', data: { via: 'page', at: timeAt(7) } }, 7);
  const request = [...listRequestEvents(plan, facts, MUSTER_IDENTITY, terms), announced];
  const tried = listActingEvents('scale-out', changes, 101, true);
  const homeBack = eventAt({ type: 'home-observed', by: 'muster', data: { verdict: 'healthy', says: '' } }, 199);
  const note = { kind: 'approval-lapsed', round: 1, says: 'us-east-1 is no longer silent' } as const;
  const lapsed = eventAt({ type: 'step-noted', by: 'step:scale-out', data: { step: 'scale-out', note } }, 200);
  const runAt = async (seconds: number, events: Parameters<typeof setUpLedger>[0]) => {
    const ledger = setUpLedger([began, ...events], seconds, [castVote(MUSTER_IDENTITY, 'armed', 59, plan)], request);
    const replan = async () => ({ ok: true, value: { plan, facts } }) as const;
    const { status } = await run({ ...step(changes, undefined), replan }, ledger.world);
    expect([status, performed]).toEqual(['again', []]);
    return ledger;
  };

  test('an unanswered call still blocks aborts when the automatic approval lapses', async () => {
    const { aborts, outcome } = await runAt(200, [...tried, homeBack]);
    expect([aborts(), outcome()]).toEqual([['no-return'], { step: 'scale-out', note }]);
  });
  test('after an automatic approval lapses, the step waits for its last attempt to take effect', async () => {
    const { aborts, outcome } = await runAt(229, [...tried, lapsed]);
    expect([aborts(), outcome()]).toEqual([['no-return'], { step: 'scale-out', note }]);
  });
  test('a step requests human approval 30 s after its automatic approval lapses', async () => {
    const { aborts, outcome } = await runAt(230, [...tried, lapsed]);
    expect(aborts()).toEqual(['no-return', 'no-return-withdrawn']);
    expect(outcome()).toMatchObject({ round: 2, why: note.says });
  });
  test('a lapsed automatic approval requests human approval immediately if no call was attempted', async () => {
    expect((await runAt(200, [homeBack])).outcome()).toMatchObject({ round: 2, why: note.says });
  });
});
