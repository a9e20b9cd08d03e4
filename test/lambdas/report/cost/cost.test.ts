import { beforeEach, expect, test, vi } from 'vitest';
import type { Config } from '../../../../core/base/config/schema.ts';
import { findConfigContradictions } from '../../../../core/config/rules.ts';
import type { Availability } from '../../../../core/watch/availability.ts';
import { queryCost } from '../../../../lambdas/report/cost/cost.ts';
import { buildTestConfig } from '../../../core/fixture.ts';
import { createMemoryLedger, ENVIRONMENT, type MemoryLedger } from '../../memory-ledger.ts';

const OUTAGE = { annualRevenue: 8_760_000, incidentHours: 4 };
const STANDBY = {
  singleRegionMonthly: 12_000,
  multiRegionMonthly: 19_800,
  outagesPerYear: 100,
  years: 3,
  avoided: 0.95,
};
const NOW = '2026-11-20T04:00:00.000Z';

beforeEach(() => {
  vi.useFakeTimers({ now: Date.parse(NOW) });
  return () => vi.useRealTimers();
});

function withFigures(figures: object): Config {
  const base = buildTestConfig();
  const { shop } = base.applications;
  if (shop === undefined) throw new Error('there is shop');
  return { ...base, applications: { shop: { ...shop, cost: figures } } } as Config;
}

function seen(service: Availability, since: string): MemoryLedger {
  const ledger = createMemoryLedger({ now: () => since });
  const data = { service, was: 'served' as const, since, fails: [], works: [], looked: '' };
  ledger.put(ledger.watch('shop'), { type: 'service-changed', by: 'muster', data });
  return ledger;
}

async function asked(ledger: MemoryLedger, figures: object = { ...OUTAGE, ...STANDBY }) {
  const context = { config: withFigures(figures), environment: ENVIRONMENT, ledger };
  for await (const reading of queryCost(context, { name: 'cost', application: 'shop' })) return reading;
  throw new Error('it answers');
}

test('during an outage, the cost report gives the loss so far, the cost per hour, and the next action', async () => {
  const { data, text } = await asked(seen('not-served', '2026-11-20T02:30:00.000Z'));
  expect(data).toMatchObject({
    applications: [{ application: 'shop', perHour: 1_000, now: { soFar: 1_500, move_s: null } }],
  });
  expect(text).toContain('1,500');
});

test('without an outage, the cost report says what the standby is worth', async () => {
  const { data, text } = await asked(seen('served', '2026-11-20T02:30:00.000Z'));
  expect(data).toMatchObject({ applications: [{ now: null, standby: { recommendation: 'invest' } }] });
  expect(text).toContain('4,000');
  expect(text).toContain('Muster knows of no outage.');
});

test('missing or implausible cost figures are refused when the configuration is loaded', () => {
  const fixes = (figures: object) =>
    findConfigContradictions(withFigures(figures)).flatMap(({ path, fix }) =>
      path[2] === 'cost' ? [`${String(path[3])} ${fix}`] : [],
    );
  expect(fixes(OUTAGE)).toEqual([]);
  expect(fixes({ annualRevenue: -1, incidentHours: 4 })).toEqual([expect.stringMatching(/^annualRevenue /)]);
  expect(fixes({ annualRevenue: 5 })).toEqual([expect.stringMatching(/^incidentHours /)]);
});
