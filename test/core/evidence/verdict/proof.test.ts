import { expect, test } from 'vitest';
import { requireServingStandby } from '../../../../core/evidence/verdict/proof.ts';
import { getShop } from '../../fixture.ts';

test.each([
  ['observe', 'practise a real move once you have set mode: move, because'],
  ['drill', 'practise a real move once you have set mode: move, because'],
  ['move', 'practise a real move, because'],
] as const)('the advice for a closed standby can be followed in the mode %s', (mode, advice) => {
  const health = { state: 'closed', detail: 'HTTP 403', parts: [] } as const;
  const reasons = requireServingStandby(
    { ...getShop(), mode },
    health,
    { throughSeq: 0, failures: [] },
    '2026-11-20T03:00:00Z',
  );
  expect(reasons.map(({ fix }) => fix)).toEqual([expect.stringContaining(advice)]);
});
