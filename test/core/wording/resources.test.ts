import { expect, test } from 'vitest';
import { formatAdjustment, formatFailedAdjustment } from '../../../core/wording/resources.ts';

test('rolled-back record sets are described in plain words', () => {
  const adjustment = {
    resource: { kind: 'record', name: 'shop.example.com' },
    region: 'global',
    value: { 'shop.example.com A home': 'lb.example.com', 'shop.example.com AAAA': 'lb.example.com' },
  } as const;
  const sets = 'shop.example.com A home to lb.example.com, shop.example.com AAAA to lb.example.com';
  expect(formatAdjustment(adjustment)).toBe(`record shop.example.com in global: ${sets}`);
  const why = { code: 'silent', says: 'no answer' };
  expect(formatFailedAdjustment({ ...adjustment, why })).toContain(`${sets} (no answer)`);
});
