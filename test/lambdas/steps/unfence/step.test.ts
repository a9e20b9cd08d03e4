import { expect, test, vi } from 'vitest';
import { known } from '../../../../core/base/observed.ts';
import { hashTerms } from '../../../../core/plan/terms.ts';
import { planUnfence } from '../../../../core/plan/unfence.ts';
import { loadOperation } from '../../../../lambdas/ledger/ledger.ts';
import { unfence } from '../../../../lambdas/steps/unfence/step.ts';
import {
  buildTopology,
  castVote,
  getShop,
  HOME,
  hashText,
  listMembers,
  listRequestEvents,
  observedDatabase,
  OPERATION_ID as PROMOTE_ID,
  STANDBY,
  TERMS,
  timeAt,
} from '../../../core/fixture.ts';
import { approvedAt, FORCED_PROMOTE, fenceLiftedAt, noReturnAt, operationEnded } from '../../reconciler/operations.ts';
import { setUpReconciler, type TimedEvent } from '../../reconciler/set-up-reconciler.ts';

const ID = 'unfence-shop-20261121-0917-7f3a';
const planned = planUnfence(
  'shop',
  getShop(),
  buildTopology('healthy', { database: known(observedDatabase({ members: listMembers('standby') })) }),
  hashTerms(TERMS, hashText),
);
if (!planned.ok) throw new Error('it is never refused');
const { plan, facts } = planned.value;

/** Home is fenced since a forced promote, and people were asked to end that. */
async function asked(
  votes: readonly TimedEvent[],
  isDecided = true,
  since: readonly TimedEvent[] = [],
  promote = FORCED_PROMOTE,
) {
  const moved = [...approvedAt(60), noReturnAt(80), operationEnded('succeeded', 400), ...since];
  const { world, ledger, listNewEvents } = await setUpReconciler(
    moved,
    120,
    [castVote('bo', 'approve', 59, promote.plan)],
    promote,
  );
  ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation: ID, by: 'ana' } });
  const events = [...listRequestEvents(plan, facts), ...(isDecided ? approvedAt(60) : [])];
  for (const { event } of events) ledger.put(ledger.op(ID), event);
  for (const { event } of votes) ledger.put(ledger.vote(ID), event);
  const run = () =>
    unfence(
      { operation: ID, step: 'unfence' },
      {
        ...world,
        getNow_ms: () => Date.parse(timeAt(120)),
        sleep: async () => undefined,
        getRandom: () => 0.5,
        createNonce: () => 'n0nce',
      },
    );
  const own = () => (ledger.streams.get(ledger.op(ID)) ?? []).slice(events.length).map(({ event }) => event);
  return { run, listNewEvents, own, ledger };
}

test('an approved unfence lifts the fence once and records who requested it', async () => {
  const { run, listNewEvents, own } = await asked([castVote('bo', 'approve', 59, plan)]);
  expect((await run()).status).toBe('done');
  expect((await run()).status).toBe('done');
  expect(listNewEvents()).toMatchObject([
    {
      type: 'fence-lifted',
      by: 'ana',
      data: { cause: 'said-so', why: expect.stringContaining(ID), restores: true },
    },
  ]);
  expect(own().filter(({ type }) => type === 'operation-ended')).toMatchObject([{ data: { outcome: 'succeeded' } }]);
});

test.each<[string, readonly TimedEvent[], boolean]>([
  ['there is no approval', [], true],
  ['the approval was given for another plan', [castVote('bo', 'approve', 59, { ...plan, maxLoss_s: 0 })], true],
  ['it is not decided', [], false],
])('unfence lifts nothing if %s', async (_, votes, isDecided) => {
  const { run, listNewEvents, own } = await asked(votes, isDecided);
  expect([(await run()).status, listNewEvents(), own().map(({ type }) => type)]).toEqual(['stop', [], ['step-noted']]);
});

const approval = [castVote('bo', 'approve', 59, plan)];

test('records lifting the fence as a point of no return', async () => {
  const { run, own } = await asked(approval);
  await run();
  expect(
    own().filter(({ type }) => type === 'step-acting' || type === 'step-done' || type === 'operation-ended'),
  ).toMatchObject([
    { data: { act: { kind: 'end-fence', region: HOME, operation: PROMOTE_ID }, noReturn: true } },
    { data: { outcome: 'done' } },
    { data: { outcome: 'succeeded', why: `Muster no longer fences ${HOME}` } },
  ]);
});

test.each<[string, readonly TimedEvent[], typeof FORCED_PROMOTE]>([
  ['has ended meanwhile', [fenceLiftedAt(500)], FORCED_PROMOTE],
  ['is that of the other region', [], { ...FORCED_PROMOTE, plan: { ...FORCED_PROMOTE.plan, from: STANDBY, to: HOME } }],
])('unfence succeeds without changes when the fence %s', async (_, since, promote) => {
  const { run, listNewEvents, ledger } = await asked(approval, true, since, promote);
  expect([(await run()).status, listNewEvents()]).toEqual(['done', []]);
  const operation = await loadOperation(ledger, ID);
  expect([operation?.steps.get('unfence')?.outcome, operation?.ended?.outcome]).toEqual(['adopted', 'succeeded']);
});

test('unfence does not lift a fence that the reconciler lifts concurrently', async () => {
  const { run, listNewEvents, ledger } = await asked(approval);
  const { append } = ledger;
  vi.spyOn(ledger, 'append').mockImplementation((stream, decide) => {
    if (stream === ledger.op(PROMOTE_ID)) ledger.put(stream, fenceLiftedAt(120, false).event);
    return append(stream, decide);
  });
  await run();
  expect(listNewEvents()).toMatchObject([{ type: 'fence-lifted', data: { restores: false } }]);
});

test('a last-moment abort prevents an unfence from succeeding', async () => {
  const { run, own, ledger } = await asked(approval, true, [fenceLiftedAt(500)]);
  const { append } = ledger;
  vi.spyOn(ledger, 'append').mockImplementation((stream, decide) => {
    const data = { identity: 'bo', slackUser: 'U0BO', click: 'bo-1' };
    if (stream === ledger.abort(ID)) ledger.put(stream, { type: 'abort-accepted', by: 'bo', data });
    return append(stream, decide);
  });
  expect((await run()).status).toBe('stop');
  expect(own().map(({ type }) => type)).not.toContain('operation-ended');
});
