import { afterEach, expect, test, vi } from 'vitest';
import { loadConfigOrExample } from '../../../cli/artifacts.ts';
import { loadWithDirectTransport } from '../../../cli/rehearse/explore-pool.ts';
import { rehearseCommand } from '../../../cli/rehearse/rehearse.ts';
import { briefingOf, offeredScenarios } from '../../../sandbox/browser/briefings.ts';
import type { OutageRow } from '../../../sandbox/outages/row.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { rehearseOrThrow } from '../rehearsed.ts';

afterEach(() => vi.restoreAllMocks());

async function type(line: string) {
  const [log, error] = (['log', 'error'] as const).map((name) => vi.spyOn(console, name).mockReturnValue());
  const status = await rehearseCommand(line.split(' '));
  return { status, out: log?.mock.calls.join('\n') ?? '', err: error?.mock.calls.join('\n') ?? '' };
}

test('all outages break no rule, and a row without a move says why', { timeout: 600_000 }, async () => {
  const { status, out } = await type('--outage all --config examples/configs/serverless.yaml --json');
  const { outages, ...rest } = JSON.parse(out) as { outages: OutageRow[] };
  expect([status, outages.length, outages.flatMap(({ broken }) => broken)]).toEqual([0, 7, []]);
  expect(rest).toMatchObject({ application: 'api', hits: 'home', note: expect.stringContaining('is assumed') });
  const rows = Object.fromEntries(outages.map((row) => [row.outage, row]));
  expect(rows).toMatchObject({
    '2021-12': {
      move: null,
      reason: expect.stringContaining('Route 53'),
      setting: expect.stringContaining('traffic.strategy: stop'),
    },
    '2025-10': { move: 'none', by: 'people', paged_s: 60, waiting_min: expect.closeTo(30, 0) },
    '2026-05': { touched: false, move: null, failed_min: 0, reason: expect.stringContaining('does not touch') },
  });
  expect(rows['2025-10']?.failed_min).toBeLessThan(25);
});

test('Muster reports a failing standby while the RDS API fails there too', async () => {
  const { status, out } = await type('--outage 2021-12 --hits standby --config examples/configs/aurora.yaml');
  expect(status).toBe(0);
  expect(out).toMatch(/^ +\d:\d\d {2}Slack: The standby of store fails/m);
  expect(out).not.toContain('users meet');
  expect(out).toContain('Alarms are not simulated.');
});

test('a forced move’s row shows the true loss, with the approved bound below it', async () => {
  const { out } = await type('--outage 2021-12');
  expect(out).toMatch(/60 % of requests fail in us-east-1.*SIMULATED promote.*Writes failed for/s);
  expect(out).toMatch(
    /failover .* min +[\d.]+ m?s\n +What failed: .*\n +The approvers accepted a loss of up to \d+ min/,
  );
});

test('people who are asleep are paged, and request nothing', async () => {
  const [row] = JSON.parse((await type('--outage outage-2025-10 --asleep --json')).out).outages as OutageRow[];
  expect(row).toMatchObject({ paged_s: expect.any(Number), move: null, failed_min: row?.waiting_min, broken: [] });
});

test('the browser offers the outages with their assumptions, and scripted people leave one', async () => {
  const config = await loadConfigOrExample();
  const offered = offeredScenarios(config).filter(({ name }) => name.startsWith('outage-'));
  expect(offered.map(briefingOf)).toEqual(Array(7).fill(expect.stringContaining('is assumed')));
  const scenario = offered.find(({ name }) => name === 'outage-2025-10') as Scenario;
  const { result } = await rehearseOrThrow({
    ...(await loadWithDirectTransport(config, scenario)),
    scenario,
    seed: '1',
  });
  expect(result.outcome).toBe('succeeded');
});

test.each([
  ['--outage X', "--outage takes all or one of 2020-11, 2021-12, 2023-06, 2024-07, 2025-10, 2026-03, 2026-05, not 'X'"],
  ['--outage all --hits X', "--hits takes home or standby, not 'X'"],
  ['--outage=all --scenario=planned', 'choose one of --outage and --scenario'],
  ['--explore 5 --outage all', 'choose one of --outage and --explore'],
  ['--outage all --group all', 'use --app NAME'],
  ['--outage all --app shpo', "did you mean 'shop'"],
  ['--asleep', 'go with --outage'],
])('rehearse %s is refused', async (line, says) => {
  expect(await type(line)).toEqual({ status: 2, out: '', err: expect.stringContaining(says) });
});
