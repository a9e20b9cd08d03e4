import { expect, test } from 'vitest';
import { known } from '../../../core/base/observed.ts';
import { hashTerms } from '../../../core/engine/terms.ts';
import { planUnfence } from '../../../core/plan/unfence.ts';
import { unfence } from '../../../lambdas/steps/unfence/step.ts';
import { database, digest, later, members, opening, shop, TERMS, topology, vote } from '../../core/fixture.ts';
import { found, type Timed } from '../reconciler/found.ts';
import { approvedBy, end, noReturn } from '../reconciler/operations.ts';

const ID = 'unfence-shop-20261121-0917-7f3a';
const planned = planUnfence(
  'shop',
  shop(),
  topology('healthy', { database: known(database({ members: members('standby') })) }),
  hashTerms(TERMS, digest),
);
if (!planned.ok) throw new Error('it is never refused');
const { plan, facts } = planned.value;

/** Home is fenced since a forced promote, and people were asked to end that. */
async function asked(votes: readonly Timed[], isDecided = true) {
  const { world, ledger, told } = await found([...approvedBy(60), noReturn(80), end('succeeded', 400)], 120);
  ledger.put(ledger.app('shop'), { type: 'operation-started', by: 'ana', data: { operation: ID, by: 'ana' } });
  const events = [...opening(plan, facts), ...(isDecided ? approvedBy(60) : [])];
  for (const { event } of events) ledger.put(ledger.op(ID), event);
  for (const { event } of votes) ledger.put(ledger.vote(ID), event);
  const run = () =>
    unfence(
      { operation: ID, step: 'unfence' },
      {
        ...world,
        now_ms: () => Date.parse(later(120)),
        sleep: async () => undefined,
        random: () => 0.5,
        createNonce: () => 'n0nce',
      },
    );
  const own = () => (ledger.streams.get(ledger.op(ID)) ?? []).slice(events.length).map(({ event }) => event);
  return { run, told, own };
}

test('the quorum ends the fence once, with the requester and the reason, and ends the operation', async () => {
  const { run, told, own } = await asked([vote('bo', 'approve', 59, plan)]);
  expect((await run()).status).toBe('done');
  expect((await run()).status).toBe('done');
  expect(told()).toMatchObject([
    {
      type: 'fence-lifted',
      by: 'ana',
      data: { cause: 'said-so', why: expect.stringContaining(ID), restores: true },
    },
  ]);
  expect(own().filter(({ type }) => type === 'operation-ended')).toMatchObject([{ data: { outcome: 'succeeded' } }]);
});

test.each<[string, readonly Timed[], boolean]>([
  ['there is no approval', [], true],
  ['the approval was given for another plan', [vote('bo', 'approve', 59, { ...plan, maxLoss_s: 0 })], true],
  ['it is not decided', [], false],
])('where %s it lifts nothing, whatever the state machine says', async (_, votes, isDecided) => {
  const { run, told, own } = await asked(votes, isDecided);
  expect([(await run()).status, told(), own().map(({ type }) => type)]).toEqual(['stop', [], ['step-noted']]);
});
