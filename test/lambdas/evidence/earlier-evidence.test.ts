import { expect, test } from 'vitest';
import { readEarlierEvidence } from '../../../lambdas/evidence/earlier-evidence.ts';
import type { Ledger } from '../../../lambdas/ledger/ledger.ts';

test.each([
  [undefined, 'no pair'],
  ['api.example.com', undefined],
])('unmovable records with the entrance %s give the problem %s', async (entrance, problem) => {
  const findings = [
    { id: 'not-movable', verdict: 'fail', what: 'no pair', fix: 'create it', checks: ['record-sets'], entrance },
  ];
  const event = { type: 'readiness-changed', data: { state: { findings } } };
  const ledger = {
    placement: () => 'placement',
    ready: () => 'ready',
    readNewest: async (stream: string) => (stream === 'ready' ? [{ event }] : []),
  };
  expect((await readEarlierEvidence(ledger as unknown as Ledger, 'shop')).recordsProblem).toBe(problem);
});
