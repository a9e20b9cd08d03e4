import { expect, test } from 'vitest';
import { readOutageStartTimes } from '../../../lambdas/evidence/placement-history.ts';
import type { Ledger } from '../../../lambdas/ledger/ledger.ts';
import { HOME } from '../../core/fixture.ts';

const ago = (minutes: number): string => new Date(Date.now() - minutes * 60_000).toISOString();
const lostFor = (minutes: number) => ({ outage: { since: ago(minutes) }, lostSince: { [HOME]: ago(minutes) } });

test.each<[string, object | undefined, true | undefined]>([
  ['no watch', undefined, undefined],
  ['a home that answered in the last record', { lostSince: {} }, true],
  ['an outage of ten minutes', lostFor(10), true],
  ['an outage of an hour', lostFor(60), undefined],
  [
    'an outage whose start no one saw',
    { ...lostFor(1), outage: { since: ago(1), isUnobservedBefore: true } },
    undefined,
  ],
  ['a home that was lost long before the outage', { ...lostFor(60), outage: { since: ago(1) } }, undefined],
  ['a lost home without an outage', { lostSince: { [HOME]: ago(60) } }, undefined],
])('determines whether the home region was serving recently, given %s', async (_, recorded, wasHomeServingRecently) => {
  const event = { type: 'placement-observed', data: { placement: { at: ago(0) }, ...recorded } };
  const ledger = { placement: () => 'placement', readNewest: async () => (recorded ? [{ event }] : []) };
  expect((await readOutageStartTimes(ledger as unknown as Ledger, 'shop', HOME))?.wasHomeServingRecently).toBe(
    wasHomeServingRecently,
  );
});
