import { afterEach, expect, test, vi } from 'vitest';
import { costCommand } from '../../cli/cost.ts';

afterEach(() => vi.restoreAllMocks());

async function run(...args: readonly string[]): Promise<{ code: number; out: string; err: string }> {
  const out = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const err = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  const code = await costCommand(args);
  const text = (spy: typeof out): string => spy.mock.calls.flat().join('\n');
  return { code, out: text(out), err: text(err) };
}

const KNOWN =
  '--annual-revenue 10000000 --incident-hours 4 --recovery-hours 8 --recovery-penalty 0.4 --tickets 1200 --ticket-cost 15 --churn 0.05 --customers 10000 --lifetime-value 500 --single-region-monthly 12000 --multi-region-monthly 19800 --outages-per-year 1.5 --years 3 --avoided 0.95'.split(
    ' ',
  );

test('muster cost --json prints the figures of the reference example to the cent', async () => {
  const { code, out } = await run('--json', ...KNOWN);
  expect(code).toBe(0);
  expect(JSON.parse(out)).toEqual({
    direct: 4566.21,
    recovery: 3652.97,
    support: 18_000,
    churn: 250_000,
    total: 276_219.18,
    avoidedOutages: 4.275,
    avoidedCost: 1_180_836.99,
    extraInfrastructure: 280_800,
    net: 900_036.99,
    recommendation: 'invest',
  });
});

test.each([
  ['missing', ['--incident-hours', '4'], /--annual-revenue is missing/],
  ['negative', ['--annual-revenue', '-5', '--incident-hours', '4'], /--annual-revenue is -5: write a number from 0/],
  ['not a number', ['--annual-revenue', '10,000', '--incident-hours', '4'], /'10,000' is no number/],
  ['out of range', [...KNOWN, '--avoided', '95'], /--avoided is 95: write a number from 0 to 1/],
])('muster cost names the option whose value is %s', async (_, args, says) => {
  const { code, out, err } = await run('--json', ...args);
  expect([code, out]).toEqual([2, '']);
  expect(err).toMatch(says);
});
